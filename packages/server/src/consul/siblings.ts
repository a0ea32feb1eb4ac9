/**
 * Tells a replica of a service from an operator. Some clients deregister every id of their service
 * when they stop, which in Consul removes only the instances of their own agent.
 * `docs/adr/0036-consul-ids-and-agents.md` has the reasons.
 *
 * @module
 */

import { signerOf } from '@rollcall/protocol'
import { withoutRepeats, type Clock, type ClockAndLog, type Logger } from '@rollcall/runtime'
import { LRUCache } from 'lru-cache'
import { effectiveStatus, registrantOf, type InstanceRecord } from '../instances/index.ts'
import { hasStartedBeside, isOfAgent, UNIQUE_IDS, type Arrival } from './ids.ts'
import type { IndexedRegistration, RegistrationIndex } from './registration-index.ts'
import { addressIn, hostIn, PROXY, type Agent, type Registration } from './registration.ts'

/** How long a machine still counts as a replica after its instance was removed. */
const DEPARTED_MS = 300_000
const DEPARTURES_MAX = 10_000
/** The principal of a registration that a node without an access file has accepted. */
const ANY_PRINCIPAL = ''
/** The machine that has sent a registration, and the one at which the instance is called. */
const PLACES = ['node', 'host'] as const

type Place = (typeof PLACES)[number]
type Machine = readonly [place: Place, name: string]

export class Siblings {
  readonly #index: RegistrationIndex
  readonly #clock: Clock
  readonly #log: Logger
  /** The monotonic time at which this node saw each replica leave, by `replicaKey`. */
  readonly #departedAtMs = new LRUCache<string, number>({
    maxSize: DEPARTURES_MAX,
    sizeCalculation: () => 1,
  })

  constructor(index: RegistrationIndex, { clock, log }: ClockAndLog) {
    this.#index = index
    this.#clock = clock
    this.#log = withoutRepeats(log, clock)
    index.removals.add((removed) => {
      for (const key of replicaKeysOf(removed)) this.#departedAtMs.set(key, clock.monotonicMs())
    })
  }

  /** Whether a call must leave `target` alone. Logs that, since clients ignore the text of a 200. */
  protects(target: IndexedRegistration, agent: Agent, principal: string): boolean {
    if (!this.#isLiveSibling(target, agent, principal)) return false
    const { service, id } = target.key
    const message = 'ignored a Consul replica that tried to remove or drain its sibling'
    this.#log.warn({ service, id, from: agent.name }, message)
    return true
  }

  /** Warns if a registration has replaced what is probably another replica. */
  noteReplaced(old: IndexedRegistration, arrival: Arrival): void {
    if (!hasStartedBeside(old, arrival)) return
    const { service, registration } = arrival
    const reason = `${placeOf(registration)} has replaced ${placeOf(old.registration)}. If both run, only one is listed. ${UNIQUE_IDS}`
    const facts = { service, id: registration.id, reason }
    this.#log.warn(facts, 'two Consul replicas seem to share an id')
  }

  /** Whether `target` is a live instance on another machine, of a service that the caller runs too. */
  #isLiveSibling(target: IndexedRegistration, agent: Agent, principal: string): boolean {
    const { name, isApplication } = agent
    const isOwn = machinesOf(target).some(([, machine]) => machine === name)
    if (name === PROXY || isOwn || !isLive(target, agent)) return false
    const service = serviceOf(target)
    // A machine that has registered another address may be a replica behind a NAT, or run a script.
    const places: readonly Place[] = isApplication === true ? PLACES : ['host']
    const keys = places.flatMap((place) =>
      [principal, ANY_PRINCIPAL].map((one) => replicaKey(service, [place, name], one)),
    )
    for (const place of places) {
      for (const own of this.#index.find(place, name)) {
        if (serviceOf(own) !== service) continue
        if (replicaKeysOf(own).some((key) => keys.includes(key))) return true
      }
    }
    const sinceMs = this.#clock.monotonicMs() - DEPARTED_MS
    return keys.some((key) => (this.#departedAtMs.get(key) ?? -Infinity) > sinceMs)
  }
}

/**
 * Other callers may clean up all that Consul lists as critical. An application must also spare a
 * sibling that is drained, or whose checks have no result yet, as in a rolling update.
 */
function isLive({ instance: { record } }: IndexedRegistration, { isApplication }: Agent): boolean {
  return isApplication === true
    ? record.content.status !== 'down'
    : effectiveStatus(record) === 'up'
}

function placeOf(registration: Registration): string {
  const from = registration.via === 'proxy' ? 'a proxy' : registration.node
  return `"${addressIn(registration)}" from ${from}`
}

function replicaKeysOf(one: IndexedRegistration): string[] {
  // The record of a removed instance may have no content.
  const { content }: InstanceRecord = one.instance.record
  const { principal } = signerOf((content && registrantOf(content).principal) ?? ANY_PRINCIPAL)
  return machinesOf(one).map((machine) => replicaKey(serviceOf(one), machine, principal))
}

function replicaKey(service: string, machine: Machine, principal: string): string {
  return [service, ...machine, principal].join(' ')
}

/** Returns the agents to which `ownedBy` assigns a registration. */
function machinesOf(one: IndexedRegistration): Machine[] {
  if (!isOfAgent(one)) return []
  return [
    ['node', one.registration.node],
    ['host', hostIn(one.registration)],
  ]
}

/** Consul's lists ignore the case of a service name. */
function serviceOf({ key }: IndexedRegistration): string {
  return key.service.toLowerCase()
}
