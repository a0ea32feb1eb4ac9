/**
 * Creates the registrations for a machine and its services.
 *
 * @module
 */

import type { CommandCheck } from '@rollcall/checks'
import type { Registration } from '@rollcall/client'
import {
  BRIDGES_METADATA_KEY,
  CHECKS_METADATA_KEY,
  checksText,
  CONTAINER_METADATA_KEY,
  inBrackets,
  isLoopback,
  KEEP_LISTED_TAG,
  LIMITS,
  MACHINE_SERVICE,
  MEMBER_ARGUMENT,
  NETWORKS_METADATA_KEY,
  NO_CHOSEN_NETWORK,
  PORT_ROLE_METADATA_KEY,
  PORTS_METADATA_KEY,
  RESTART_METADATA_KEY,
  UNOFFERED_METADATA_KEY,
  type Check,
  type PortRole,
  type RestartNeed,
} from '@rollcall/protocol'
import type { AgentRule } from '@rollcall/protocol/agent-rules'
import { getOrAdd } from '@rollcall/runtime'
import { ruleFor } from './matching.ts'
import { hostsOf, machineOffer } from './offered-addresses.ts'
import { cutToBytes } from './plain-text.ts'
import { serviceName, toName } from './service-name.ts'
import type { MachineFacts } from './survey/machine-facts.ts'
import type { ListeningSocket, SocketScan } from './survey/socket-scanner.ts'

/** The result of one survey of a machine. */
export interface Survey {
  readonly machine: MachineFacts
  readonly scan: SocketScan
  /** Whether the agent runs in a container with its own network, if it can tell. */
  readonly isInContainer?: boolean | undefined
  /** Set while the agent runs files that an update has replaced. */
  readonly restart?: RestartNeed | undefined
}

/**
 * The default ttl allows three missed renewals, which is enough time to restart the agent.
 */
const MACHINE_TTL_MS = LIMITS.ttlDefaultMs

/**
 * The agent cancels the instance of a closed socket within seconds, so the ttl matters only after
 * the agent crashes. The ttl is short, because pids and ports soon become outdated without an
 * agent.
 */
const SOCKET_TTL_MS = 30_000

/** Maximum number of items in a metadata list, which keeps the metadata below its limit. */
const LIST_MAX = 16
const TEXT_MAX_BYTES = 256

/** Leaves room for `:` and a port after the hostname in an id. */
const HOST_MAX_LENGTH = LIMITS.nameMaxLength - ':65535'.length

/** How listeners become instances. */
export interface NamingOptions {
  /** The first rule that matches a listener applies to it. */
  readonly rules: readonly AgentRule[]
  /** True until the registry's rules have arrived. */
  readonly isIncomplete?: boolean
  /** True to name a listener after its process, not after its application. */
  readonly withProgramNames?: boolean | undefined
}

/** A registration, and the checks that decide its status. */
export interface Offer {
  readonly registration: Registration
  readonly checks: readonly (Check | CommandCheck)[]
  /** True if the checks come from a rule in the registry. */
  readonly isRemote: boolean
  /** The process behind a listener that this agent has found. */
  readonly process?: ListeningSocket['process']
}

/** A listener with the rule that matches it, and the resulting service name. */
export interface MatchedListener {
  readonly socket: ListeningSocket
  readonly rule: AgentRule | undefined
  /** Undefined if the listener is ignored, by its rule or as the raft port of a node. */
  readonly service: string | undefined
}

/** The sockets of one service on one port. */
interface Group {
  readonly service: string
  readonly group: [MatchedListener, ...MatchedListener[]]
  /** The ports that the process of the first socket has in this service, up to `LIST_MAX`. */
  readonly ports: ReadonlySet<number>
}

export function take(
  socket: ListeningSocket,
  { rules, withProgramNames }: NamingOptions,
): MatchedListener {
  const rule = ruleFor(rules, socket)
  if (rule?.ignore === true) return { socket, rule, service: undefined }
  const { name, application } = socket.process
  const usual = serviceName(withProgramNames === true ? name : application)
  const service = rule?.name ?? usual
  const isRequested = service !== usual || rule?.match.port !== undefined
  return { socket, rule, service: isRaftPort(socket) && !isRequested ? undefined : service }
}

/**
 * Whether the socket belongs to the etcd process of a Rollcall node. That port serves only raft, so
 * it is useless to callers of the service `etcd`.
 */
function isRaftPort({ process }: ListeningSocket): boolean {
  return process.commandLine?.split(' ').includes(`--${MEMBER_ARGUMENT}`) === true
}

/** Returns the offer for the machine, followed by the offers for its services in port order. */
export function offersOf(survey: Survey, naming: NamingOptions): Offer[] {
  const { machine, scan } = survey
  const groups = new Map<string, Group>()
  const portsByProcess = new Map<string, Set<number>>()
  for (const socket of scan.sockets) {
    const taken = take(socket, naming)
    const { service } = taken
    if (service === undefined || awaitsRegistration(taken)) continue
    const ports = getOrAdd(
      portsByProcess,
      `${service} ${socket.process.pid}`,
      () => new Set<number>(),
    )
    if (ports.size < LIST_MAX) ports.add(socket.port)
    const key = `${service} ${socket.port}`
    const known = groups.get(key)
    if (known) known.group.push(taken)
    else groups.set(key, { service, group: [taken], ports })
  }
  return [
    { registration: ofMachine(survey), checks: [], isRemote: false },
    ...[...groups.values()].map((group) => ofSockets(machine, group)),
  ]
}

