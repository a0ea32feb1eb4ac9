/**
 * Checks that the instance reports itself. The node that receives a report writes it to the record
 * if it changes a state. A repeated report is only a renewal, which is forwarded to the home. So
 * only the home can notice that reports have stopped.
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
import { withChangeTimes, isReported, statusOf } from './check-states.ts'

export interface CheckReport {
  readonly key: string
  readonly status: CheckStatus
  /** A text that readers of the service can see. A long note is truncated. */
  readonly note?: string | undefined
  readonly principal?: string | undefined
}

/** `changed`: the status of the check has changed. `noted`: only its note has changed. */
export type ReportOutcome = 'same' | 'noted' | 'changed' | 'unknown' | 'called'

/** Added to the ttl in a cluster, for a report that another node is still forwarding. */
const TRAVEL_MS = 1_000
/**
 * Each change in the set of nodes restarts the ttl, but a check lapses after at most this many
 * ttls.
 */
const LAPSE_MAX_TTLS = 3

export function report(
  instances: InstancePlane,
  ref: InstanceRef,
  { key, status, note = '', principal }: CheckReport,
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
  const isRenewal = countsRenewals(before, persistence.checks)
  if (!isSame || (!isRenewal && before.ttlMs !== undefined)) {
    const { principal: _earlier, ...kept } = withLapsed(before, false)
    const isOtherPrincipal =
      principal !== undefined && principal !== registrantOf(content).principal
    const reports = (before.reports ?? 0) + 1
    const after = { ...kept, status, output, reports, ...(isOtherPrincipal && { principal }) }
    const states = persistence.checks.map((state) => (state === before ? after : state))
    const checks = withChangeTimes(states, record, instances.persistent.wallMs())
    const facts = { ...content, ...statusOf(checks), persistence: { ...persistence, checks } }
    instances.persistent.write(place, { facts, isNew: false, isPatched: isPatched(content) })
  }
  if (isRenewal) instances.renewLive(place)
  if (before.status !== status || before.isLapsed === true) return 'changed'
  return isSame ? 'same' : 'noted'
}

/**
 * The inputs of `ReportTimers`. All times are on the clock of the instance plane, which excludes
 * stalls.
 */
export interface ReportTimes {
  readonly nowMs: number
  /** When the last renewal by a client reached this node. */
  readonly renewedAtMs: number
  /** When a node last joined, left or stopped answering. Reports may have failed then. */
  readonly disturbedAtMs: number
  /** Whether reports may not have reached this node until now. */
  readonly wasUnreachable: boolean
  readonly hasPeers: boolean
}

interface LastReport {
  readonly key: string
  readonly reports: number
  readonly atMs: number
}

/**
 * Finds the reported checks of one instance whose ttl has expired. Each ttl starts at the first
 * call of `evaluate`.
 */
export class ReportTimers {
  /**
   * The last report of each check, in the order of the states. An array needs a quarter of the
   * memory of a map.
   */
  #lastReports: readonly LastReport[] = []

  /** Marks the checks that have lapsed. `leftMs` is the time until the next check may lapse. */
  evaluate(
    states: readonly CheckState[],
    { nowMs, renewedAtMs, disturbedAtMs, wasUnreachable, hasPeers }: ReportTimes,
  ): { readonly states: readonly CheckState[]; readonly leftMs: number } {
    const before = wasUnreachable ? [] : this.#lastReports
    this.#lastReports = states.map(
      ({ key, reports = 0 }) =>
        before.find((last) => last.key === key && last.reports === reports) ?? {
          key,
          reports,
          atMs: nowMs,
        },
    )
    let leftMs = Infinity
    const evaluated = states.map((state, at) => {
      const { ttlMs, isLapsed } = state
      if (ttlMs === undefined) return withLapsed(state, false)
      const repeatedAtMs = countsRenewals(state, states) ? renewedAtMs : -Infinity
      // A node that still shows the check as passing forwards a "passing" report as a mere renewal.
      // So a recent renewal ends the lapse; without one, the check stays lapsed.
      if (isLapsed === true && nowMs - repeatedAtMs >= ttlMs) return state
      const lastMs = Math.max(this.#lastReports[at]?.atMs ?? nowMs, repeatedAtMs)
      const endMs = Math.min(
        Math.max(lastMs, disturbedAtMs) + ttlMs,
        lastMs + LAPSE_MAX_TTLS * ttlMs,
      )
      const ownLeftMs = endMs + (hasPeers ? TRAVEL_MS : 0) - nowMs
      if (ownLeftMs > 0) leftMs = Math.min(leftMs, ownLeftMs)
      return withLapsed(state, ownLeftMs <= 0)
    })
    return { states: evaluated, leftMs }
  }
}

/**
 * A renewal does not name a check, so it counts as a report only for the first check with a ttl.
 */
function countsRenewals(state: CheckState, all: readonly CheckState[]): boolean {
  return state === all.find(({ ttlMs }) => ttlMs !== undefined)
}

function withLapsed(given: CheckState, isLapsed: boolean): CheckState {
  if (!isLapsed && given.isLapsed === undefined) return given
  const { isLapsed: _was, ...state } = given
  return isLapsed ? { isLapsed, ...state } : state
}
