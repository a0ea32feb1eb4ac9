/**
 * The parts of an explanation that concern a program with more than one instance.
 *
 * @module
 */

import {
  inBrackets,
  isDiscovered,
  KEEP_LISTED_TAG,
  statedMachine,
  type InstanceStatus,
} from '@rollcall/protocol'
import type { Steps } from '@rollcall/runtime'
import type { PlaneCore } from '../plane-core.ts'
import type { Finding } from '../reads/absence.ts'
import { displacementOf } from '../record/displacement.ts'
import { isDefaultContainerIp, LOOPBACK_SOURCE } from '../machines/private-addresses.ts'
import type { Facts } from '../record/facts.ts'
import type { ServiceKey } from '../record/instance-key.ts'
import { effectiveStatus } from '../record/record.ts'
import type { Entry } from '../table/entry.ts'
import { sourceOf } from './address-evidence.ts'
import { agentCopiesOf } from './agent-copies.ts'
import { isSentinelMachine, PORT_SERVICE, portRefOf } from './auxiliary-ports.ts'
import { endpointsOf, isSameHostName, isSameLocalHost, type Endpoint } from './endpoints.ts'

export interface Duplicate {
  readonly service: string
  readonly zone: string
  readonly id: string
  readonly status: InstanceStatus
  /** Set for an instance of an agent whose service has an unrelated name. */
  readonly isAgentCopy?: true
}

export interface DuplicatesQuery extends ServiceKey {
  readonly zone?: string | undefined
  readonly id?: string | undefined
  readonly among?: ((key: ServiceKey) => boolean) | undefined
}

const DUPLICATES_MAX = 20
const NAMED_MAX = 3
const AUXILIARY = `is not listed by the agent, because it is Sentinel's command port, or because its program has registered another port. It is still a target for Prometheus. To list the port anyway, give it the tag "${KEEP_LISTED_TAG}" in a rule of the agent.`

/**
 * Returns the other visible instances at the site, address and port of an instance, in any spelling
 * of its service, and then the agent's instances in other services. Empty for a query without an id.
 */
export function* duplicatesOf(core: PlaneCore, query: DuplicatesQuery): Steps<Duplicate[]> {
  const { env, among } = query
  const withId =
    query.id === undefined ? [] : (core.table.service(query)?.withRemotes(query.id) ?? [])
  const instance = [...withId].find((one) => one.isShown() && (query.zone ?? one.zone) === one.zone)
  if (instance?.isShown() !== true) return []
  const isSameProgram = programTestOf(core, instance.record.content)
  const duplicates: Duplicate[] = []
  const spellings = Array.from(core.table.names.byName.of(query.service))
  for (const service of spellings) {
    if (service.env !== env || among?.({ env, service: service.name }) === false) continue
    for (const other of service.shown()) {
      const { zone, id, record, homeZone } = other
      yield 1
      if (other === instance || homeZone?.zone !== instance.homeZone?.zone) continue
      if (!isSameProgram(record.content)) continue
      duplicates.push({ service: service.name, zone, id, status: effectiveStatus(record) })
      if (duplicates.length === DUPLICATES_MAX) return duplicates
    }
  }
  for (const { service, zone, id, record } of yield* agentCopiesOf(core, instance)) {
    if (spellings.some((one) => one === service)) continue
    if (among?.({ env, service: service.name }) === false) continue
    const status = effectiveStatus(record)
    duplicates.push({ service: service.name, zone, id, status, isAgentCopy: true })
  }
  return duplicates.slice(0, DUPLICATES_MAX)
}

/** Returns a test of whether other facts have an endpoint in common with `facts`. */
function programTestOf(core: PlaneCore, facts: Facts): (other: Facts) => boolean {
  const { foreignIpOf } = core.options
  const { agents } = core
  const own = endpointsOf(facts, foreignIpOf)
  const resolvesTo = (name: Endpoint, ip: Endpoint): boolean =>
    name.kind === 'name' &&
    ip.kind === 'ip' &&
    agents.addressesOf(name.host).includes(ip.host) &&
    !agents.isShared(ip.host)
  // The node sees the address of a machine, and usually not that of a container.
  const isSeen = (ip: string, other: Facts): boolean =>
    [facts, other].some((one) => sourceOf(one) === ip) ||
    [...agents.at(ip)].some(({ instance }) =>
      [ip, LOOPBACK_SOURCE].includes(sourceOf(instance.record.content)),
    )
  const isSameHost = (left: Endpoint, right: Endpoint, other: Facts): boolean => {
    if (left.kind !== right.kind) return resolvesTo(left, right) || resolvesTo(right, left)
    if (left.kind === 'name') return isSameHostName(left.host, right.host)
    if (left.kind === 'local')
      return isSameLocalHost(left.host, right.host) && isSameMachine(facts, other)
    if (left.host !== right.host) return false
    const isOnManyMachines =
      agents.isShared(left.host) || (isDefaultContainerIp(left.host) && !isSeen(left.host, other))
    return !isOnManyMachines || isSameMachine(facts, other)
  }
  return (other) =>
    endpointsOf(other, foreignIpOf).some((right) =>
      own.some((left) => left.port === right.port && isSameHost(left, right, other)),
    )
}

