/**
 * The machines of this site with their IP addresses, according to the agents and the inventory.
 *
 * @module
 */

import { isLoopback, isWildcard } from '@rollcall/protocol'
import { getOrAdd } from '@rollcall/runtime'
import { normalIp } from '@rollcall/runtime/normal-ip'
import type { Catalog, Machines, PathRights, StoredDrain } from '../../../catalog/index.ts'
import {
  fixedInstance,
  hostKey,
  instanceKeyOf,
  isSameHostName,
  reportedAddresses,
  sourceOf,
  type Bridge,
  type InstancePlane,
  type ReportedAddresses,
  type ServiceKey,
  type ShownInstance,
} from '../../../instances/index.ts'

/** What a caller with limited rights may read. */
export interface MachineViewer {
  readonly paths: PathRights
  readonly mayRead: (key: ServiceKey) => boolean
  /** Whether the caller may read all machines. */
  readonly seesMachines: boolean
  /** Whether the caller may read all services. */
  readonly seesServices: boolean
}

export interface Machine {
  readonly name: string
  /** The `hostKey` of the name. */
  readonly key: string
  /** The keys under which it was drained before it gained or lost its domain. */
  readonly formerKeys: readonly string[]
  /** Whether the inventory or an agent has the machine. */
  readonly isListed: boolean
  /** The IP addresses that only this machine has. */
  readonly addresses: readonly string[]
  /** The IP addresses that other machines have too, and those of other agents with this hostname. */
  readonly shared: readonly string[]
  /** The addresses in the inventory that the machine's running agent does not report. */
  readonly unconfirmed: readonly string[]
  readonly bridges: readonly Bridge[]
  readonly agent: ShownInstance | undefined
}

export interface DirectorySources {
  readonly instances: Pick<InstancePlane, 'agents' | 'metadataOfNode'>
  readonly catalog: Pick<Catalog, 'machines' | 'drainedMachines' | 'readNow'>
}

/** Whether a host means "this machine" on every machine. */
export function isOnEveryMachine(key: string): boolean {
  return isLoopback(key) || isWildcard(key)
}

/** Serves one request, since it caches what it reads. Without a catalog, only the agents count. */
export class MachineDirectory {
  readonly #sources: DirectorySources
  readonly #inventory: Machines | undefined
  readonly #viewer: MachineViewer | undefined
  readonly #found = new Map<string, Machine>()
  readonly #ofNodes = new Map<string, string>()

  constructor(sources: DirectorySources, viewer?: MachineViewer) {
    this.#sources = sources
    this.#inventory = sources.catalog.readNow() && sources.catalog.machines
    this.#viewer = viewer
  }

