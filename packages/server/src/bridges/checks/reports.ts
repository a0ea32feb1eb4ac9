/**
 * Checks that the instance reports itself. A report that changes a state is written to the record by
 * the node that receives it. Any other is a renewal, which travels to the home. Only the home
 * notices silence.
 *
 * @module
 */

import { LIMITS, type CheckStatus } from '@rollcall/protocol'
import {
  isLive,
  isPatched,
  registrantOf,
  type CheckState,
  type InstancePlane,
  type InstanceRef,
} from '../../instances/index.ts'
import { dated, isReported, statusOf } from './check-states.ts'

export interface Report {
  readonly key: string
  readonly status: CheckStatus
  /** Readers of the service see it. A long one is cut. */
  readonly note?: string | undefined
  readonly principal?: string | undefined
}

/** `changed`: the check has another status now. `noted`: it has only another note. */
export type ReportOutcome = 'same' | 'noted' | 'changed' | 'unknown' | 'called'

/** The time in which the report at another node arrives. */
const TRAVEL_MS = 1_000
/** However often nodes come and go, a check lapses after so many ttls. */
const PATIENCE_TTLS = 3

export function report(
  instances: InstancePlane,
  ref: InstanceRef,
  { key, status, note = '', principal }: Report,
): ReportOutcome {
  const place = instances.resolve(ref)
  const record = instances.persistent.recordOf(place)
  if (!isLive(record)) return 'unknown'
  const { content } = record
  const { persistence } = content
  const before = persistence?.checks?.find((state) => state.key === key)
  if (!before || !persistence?.checks) return 'unknown'
  if (!isReported(before)) return 'called'
  const output = note.slice(0, LIMITS.checkOutputMaxLength)
  const isSame = before.status === status && before.output === output && before.isLapsed !== true
  const isRenewal = isRenewed(before, persistence.checks)
  if (!isSame || (!isRenewal && before.ttlMs !== undefined)) {
    const { principal: _earlier, ...kept } = lapsed(before, false)
    const isOther = principal !== undefined && principal !== registrantOf(content).principal
    const reports = (before.reports ?? 0) + 1
    const after = { ...kept, status, output, reports, ...(isOther && { principal }) }
    const states = persistence.checks.map((state) => (state === before ? after : state))
    const checks = dated(states, record, instances.persistent.wallMs())
    const facts = { ...content, ...statusOf(checks), persistence: { ...persistence, checks } }
    instances.persistent.write(place, { facts, isNew: false, isPatched: isPatched(content) })
  }
  if (isRenewal) instances.renewLive(place)
  if (before.status !== status || before.isLapsed === true) return 'changed'
  return isSame ? 'same' : 'noted'
}

/** All times are those of the plane, which exclude stalls. */
export interface Hearing {
  readonly nowMs: number
  /** The last renewal by a client that has reached this node. */
  readonly renewedAtMs: number
  /** When a node last came, went or was quiet, so that reports may have failed. */
  readonly disturbedAtMs: number
  /** Whether reports may not have reached this node until now. */
  readonly wasDeaf: boolean
  readonly hasPeers: boolean
}

/** Finds the checks of one instance whose ttl has passed. A new one gives each a full ttl. */
export class Silence {
  readonly #heard = new Map<string, { readonly reports: number; readonly atMs: number }>()

  /** `leftMs`: the time until the next check may lapse. */
  judge(
    states: readonly CheckState[],
    { nowMs, renewedAtMs, disturbedAtMs, wasDeaf, hasPeers }: Hearing,
  ): { readonly states: readonly CheckState[]; readonly leftMs: number } {
    if (wasDeaf) this.#heard.clear()
    let leftMs = Infinity
    const judged = states.map((state) => {
      const { key, ttlMs, reports = 0, isLapsed } = state
      if (ttlMs === undefined) return lapsed(state, false)
      const known = this.#heard.get(key)
      const heard = known?.reports === reports ? known : { reports, atMs: nowMs }
      this.#heard.set(key, heard)
      const repeatedAtMs = isRenewed(state, states) ? renewedAtMs : -Infinity
      // A node that has not seen the lapse yet takes a report for a repetition.
      if (isLapsed === true && nowMs - repeatedAtMs >= ttlMs) return state
      const lastMs = Math.max(heard.atMs, repeatedAtMs)
      const endMs = Math.min(
        Math.max(lastMs, disturbedAtMs) + ttlMs,
        lastMs + PATIENCE_TTLS * ttlMs,
      )
      const ownLeftMs = endMs + (hasPeers ? TRAVEL_MS : 0) - nowMs
      if (ownLeftMs > 0) leftMs = Math.min(leftMs, ownLeftMs)
      return lapsed(state, ownLeftMs <= 0)
    })
    return { states: judged, leftMs }
  }
}

/** A renewal names no check, so it stands only for the first one with a ttl. */
function isRenewed(state: CheckState, all: readonly CheckState[]): boolean {
  return state === all.find(({ ttlMs }) => ttlMs !== undefined)
}

function lapsed({ isLapsed: _was, ...state }: CheckState, isLapsed: boolean): CheckState {
  return isLapsed ? { ...state, isLapsed } : state
}
