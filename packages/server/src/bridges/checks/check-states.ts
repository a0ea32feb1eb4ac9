/**
 * The states of single checks, and the status of the instance that follows from them. The record
 * has a state for each check with a key, so that any node can show it. A check is either *called*
 * by the nodes, or *reported* by the instance. Pure.
 *
 * @module
 */

import { UNCHECKED, worstOf, type Health } from '@rollcall/checks'
import { LIMITS, type CheckStatus } from '@rollcall/protocol'
import type { Definition } from '../../catalog/index.ts'
import {
  checkStatusOf,
  principalText,
  type CheckState,
  type Facts,
  type InstanceRecord,
} from '../../instances/index.ts'

export function isReported({ reports }: CheckState): boolean {
  return reports !== undefined
}

/** Derives the status of an instance, and its reason, from the states of all its checks. */
export function statusOf(states: readonly CheckState[]): Pick<Facts, 'status' | 'statusReason'> {
  const health = worstOf(states.map(healthOf))
  const reason = health.status === 'up' ? '' : health.reason
  return { status: health.status, statusReason: reason.slice(0, LIMITS.statusReasonMaxLength) }
}

/**
 * Returns the states of the reported checks. A check keeps its state when the definition changes.
 */
export function reportedIn(record: InstanceRecord, { reported = [] }: Definition): CheckState[] {
  const before = statesIn(record).filter(isReported)
  return reported.map(({ key, ttlMs, firstStatus }) => {
    const first = { key, status: initialStatus(firstStatus), output: '', reports: 0 }
    const old: CheckState = before.find((state) => state.key === key) ?? first
    if (old.ttlMs === ttlMs) return old
    const { ttlMs: _ttlMs, ...state } = old
    return ttlMs === undefined ? state : { ttlMs, ...state }
  })
}

/**
 * Derives the health from the states of the called checks. Undefined if those checks have no keys.
 */
export function calledIn(record: InstanceRecord, { checks }: Definition): Health | undefined {
  if (checks?.[0]?.key === undefined) return undefined
  const before = statesIn(record).filter((state) => !isReported(state) && !state.ofNode)
  const parts = checks.map(({ key = '', firstStatus }) => {
    const first = { key, status: initialStatus(firstStatus), output: '' }
    return healthOf(before.find((old) => old.key === key) ?? first)
  })
  return { ...worstOf(parts), parts }
}

/** Converts a health into the states of the called checks. It is the inverse of `calledIn`. */
export function calledStates({ checks = [] }: Definition, all: Health): CheckState[] {
  return checks.flatMap(({ key }, at): CheckState[] => {
    const health = all.parts?.[at] ?? all
    if (key === undefined) return []
    const text = health.status === 'up' ? (health.warning ?? '') : health.reason
    const output = text === UNCHECKED.reason ? '' : text.slice(0, LIMITS.checkOutputMaxLength)
    if (health.status === 'up') {
      return [{ key, status: health.warning === undefined ? 'passing' : 'warning', output }]
    }
    return [{ key, status: health.status === 'down' ? 'critical' : 'starting', output }]
  })
}

/**
 * Sets `sinceMs` in each state to the time of its last status change. That time is now if the
 * status differs from the status in the record.
 */
export function withChangeTimes(
  states: readonly CheckState[],
  record: InstanceRecord,
  wallMs: number,
): CheckState[] {
  const before = statesIn(record)
  return states.map((given) => {
    if (given.ofNode) return given
    const old = before.find(({ key }) => key === given.key)
    const sinceMs = old && checkStatusOf(old) === checkStatusOf(given) ? old.sinceMs : wallMs
    if (given.sinceMs === sinceMs) return given
    const { sinceMs: _sinceMs, ...state } = given
    return sinceMs === undefined ? state : { sinceMs, ...state }
  })
}

function statesIn({ life, content }: InstanceRecord): readonly CheckState[] {
  return (life?.cancelled === false ? content?.persistence?.checks : undefined) ?? []
}

function initialStatus(status: CheckStatus | undefined): CheckState['status'] {
  return status === undefined || status === 'critical' ? 'starting' : status
}

function healthOf(state: CheckState): Health {
  const { key, status, output, ttlMs = 0, isLapsed } = state
  if (isLapsed === true) {
    return { status: 'down', reason: `its check "${key}" had no report for ${ttlMs / 1_000} s` }
  }
  if (status === 'passing') return { status: 'up' }
  if (status === 'warning') return { status: 'up', warning: output }
  return { status: status === 'critical' ? 'down' : 'starting', reason: reasonOf(state) }
}

function reasonOf(state: CheckState): string {
  const { key, status, output, principal, ofNode } = state
  const fails = `fails${output === '' ? '' : ` (${output})`}`
  if (ofNode) {
    const what = status === 'starting' ? 'has not passed yet' : fails
    return `the check "${key}" of its node "${ofNode.node}" ${what}`
  }
  if (!isReported(state)) return output || UNCHECKED.reason
  if (status === 'starting') return `its check "${key}" has no report yet`
  const who = principal === undefined ? 'it' : principalText(principal)
  return `${who} reports that its check "${key}" ${fails}`
}
