/**
 * At the end, nodes show the latest content of each client and the latest override.
 *
 * @module
 */

import { isServing, type History, type KeyHistory, type View } from '../world/history.ts'
import { judgeRequest, type Knowing } from '../world/knowledge.ts'
import { liveSpans } from '../world/truth.ts'
import type { CheckOptions, Violation } from './violation.ts'

const SETTLED_MS = 20_000

export function checkLatest(history: History, { heartbeatMs }: CheckOptions): Violation[] {
  const found: Violation[] = []
  for (const one of history.keys.values()) {
    const live = liveSpans(one, heartbeatMs, history.endMs).at(-1)
    if (!live || live.toMs < history.endMs || live.sinceMs > history.endMs - SETTLED_MS) continue
    const versions = lastVersions(one)
    const [version] = versions
    const status = lastStatus(one)
    for (const node of history.nodes) {
      const view = settledView(history, one, { node, home: live.node })
      if (!view) continue
      const { key } = one
      const atMs = history.endMs
      const isHeard = (knowers: readonly Knowing[]): boolean =>
        knowers.some(
          (other) =>
            other.fromMs < atMs - SETTLED_MS &&
            other.toMs > atMs &&
            isJoined(history, node, other.node),
        )
      const isLatest = versions.some(({ value }) => value === view.version)
      if (version && !isLatest && version.atMs < atMs - SETTLED_MS) {
        const what = `shows version ${view.version}, the client registered ${version.value}`
        // A client with a session registers again, so no loss excuses old content.
        const loss = one.hasSession ? undefined : judgeRequest(history, version, isHeard)
        found.push({ ...loss, invariant: 'content', atMs, node, key, what, request: version })
      }
      const wrong = status && view.status !== status.value && judgeRequest(history, status, isHeard)
      if (wrong) {
        const what = `shows ${view.status}, an operator set ${status.value}`
        found.push({ ...wrong, invariant: 'override', atMs, node, key, what, request: status })
      }
    }
  }
  return found
}

interface Latest {
  readonly atMs: number
  readonly value: string
  readonly node: string
}

/**
 * Returns the last registration that a node accepted and answered. A node that was stalled may accept an
 * earlier one afterwards, which the client has given up. Without a session, that one may win too.
 */
function lastVersions({ clientEvents, hasSession }: KeyHistory): readonly Latest[] {
  const answer = clientEvents.findLast((each) => each.kind === 'answered' && each.op === 'register')
  const registered = clientEvents.flatMap((each) =>
    each.kind === 'accepted' && each.op === 'register' ? [{ ...each, value: each.version }] : [],
  )
  const answered = registered.findLast(
    ({ atMs, node }) => answer?.kind === 'answered' && node === answer.node && atMs <= answer.atMs,
  )
  return [answered, hasSession ? undefined : registered.at(-1)].flatMap((each) => each ?? [])
}

function lastStatus({ overrides }: KeyHistory): Latest | undefined {
  const last = overrides.toSorted((left, right) => left.over - right.over).at(-1)
  return last && { ...last, value: last.value ?? 'up' }
}

function settledView(
  history: History,
  one: KeyHistory,
  { node, home }: { readonly node: string; readonly home: string },
): View | undefined {
  const fromMs = history.endMs - SETTLED_MS
  const condition = history.condition(node)
  if (!condition.always(fromMs, history.endMs, isServing)) return undefined
  return isJoined(history, node, home) ? one.views.get(node)?.last : undefined
}

/** True when two nodes were connected until the end. */
function isJoined(history: History, one: string, other: string): boolean {
  const { endMs } = history
  const fromMs = endMs - SETTLED_MS
  return one === other || history.path(one, other).always(fromMs, endMs, (path) => path !== 'none')
}
