/**
 * Cancels the discovered instance of a program that has registered. Every node does so for the
 * records that it has, since the two instances may have registered at different nodes at once.
 *
 * @module
 */

import { isDiscovered } from '@rollcall/protocol'
import { STEP_ENTRIES, SWEEP_VISITS_MAX } from '../constants.ts'
import type { PlaneCore } from '../plane-core.ts'
import { cancelText } from '../reads/history.ts'
import { withDisplacement } from '../record/displacement.ts'
import { instanceKeyOf, type Entry } from '../table/entry.ts'
import { tombstoneOf, writeTombstone } from '../writes/tombstone.ts'
import { candidateOf } from './endpoint-index.ts'
import { displacementBy } from './precedence.ts'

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
  } else {
    for (const listener of index.listenersOf(candidate)) displace(core, listener, entry)
  }
}

function displace(core: PlaneCore, listener: Entry, registration: Entry): void {
  if (!listener.isShown()) return
  const { life, content: facts } = listener.record
  const displacement = displacementBy(
    registration,
    { ref: instanceKeyOf(listener), facts },
    listener,
  )
  if (!displacement) return
  // Whether an ended registration belonged to this process depends on the age that the agent reports.
  const kind = registration.isShown() ? displacement : 'provisional'
  const tomb = withDisplacement(tombstoneOf(core, life, life.lifetime), kind)
  writeTombstone(core, listener, { tomb, nowMs: core.time.lastMs, detail: cancelText(tomb, '') })
}
