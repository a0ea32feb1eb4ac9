/**
 * Which instance a caller means by an id, and which instances a registration replaces. Pure.
 * `docs/adr/0036-consul-ids-and-agents.md` has the reasons.
 *
 * @module
 */

import { isIP } from 'node:net'
import { escapeName, isName } from '@rollcall/protocol'
import { digestOf } from '../security/index.ts'
import { inBoth, type IndexedRegistration, type RegistrationIndex } from './registration-index.ts'
import {
  addressIn,
  agentIn,
  hostIn,
  isNode,
  type Agent,
  type Registration,
} from './registration.ts'

/** The index, with a filter for the registrations that the caller can see. */
export interface Finder {
  readonly index: Pick<RegistrationIndex, 'find'>
  readonly among: (indexed: IndexedRegistration) => boolean
}

export interface LocalId {
  readonly agent: Agent
  readonly by: 'id' | 'check'
  readonly id: string
}

/**
 * The result of resolving an id. `gone`: the caller's agent once had the id, and now only other
 * agents have it.
 */
export type Meant = IndexedRegistration | 'unknown' | 'gone' | 'ambiguous'

export interface Arrival {
  /** The service name in its stored form. */
  readonly service: string
  readonly registration: Registration
  readonly nowMs: number
}

export const TRUST_PROXY =
  'let the proxy send X-Forwarded-For, and list it in --trusted-proxies of the nodes'
export const UNIQUE_IDS = `Give each instance its own id; in Spring, set spring.cloud.consul.discovery.instance-id. Behind a proxy, you can instead ${TRUST_PROXY}.`

const AGENTS_MAX = 8
/** For this long after its registration, a replica that has never been up may still be starting. */
const STARTING_MS = 60_000
/** Replicas start within this time of each other. A restart or a redeployment usually comes later. */
const TOGETHER_MS = 60_000

/**
 * Returns the registrations with this id that came from the caller's agent. If there are none,
 * returns those whose host is the caller's machine.
 */
export function ownedBy(
  { index, among }: Finder,
  { agent, by, id }: LocalId,
): IndexedRegistration[] {
  const on = (place: 'node' | 'host'): IndexedRegistration[] =>
    inBoth(index.find(by, id), index.find(place, agent.name)).filter(isOfAgent).filter(among)
  const own = on('node')
  return own.length > 0 ? own : on('host')
}

/** Resolves an id for a caller that has no registration with it, such as the script of an operator. */
export function meantByOther({ index, among }: Finder, { agent, by, id }: LocalId): Meant {
  const [first, second] = firstOfAgents(index.find(by, id), 2, among)
  if (!first) return 'unknown'
  const { agents = [] } = first.registration
  if (agents === true) return 'ambiguous'
  if (agents.includes(agent.name)) return 'gone'
  return second ? 'ambiguous' : first
}

/**
 * Returns the registrations that a new registration replaces: those with the same id, either on the
 * same node or at the same host and port.
 */
export function replacedBy(
  { index, among }: Finder,
  registration: Registration,
): IndexedRegistration[] {
  const holders = index.find('id', registration.id)
  const agent = agentIn(registration)
  const onNode = inBoth(holders, index.find('node', agent ?? registration.node)).filter(among)
  if (agent === undefined) return onNode
  const own = onNode.filter((old) => agentIn(old.registration) === agent)
  const atSamePlace = inBoth(holders, index.find('host', hostIn(registration))).filter(
    (old) => isOfAgent(old) && among(old) && old.registration.port === registration.port,
  )
  return [...new Set([...own, ...atSamePlace])]
}

