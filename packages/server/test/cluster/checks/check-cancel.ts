/**
 * I2: a cancelled instance disappears in time, and does not return.
 *
 * @module
 */

import { isServing, type History, type Path } from '../world/history.ts'
import { judgeRequest, type Knowing } from '../world/knowledge.ts'
import { cancellations, type Cancellation } from '../world/truth.ts'
import { shownWhiles, type Case } from './check-death.ts'
import type { CheckOptions, Violation } from './violation.ts'

const DIRECT_MS = 2_000
const THIRD_MS = 6_000
/** A node does not pass on the changes of others. A running peer finds them by comparing digests. */
const COMPARED_MS = 20_000
const GRACE_MS = 1_000

export function checkCancels(history: History, { ttlMs }: CheckOptions): Violation[] {
  return [...history.keys.values()].flatMap((one) =>
    cancellations(one).flatMap((cancel) =>
      [...one.views].flatMap(([node, views]) =>
        cancelledShown({ history, one, node, views, ttlMs }, cancel),
      ),
    ),
  )
}

function cancelledShown(where: Case, cancel: Cancellation): Violation[] {
  const { history, one, node, views } = where
  const span = { fromMs: cancel.atMs, toMs: Math.min(cancel.untilMs, history.endMs) }
  const place = { node, key: one.key, request: cancel }
  const found: Violation[] = []
  for (const { fromMs, toMs, view } of shownWhiles(where, span)) {
    if (view.lifetime > cancel.lifetime) continue
    const after = (ms: number): string =>
      `${Math.round(ms - cancel.atMs)} ms after ${cancel.node} accepted its cancel`
    const wasAbsent = views.at(fromMs - 0.001) === undefined
    const wasServing = isServing(history.condition(node).at(fromMs - 0.001))
    const isBack = wasAbsent && wasServing && fromMs > cancel.atMs + GRACE_MS
    const back =
      isBack && judgeRequest(history, cancel, (knowers) => canKnow(where, knowers, fromMs))
    if (back) {
      const what = `returns ${after(fromMs)}, for ${Math.round(toMs - fromMs)} ms`
      found.push({ ...place, ...back, invariant: 'I2 resurrection', atMs: fromMs, toMs, what })
    }
    if (node !== cancel.node && toMs - cancel.atMs <= DIRECT_MS) continue
    const isLate = (knowers: readonly Knowing[]): boolean =>
      toMs > dueMs(where, { cancel, knowers }, toMs)
    const late = judgeRequest(history, cancel, isLate)
    if (late)
      found.push({
        ...place,
        ...late,
        invariant: 'I4 cancelled shown',
        atMs: toMs,
        what: `shown ${after(toMs)}`,
      })
  }
  const first = found.find(({ lostBy }) => lostBy === undefined) ?? found[0]
  return first ? [first] : []
}

/** True when a node must know a cancel, or can reach a node that must know it. */
function canKnow({ history, node }: Case, knowers: readonly Knowing[], atMs: number): boolean {
  return knowers.some(
    (other) =>
      other.fromMs <= atMs &&
      atMs < other.toMs &&
      (other.node === node || history.path(other.node, node).at(atMs) !== 'none'),
  )
}

/** The time by which a cancel must have reached a node; infinite without a way from a node that knows it. */
function dueMs(
  { history, node }: Case,
  { cancel, knowers }: { readonly cancel: Cancellation; readonly knowers: readonly Knowing[] },
  untilMs: number,
): number {
  const atMs = untilMs - 0.001
  const isDirect = (path: Path): boolean => path === 'direct'
  const times = knowers
    .filter(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs)
    .map((other) => {
      if (other.node === node) {
        // It has accepted the cancel itself, or has it on its disk.
        const startMs = history.condition(node).since(atMs, ({ isUp }) => isUp)
        const hasDisk = history.keptDisks.some(
          (kept) => kept.node === node && kept.atMs === startMs,
        )
        const readyMs = history.condition(node).since(atMs, isServing)
        const isOwn = other.fromMs === cancel.atMs || (hasDisk && other.fromMs === readyMs)
        return isOwn ? other.fromMs : Number.POSITIVE_INFINITY
      }
      const path = history.path(node, other.node)
      const isFirst = other.fromMs === cancel.atMs
      if (isFirst && path.always(cancel.atMs, atMs, isDirect)) return cancel.atMs + DIRECT_MS
      const sinceMs = path.since(atMs, (each) => each !== 'none') ?? Number.POSITIVE_INFINITY
      const hasStarted =
        (history.condition(node).since(atMs, ({ isUp }) => isUp) ?? 0) > other.fromMs
      const isFromDisk =
        history.condition(other.node).since(other.fromMs, isServing) === other.fromMs
      const isSent = isFirst || hasStarted || isFromDisk
      return Math.max(other.fromMs, sinceMs) + (isSent ? THIRD_MS : COMPARED_MS)
    })
  return Math.min(...times)
}