  /**
   * Returns the machine with a hostname or an IP address, or the one that had this name when it was
   * drained. Any other host is an unlisted machine.
   */
  find(host: string): Machine {
    return getOrAdd(this.#found, host, () => {
      const owner = this.ownerOf(host)
      const machine = owner === undefined ? undefined : this.#named(owner)
      if (machine?.addresses.includes(hostKey(host))) return machine
      return this.#named(this.#presentKeyOf(hostKey(host)) ?? host)
    })
  }

  /** Returns the key of the only machine with an IP address. Much cheaper than `find`. */
  ownerOf(host: string): string | undefined {
    const ip = normalIp(host)
    return ip === undefined ? undefined : this.#ownersOf(ip)?.values().next().value
  }

  /** Returns `formerKeys` of a machine with a running agent. Much cheaper than `find`. */
  formerKeysOf(key: string): string[] {
    const agents = this.#sources.instances.agents.named(key)
    return agents[0] ? this.#formerKeys(agents[0].instance.id, agents) : []
  }

  /** Whether the agent of another machine calls through this address, as with a proxy or a NAT. */
  isRelay(ip: string, { key }: Machine): boolean {
    for (const agent of this.#sources.instances.agents.callingFrom(ip))
      if (agent.key !== key) return true
    return false
  }

  /** Returns the hostname of the machine on which a node of this site runs; empty if unknown. */
  machineOfNode(node: string): string {
    const read = (): string => this.#sources.instances.metadataOfNode(node)['machine'] ?? ''
    return getOrAdd(this.#ofNodes, node, read)
  }

  #named(host: string): Machine {
    const key = hostKey(host)
    const rows = [key, `${key}.`].flatMap(
      (name) => this.#inventory?.spelled(name, this.#viewer?.paths) ?? [],
    )
    const agents = this.#sources.instances.agents
      .named(key)
      .filter(({ instance }) => this.#viewer?.mayRead(instanceKeyOf(instance)) !== false)
    const agent = agents[0] && fixedInstance(agents[0].instance)
    const listedName = rows[0]?.properties['hostname'] ?? agent?.id
    const reported = agents.flatMap(({ all }) => all)
    const isReporting = reported.some((ip) => !isOnEveryMachine(ip))
    // A value that came from the agent may be older than its report.
    const listed = rows
      .filter((row) => !isReporting || this.#inventory?.isFromAgent(row) === false)
      .flatMap(({ properties: { ip = '' } }) => reportedAddresses({ ip }).all)
    // Behind a NAT, the agent calls from an address that it does not know.
    const confirmed = [
      ...reported,
      ...agents.map(({ instance }) => sourceOf(instance.record.content)),
    ]
    const waiting = agent ? this.#sources.instances.agents.waiting.addressesOf(key) : []
    // A drained machine keeps its addresses while its agent is down or has lost the name to a clone,
    // unless another machine has them.
    const remembered = this.#drainsOf(key)
      .flatMap(({ addresses }) => addresses)
      .filter((ip) => (!agent || waiting.includes(ip)) && this.#ownersOf(ip)?.size === 0)
    const ips = new Set([
      ...reportedAddresses({ ip: host }).all,
      ...listed,
      ...reported,
      ...remembered,
    ])
    const isOwn = (ip: string): boolean => ip === key || (this.ownerOf(ip) ?? key) === key
    const known = agents.length > 0 ? agents : [{ all: [...ips], bridges: [] }]
    const shared = [...ips].filter((ip) => this.#ownersOf(ip) === undefined)
    return {
      name: listedName ?? host,
      key,
      formerKeys: listedName === undefined ? [] : this.#formerKeys(listedName, known),
      isListed: listedName !== undefined,
      addresses: [...ips].filter((ip) => !shared.includes(ip) && isOwn(ip)),
      shared: [...shared, ...waiting.filter((ip) => !ips.has(ip))],
      unconfirmed: isReporting ? [...new Set(listed)].filter((ip) => !confirmed.includes(ip)) : [],
      bridges: agents.flatMap(({ bridges }) => bridges),
      agent,
    }
  }

  /**
   * Returns the keys under which this machine was drained before it gained or lost its domain. If its
   * agent registered before a drain began, that drain is of another machine, whose address this one
   * has taken over.
   */
  #formerKeys(name: string, reports: readonly ReportedAddresses[]): string[] {
    if (this.#viewer?.seesMachines === false) return []
    const { catalog, instances } = this.#sources
    const all = reports.flatMap((report) => report.all)
    const bridges = new Set(reports.flatMap((report) => report.bridges.map(({ ip }) => ip)))
    const ips = all.filter((ip) => !bridges.has(ip))
    const wasRunningAt = (atMs: number): boolean =>
      instances.agents
        .named(hostKey(name))
        .some(({ instance }) => instance.record.content.registeredAtMs < atMs)
    // Two machines that share a floating address each have an address that the other lacks.
    const differsBothWays = ({ addresses }: StoredDrain): boolean =>
      addresses.some((ip) => !all.includes(ip)) && ips.some((ip) => !addresses.includes(ip))
    const keys = ips
      .flatMap((ip) => [...catalog.drainedMachines.records.withAddress(ip)])
      .filter((one) => isSameHostName(one.name, name) && !wasRunningAt(one.sinceMs))
      // A drain that was repeated after the rename has the new name.
      .filter((one) => hostKey(one.name) === hostKey(name) || !differsBothWays(one))
      .map((one) => one.machine)
    return [...new Set(keys)].filter(
      (key) => key !== hostKey(name) && instances.agents.named(key).length === 0,
    )
  }

  /** The reverse of `formerKeysOf`. */
  #presentKeyOf(key: string): string | undefined {
    for (const ip of this.#drainsOf(key).flatMap(({ addresses }) => addresses)) {
      for (const agent of this.#sources.instances.agents.at(ip))
        if (this.formerKeysOf(agent.key).includes(key)) return agent.key
    }
    return undefined
  }

  #drainsOf(key: string): StoredDrain[] {
    if (this.#viewer?.seesMachines === false) return []
    return [...this.#sources.catalog.drainedMachines.records.of(key)]
  }

  /**
   * Returns at most one machine that has an address, or undefined if the address is shared. Machines
   * that the caller may not read count too. Otherwise a team would drain its instances on them.
   */
  #ownersOf(ip: string): ReadonlySet<string> | undefined {
    if (isOnEveryMachine(ip) || this.#inventory?.isWidelyShared(ip)) return undefined
    const owners = new Set<string>()
    for (const { key } of this.#sources.instances.agents.at(ip))
      if (owners.add(key).size > 1) return undefined
    // An agent that has the address now outranks one that had it when its machine went down.
    const names = owners.size > 0 ? this.#inventory?.namesSetAt(ip) : this.#inventory?.namesAt(ip)
    for (const name of names ?? []) owners.add(hostKey(name))
    return owners.size > 1 ? undefined : owners
  }
}
