/**
 * Decides whether a registration takes precedence over the listener that an agent has discovered at
 * its address. `docs/adr/0056-a-registration-displaces-a-discovery.md` has the reasons.
 *
 * @module
 */

import { foldName, isAgentListener, isDiscovered, type DiscoveryAges } from '@rollcall/protocol'
import { lastRenewedWallMs } from '../liveness/lapse.ts'
import type { PlaneCore } from '../plane-core.ts'
import { displacementOf, type Displacement } from '../record/displacement.ts'
import { asRegistered } from '../record/edits.ts'
import type { Facts } from '../record/facts.ts'
import type { InstanceRef } from '../record/instance-key.ts'
import { statusOverride } from '../record/record.ts'
import { wallMsOf } from '../record/stamp.ts'
import { shownStatus, type Entry } from '../table/entry.ts'
import type { ReceivedFacts } from './address-evidence.ts'
import { isAuxiliary, isSentinelMachine, type NamedFacts } from './auxiliary-ports.ts'
import { candidateOf } from './endpoint-index.ts'
import { hasPortOf } from './same-program.ts'

/** How long a new process at the port of a drained instance has to register, before the agent lists it. */
export const DRAINED_PORT_WAIT_MS = 60_000

export interface DiscoveredListener {
  readonly ref: InstanceRef
  readonly facts: Facts
  /** Undefined if the agent does not report them. */
  readonly ages: DiscoveryAges | undefined
}

/** A discovered instance that is in the table, or that an agent is about to register. */
export interface JudgedListener extends ReceivedFacts {
  readonly ref: InstanceRef
  /** The record of the instance, if the agent has registered it before. */
  readonly earlier: Entry | undefined
}

/** Judges an agent's registration. Returns undefined if no registration of its program stands against it. */
export function displacementFor(
  core: PlaneCore,
  listener: DiscoveredListener,
): Displacement | undefined {
  const { ref, facts, ages } = listener
  const { duplicates, options, table } = core
  duplicates.activate()
  const service = { env: ref.env, name: ref.service }
  const withSameId = table.service(ref)?.withId(ref.id) ?? []
  // A listener with the tag `keep-listed` only waits for its id to be free.
  if (!isDiscovered(facts))
    return withSameId.some((one) => one.isShown() && !isOfAgent(one)) ? 'provisional' : undefined
  const registrations = [
    ...duplicates.index.registrationsOf({ service, facts, node: options.node }),
    ...withSameId,
  ]
  const earlier = withSameId.find(isOfAgent)
  const startedAtMs = startOf(core, ages)
  const isNew = (ages?.listenerAgeMs ?? 0) < DRAINED_PORT_WAIT_MS
  const verdicts = registrations.map((entry) => {
    const displacement = displacementBy(core, entry, { ref, facts, node: options.node, earlier })
    if (lastActiveAtMs(core, entry) >= startedAtMs) return displacement
    // The registration may be left over from an earlier process, and may expire.
    const isInForce = entry.isShown() || (isNew && isDrained(entry))
    return isInForce && displacement ? 'provisional' : undefined
  })
  // The registration that has displaced this process may have moved to another address since.
  const wasDisplaced = withSameId.some(
    ({ record: { life } }) =>
      displacementOf(life) === 'final' && (life?.tombAtMs ?? 0) >= startedAtMs,
  )
  if (wasDisplaced || verdicts.includes('final')) return 'final'
  return verdicts.includes('provisional') ? 'provisional' : undefined
}

/** Returns the effect of a program's registration on a discovered instance of that program. */
export function displacementBy(
  core: PlaneCore,
  registration: Entry,
  listener: JudgedListener,
): Displacement | undefined {
  const { ref, facts, earlier } = listener
  const {
    service,
    id,
    record: { content },
  } = registration
  if (!content || isOfAgent(registration) || isSentinelMachine(content)) return undefined
  // A node has already accepted the listener despite this registration.
  if (earlier && hasEndedBefore(registration, earlier)) return undefined
  // A registration with another port, or with a name that only some protocols take for the same,
  // does not replace the discovered instance. The two only leave together.
  const isSubstitute = service.name === ref.service && (id === ref.id || hasPortOf(content, facts))
  if (!isSubstitute) return shownStatus(registration) === 'up' ? undefined : 'provisional'
  // A starting program has guessed its address, and a floating address may leave the machine.
  const match = core.duplicates.index.matchOf(candidateOf(registration, content), listener)
  const isFloating = id !== ref.id && match === 'floating'
  return content.status === 'starting' || isFloating ? 'provisional' : 'final'
}

/** Whether a discovered listener that no registration displaces is an auxiliary port. */
export function isAuxiliaryPort(
  core: PlaneCore,
  { ref, facts, node, ages }: Omit<JudgedListener, 'earlier'> & Partial<DiscoveredListener>,
): boolean {
  if (!isDiscovered(facts)) return false
  const registrations: Facts[] = []
  const heartbeats: NamedFacts[] = []
  const service = { env: ref.env, name: ref.service }
  for (const entry of core.duplicates.index.registrationsOf({ service, facts, node })) {
    const { content } = entry.record
    if (!content || isOfAgent(entry)) continue
    if (!isSentinelMachine(content)) {
      if (entry.isShown()) registrations.push(content)
      continue
    }
    // A command port stays one when its heartbeats stop, but another program may take the port over.
    const { name } = entry.service
    const isOfProgram =
      entry.isShown() ||
      foldName(name) === foldName(ref.service) ||
      lastActiveAtMs(core, entry) >= startOf(core, ages)
    if (isOfProgram) heartbeats.push({ service: name, facts: content })
  }
  return isAuxiliary({ service: ref.service, facts }, registrations, heartbeats)
}

/**
 * Returns the latest time at which this node knows that a registration was written, renewed or
 * cancelled. An eviction does not count, since it follows the end of a process by a whole ttl.
 */
function lastActiveAtMs(core: PlaneCore, entry: Entry): number {
  const { life } = entry.record
  if (!life) return 0
  if (life.cancelled) return life.tombAtMs
  // It outlives processes by design, and only its home sees the renewals of its keeper.
  if (entry.isShown() && entry.record.content.persistence) return core.options.clock.wallMs()
  return Math.max(wallMsOf(life.lifeVersion), lastRenewedWallMs(core, entry) ?? 0)
}

/** Returns when the process of a listener has started; infinity if its agent does not say. */
function startOf({ options }: PlaneCore, ages: DiscoveredListener['ages']): number {
  return ages ? options.clock.wallMs() - ages.processAgeMs : Infinity
}

/** Whether an agent has registered an entry, whatever an operator has changed in its metadata. */
export function isOfAgent({ record: { content } }: Entry): boolean {
  return content !== null && isAgentListener({ tags: content.tags, ...asRegistered(content) })
}

function hasEndedBefore(registration: Entry, { record: { content } }: Entry): boolean {
  const { life } = registration.record
  if (registration.isShown() || !life || !content) return false
  return Math.max(life.tombAtMs, wallMsOf(life.lifeVersion)) <= wallMsOf(content.clientVersion)
}

function isDrained({ record }: Entry): boolean {
  return (statusOverride(record) ?? 'up') !== 'up'
}