function isSameMachine(left: Facts, right: Facts): boolean {
  const leftName = statedMachine(left)
  const rightName = statedMachine(right)
  if (leftName !== undefined && rightName !== undefined) return isSameHostName(leftName, rightName)
  return sourceOf(left) === sourceOf(right)
}

export function duplicatesText(duplicates: readonly Duplicate[], { service }: ServiceKey): string {
  if (duplicates.length === 0) return ''
  const names = duplicates
    .slice(0, NAMED_MAX)
    .map(
      (one) =>
        `"${one.id}"${one.service === service ? '' : ` of "${one.service}"`} (${one.status})`,
    )
  const more = duplicates.length > NAMED_MAX ? ' and others' : ''
  return ` The same address is also registered as ${names.join(', ')}${more}. The program gets traffic while any of its instances is up.`
}

/**
 * Explains why the agent's instance `HOSTNAME:PORT` is missing, if a registration of its program is
 * the cause. `entry` is the record of that id, if the node has one.
 */
export function displacedFinding(
  core: PlaneCore,
  query: DuplicatesQuery,
  entry: Entry | undefined,
): Finding | undefined {
  const { life = null, content } = entry?.record ?? {}
  const isOfAgent = !content || isDiscovered(content)
  if (entry && !(life?.cancelled === true && isOfAgent)) return undefined
  const verdict = entry ? 'cancelled' : 'never_registered'
  if (hasPortRecord(core, query)) return { verdict, because: AUXILIARY }
  const registrations = registrationsAt(core, query, content?.metadata)
  const shown = registrations.find((one) => one.isShown())
  const wasDisplaced = displacementOf(life) !== undefined
  // If the id has a record, an ended registration may be older than that record, and unrelated.
  const registration = entry && !wasDisplaced ? shown : (shown ?? registrations[0])
  if (!registration && !wasDisplaced) return undefined
  const named = registration ? ` as "${registration.id}" of "${registration.service.name}"` : ''
  const cause = shown
    ? `is registered${named}, and that registration decides whether it gets traffic.`
    : `was registered${named}. The agent lists the port again when a new process listens there without registering.`
  return {
    verdict,
    because: `is not listed by the agent, because the program at this port ${cause} To list the program anyway, give it the tag "${KEEP_LISTED_TAG}" in a rule of the agent.`,
  }
}

function hasPortRecord({ table }: PlaneCore, { env, service, id = '' }: DuplicatesQuery): boolean {
  const records = table.service({ env, service: PORT_SERVICE })
  return records?.withId(portRefOf({ env, service, id }).id).some((one) => one.isShown()) === true
}

/** Returns the registrations at the port of the machine that an id of the form `HOSTNAME:PORT` names. */
function registrationsAt(
  core: PlaneCore,
  { env, service, id = '', among }: DuplicatesQuery,
  lastMetadata: Facts['metadata'] | undefined,
): Entry[] {
  const { agents, duplicates } = core
  const [, hostname = '', port] = /^(.+):(\d+)$/.exec(id) ?? []
  const machine = agents.ownAgentOn(hostname)?.instance.record.content
  if (!machine) return []
  const addresses = agents.addressesOf(hostname).map((ip) => `tcp://${inBrackets(ip)}:${port}`)
  const facts = { ...machine, addresses, metadata: { ...lastMetadata, bind: '::' } }
  return duplicates.index
    .registrationsOf({
      service: { env, name: service },
      facts,
      node: machine.clientVersion.by.node,
    })
    .filter(({ record: { content } }) => content !== null && !isSentinelMachine(content))
    .filter((one) => among?.({ env, service: one.service.name }) !== false)
}
