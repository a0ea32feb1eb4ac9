/**
 * Cancels and refuses the discovered instance of a program that has registered. Every node examines
 * all records that it has, since the two instances may have registered at different nodes at once.
 *
 * @module
 */

import { isDiscovered, KEEP_LISTED_TAG, RegistryError } from '@rollcall/protocol'
import { STEP_ENTRIES, SWEEP_VISITS_MAX } from '../constants.ts'
import type { PlaneCore } from '../plane-core.ts'
import { cancelText } from '../reads/history.ts'
import { withDisplacement, type Displacement } from '../record/displacement.ts'
import type { InstanceRef } from '../record/instance-key.ts'
import { instanceKeyOf, type Entry, type ShownInstance } from '../table/entry.ts'
import { isOfEarlierRelease } from '../table/node-release.ts'
import { tombstoneOf, writeTombstone } from '../writes/tombstone.ts'
import { PORT_SERVICE, portRefOf } from './auxiliary-ports.ts'
import type { PendingPort } from './duplicate-tracker.ts'
import { candidateOf } from './endpoint-index.ts'
import {
  displacementBy,
  displacementFor,
  isAuxiliaryPort,
  isOfAgent,
  type DiscoveredListener,
  type JudgedListener,
} from './precedence.ts'

/**
 * Throws `already_exists` if the program of a listener has, or had, its own registration. The agent
 * then stops renewing, so an instance that it has registered before is cancelled too.
 */
export function refuseDuplicate(core: PlaneCore, listener: DiscoveredListener): void {
  const { ref, facts } = listener
  const verdict = displacementFor(core, listener)
  const isAuxiliary = !verdict && isAuxiliaryPort(core, { ...listener, node: core.options.node })
  if (isAuxiliary) keepPort(core, { ref, facts })
  else dropPort(core, ref)
  const displacement = isAuxiliary ? 'provisional' : verdict
  if (!displacement) return
  for (const earlier of core.table.service(ref)?.withId(ref.id) ?? []) {
    if (earlier.isShown() && isOfAgent(earlier)) cancelListener(core, earlier, displacement)
  }
  throw hasRegistration(ref, displacement)
}

/** Continues to build the index, and examines the changed entries. Yields after each step. */
export function* sweepDuplicates(core: PlaneCore): Generator<void> {
  const { duplicates } = core
  for (let visits = 0; visits < SWEEP_VISITS_MAX; visits += STEP_ENTRIES) {
    if (!duplicates.indexMore(STEP_ENTRIES)) break
    yield
  }
  let visits = 0
  for (const entry of duplicates.unexamined) {
    displaceDuplicates(core, entry)
    visits += 1
    if (visits === SWEEP_VISITS_MAX) return
    if (visits % STEP_ENTRIES === 0) yield
  }
}

/** Examines an entry of either kind, if it has changed. */
export function displaceDuplicates(core: PlaneCore, entry: Entry): void {
  const { index, unexamined } = core.duplicates
  const { content } = entry.record
  if (!unexamined.delete(entry) || !content) return
  const candidate = candidateOf(entry, content)
  if (isDiscovered(content)) {
    for (const registration of index.registrationsOf(candidate)) displace(core, entry, registration)
    withdrawIfAuxiliary(core, entry)
    return
  }
  for (const listener of index.listenersOf(candidate)) {
    displace(core, listener, entry)
    withdrawIfAuxiliary(core, listener)
  }
}

function displace(core: PlaneCore, listener: Entry, registration: Entry): void {
  if (!listener.isShown()) return
  const displacement = displacementBy(core, registration, judged(listener))
  if (!displacement) return
  // Whether an ended registration belonged to this process depends on the age that the agent reports.
  cancelListener(core, listener, registration.isShown() ? displacement : 'provisional')
}

function withdrawIfAuxiliary(core: PlaneCore, entry: Entry): void {
  if (!entry.isShown() || entry.service.name === PORT_SERVICE) return
  const listener = judged(entry)
  // An earlier release would accept the agent's next attempt, so the port would come and go.
  if (!isAuxiliaryPort(core, listener) || isOfEarlierRelease(core, listener.node)) return
  keepPort(core, listener)
  cancelListener(core, entry, 'provisional')
}

function judged(listener: Entry & ShownInstance): JudgedListener {
  const { service, facts, node } = candidateOf(listener, listener.record.content)
  const ref = { ...instanceKeyOf(listener), service: service.name }
  return { ref, facts, node, earlier: listener }
}

function keepPort(core: PlaneCore, { ref, facts }: PendingPort): void {
  core.duplicates.pendingPorts.set(pendingKeyOf(ref), { ref, facts })
}

/** Ends the record of a listener that is no longer an auxiliary port, if it has one. */
function dropPort(core: PlaneCore, ref: InstanceRef): void {
  core.duplicates.pendingPorts.delete(pendingKeyOf(ref))
  const records = core.table.service({ env: ref.env, service: PORT_SERVICE })
  for (const record of records?.withId(portRefOf(ref).id) ?? [])
    if (record.isShown()) cancelListener(core, record, 'provisional')
}

function pendingKeyOf({ env, service, id }: InstanceRef): string {
  return `${env} ${service} ${id}`
}

function cancelListener(
  core: PlaneCore,
  listener: Entry & ShownInstance,
  kind: Displacement,
): void {
  const { life } = listener.record
  const tomb = withDisplacement(tombstoneOf(core, life, life.lifetime), kind)
  writeTombstone(core, listener, { tomb, nowMs: core.time.lastMs, detail: cancelText(tomb, '') })
}

/** The message does not name the registration, since the agent may lack the right to read it. */
function hasRegistration(
  { service, env, id }: InstanceRef,
  displacement: Displacement,
): RegistryError {
  const message = `The program at "${id}" has its own registration in "${service}", which decides whether it gets traffic. To list the program a second time, give it the tag "${KEEP_LISTED_TAG}" in a rule of the agent.`
  return new RegistryError('already_exists', message, {
    details: { service, env, id, displacement },
  })
}