/** Returns the id under which a registration is stored: `ID:HOST`, unless that is taken or too long. */
export function storedIdOf(
  { index }: Finder,
  arrival: Arrival,
  replaced: readonly IndexedRegistration[],
): string {
  const { service, registration } = arrival
  const { id, via, port = 0 } = registration
  const host = hostIn(registration)
  const neighbours = inBoth(index.find('id', id), index.find('host', host)).filter(
    ({ key }) => key.service === service,
  )
  const kept = neighbours.find((old) => replaced.includes(old))
  if (kept) return kept.key.id
  const place = isIP(host) === 6 ? host.replaceAll(':', '-') : host
  const suffix = neighbours.length === 0 ? '' : `:${via === 'catalog' ? via : port}`
  const text = `${id}:${place}${suffix}`
  const isTaken = neighbours.some(({ key }) => key.id === escapeName(text))
  if (!isTaken && !place.includes(':') && !text.includes('\uFFFD') && isName(escapeName(text)))
    return escapeName(text)
  const digest = digestOf([id, host, suffix, registration.node]).slice(0, 16)
  return `${id.slice(0, 100).replaceAll(/[^\w-]/g, '-')}:${digest}`
}

/**
 * Returns the registrations that share a service id or check id with this registration, and the
 * value of `agents` that all of them must have. If there are many, it returns only the oldest,
 * because the later registrations got their `agents` when they arrived.
 */
export function sharersOf(
  { index, among }: Finder,
  registration: Registration,
): { readonly sharers: readonly IndexedRegistration[]; readonly agents: Registration['agents'] } {
  if (registration.via === 'catalog' || isNode(registration))
    return { sharers: [], agents: undefined }
  const sets = (registration.checks ?? []).map(({ id }) => index.find('check', id))
  sets.push(index.find('id', registration.id))
  const sharers = [...new Set(sets.flatMap((set) => firstOfAgents(set, 2 * AGENTS_MAX, among)))]
  const names = new Set<string>()
  for (const one of [registration, ...sharers.map((sharer) => sharer.registration)]) {
    const { agents = [] } = one
    if (agents === true) return { sharers, agents }
    for (const name of [agentIn(one) ?? '', ...agents]) names.add(name)
  }
  if (names.size === 1) return { sharers: [], agents: undefined }
  return { sharers, agents: names.size > AGENTS_MAX || [...names].sort() }
}

export function isOfAgent({ registration }: IndexedRegistration): boolean {
  return registration.via !== 'catalog'
}

export function isService({ registration }: IndexedRegistration): boolean {
  return !isNode(registration)
}

export function isSamePlace(left: Registration, right: Registration): boolean {
  const isSameAgent = agentIn(left) === agentIn(right)
  return isSameAgent && (left.via === 'catalog' || addressIn(left) === addressIn(right))
}

/** Whether a registration that would be replaced may be another replica behind the same proxy or NAT. */
export function mayBeReplica(
  { key, instance, registration }: IndexedRegistration,
  arrival: Arrival,
): boolean {
  const agent = agentIn(arrival.registration)
  if (agent === undefined || agentIn(registration) !== agent) return false
  if (key.service !== arrival.service || !registration.checks) return false
  if (addressIn(registration) === addressIn(arrival.registration)) return false
  const { status, upSinceMs, registeredAtMs } = instance.record.content
  return status !== 'down' || (upSinceMs === 0 && arrival.nowMs - registeredAtMs < STARTING_MS)
}

/**
 * Whether a replaced registration is probably another replica, and not an earlier run of the same
 * program: it is recent, is not down, and differs in its agent or its address.
 */
export function hasStartedBeside(
  { key, instance, registration: old }: IndexedRegistration,
  { service, registration, nowMs }: Arrival,
): boolean {
  if (old.via === 'catalog' || registration.via === 'catalog') return false
  if (key.service !== service || isSamePlace(old, registration)) return false
  // A caller that registers its own address is behind neither a virtual address nor a NAT.
  if ([old, registration].some((one) => agentIn(one) === hostIn(one))) return false
  const { status, registeredAtMs } = instance.record.content
  return status !== 'down' && nowMs - registeredAtMs < TOGETHER_MS
}

/**
 * Returns the oldest `count` services that agents have registered. Nodes are skipped, because a
 * caller on another machine never means the check of a node.
 */
function firstOfAgents(
  set: ReadonlySet<IndexedRegistration>,
  count: number,
  among: Finder['among'],
): IndexedRegistration[] {
  const found: IndexedRegistration[] = []
  for (const one of set) {
    if (isOfAgent(one) && isService(one) && among(one) && found.push(one) === count) break
  }
  return found
}