function awaitsRegistration({ socket, rule, service }: MatchedListener): boolean {
  return socket.process.startingAs === service && rule?.tags?.includes(KEEP_LISTED_TAG) !== true
}

/** Identifies a registration among those of one agent. */
export function keyOf({ service, id }: Registration): string {
  return `${service} ${id}`
}

/** Returns the instance id of a machine, which is also the machine's name in the namespaces. */
export function machineId(hostname: string): string {
  return toName(hostname, HOST_MAX_LENGTH)
}

function ofMachine({ machine, isInContainer, restart }: Survey): Registration {
  const { hostname, bridges, cores, memoryBytes, os, kernel, arch } = machine
  const { all, unoffered, severalNetworks, isUnmatched } = machineOffer(machine)
  const networks = isUnmatched ? NO_CHOSEN_NETWORK : listed(severalNetworks)
  return {
    service: MACHINE_SERVICE,
    id: machineId(hostname),
    body: {
      // An instance address needs a port, which a machine does not have. The machine's IP addresses
      // are in the metadata instead.
      addresses: [],
      hostname,
      status: 'up',
      tags: ['agent'],
      ttlMs: MACHINE_TTL_MS,
      metadata: {
        addresses: all.join(','),
        ...(unoffered.length > 0 && { [UNOFFERED_METADATA_KEY]: listed(unoffered) }),
        ...(networks !== '' && { [NETWORKS_METADATA_KEY]: networks }),
        ...(bridges.length > 0 && { [BRIDGES_METADATA_KEY]: listed(bridges) }),
        cores: String(cores),
        memoryBytes: String(memoryBytes),
        os: cutToBytes(os, TEXT_MAX_BYTES),
        kernel: cutToBytes(kernel, TEXT_MAX_BYTES),
        arch,
        ...(isInContainer !== undefined && { [CONTAINER_METADATA_KEY]: String(isInContainer) }),
        ...(restart !== undefined && { [RESTART_METADATA_KEY]: restart }),
      },
    },
  }
}

/**
 * Creates one instance for all sockets of a service on a port: IPv4 and IPv6, several addresses, or
 * several processes that share the port. Uses the facts and the rule of the lowest pid.
 */
function ofSockets(machine: MachineFacts, { service, group, ports }: Group): Offer {
  const byPid = group.toSorted((a, b) => a.socket.process.pid - b.socket.process.pid)
  const { socket, rule } = byPid[0] ?? group[0]
  const { port } = socket
  const { pid, command, user } = socket.process
  const { scheme = 'tcp', tags = [], metadata, ttlMs = SOCKET_TTL_MS, checks = [] } = rule ?? {}
  const bound = group.map((taken) => taken.socket.address)
  const { offered: hosts, unoffered } = hostsOf(bound, machine)
  const isLocal = bound.every((address) => isLoopback(address))
  const role: PortRole = rule?.match.port ? 'named' : 'unnamed'
  const id = `${machineId(machine.hostname)}:${port}`
  const body: Registration['body'] = {
    addresses: hosts.map((host) => addressOf(scheme, host, port)),
    hostname: machine.hostname,
    status: 'up',
    tags: [...new Set(['agent', ...(isLocal ? ['loopback'] : []), ...tags])],
    ttlMs,
    metadata: {
      ...metadata,
      pid: listed(byPid.map((taken) => String(taken.socket.process.pid))),
      ...(command !== undefined && { command }),
      ...(user !== undefined && { user: cutToBytes(user, TEXT_MAX_BYTES) }),
      bind: listed(bound),
      ...(unoffered.length > 0 && { [UNOFFERED_METADATA_KEY]: listed(unoffered) }),
      ...(ports.size > 1 && {
        [PORTS_METADATA_KEY]: [...ports].join(','),
        [PORT_ROLE_METADATA_KEY]: role,
      }),
      ...(checks.length > 0 && { [CHECKS_METADATA_KEY]: checksText(checks) }),
    },
  }
  const variables = {
    ROLLCALL_CHECK_ADDRESS: hosts[0] ?? '',
    ROLLCALL_CHECK_PORT: String(port),
    ROLLCALL_CHECK_PID: String(pid),
  }
  return {
    registration: { service, id, body },
    checks: checks.map((check) => (check.target === undefined ? { ...check, variables } : check)),
    isRemote: rule?.isRemote ?? false,
    process: socket.process,
  }
}

function addressOf(scheme: string, host: string, port: number): string {
  return `${scheme}://${inBrackets(host)}:${port}`
}

/** Joins up to `LIST_MAX` distinct items with commas, for use as a metadata value. */
export function listed(items: readonly string[]): string {
  return [...new Set(items)].slice(0, LIST_MAX).join(',')
}
