/**
 * I4: a dead instance disappears in time.
 *
 * @module
 */

import { GRACE_TTLS } from '../../../src/instances/constants.ts'
import {
  isRunning,
  isServing,
  type History,
  type KeyHistory,
  type Path,
  type View,
} from '../world/history.ts'
import { canArrive } from '../world/paths.ts'
import type { Timeline } from '../world/timeline.ts'
import { deadSpans, lastSignMs, type DeadSpan } from '../world/truth.ts'
import type { CheckOptions, Violation } from './violation.ts'

const DIRECT_EXTRA_MS = 2_000
const THIRD_EXTRA_MS = 5_000
const FAULT_EXTRA_MS = 8_000
/** How long a fault still has an effect. */
const AFTERMATH_MS = 10_000
/** Time until an isolated node hides instances after its first sync. */
const RELEASE_MS = 6_000
/** A node takes a new incarnation after a longer stall. */
const FENCED_MS = 5_250

export interface Case {
  readonly history: History
  readonly one: KeyHistory
  readonly node: string
  readonly views: Timeline<View | undefined>
  readonly ttlMs: number
}

export function checkDeath(history: History, { ttlMs }: CheckOptions): Violation[] {
  const found: Violation[] = []
  for (const one of history.keys.values()) {
    const dead = deadSpans(one, history.endMs)
    for (const [node, views] of one.views) {
      const where = { history, one, node, views, ttlMs }
      for (const span of dead) found.push(...deadShown(where, span))
    }
  }
  return found
}

/** Intervals within a span in which a node is ready and shows a key. */
export function* shownWhiles(
  { history, node, views }: Case,
  { fromMs, toMs }: DeadSpan,
): Iterable<{ readonly fromMs: number; readonly toMs: number; readonly view: View }> {
  const times = [...views.times, ...history.condition(node).times]
    .filter((ms) => ms > fromMs && ms < toMs)
    .sort((left, right) => left - right)
  let atMs = fromMs
  for (const nextMs of [...times, toMs]) {
    const view = views.at(atMs)
    if (view && nextMs > atMs && isServing(history.condition(node).at(atMs))) {
      yield { fromMs: atMs, toMs: nextMs, view }
    }
    atMs = nextMs
  }
}

interface Shown {
  readonly fromMs: number
  readonly toMs: number
}

/** How much the stalls in an interval extend a limit. */
interface Stalls {
  readonly due: (where: Case, fromMs: number, toMs: number) => number
  readonly back: (where: Case, fromMs: number, toMs: number) => number
}

/** The stalls of the node itself move all its deadlines. */
const OWN: Stalls = { due: stalledMs, back: stalledMs }
/** The stalls of other nodes move deadlines that they may forward, which is an exception. */
const ANY: Stalls = {
  due: (...span) => Math.max(stalledMs(...span), keptMs(...span)),
  back: longestStallMs,
}

function deadShown(where: Case, span: DeadSpan): Violation[] {
  const found: Violation[] = []
  for (const shown of shownWhiles(where, span)) {
    if (isIsolatedLately(where, shown.toMs)) continue
    for (const wrong of wrongIn(where, shown, OWN)) {
      const inAnyCase = wrongIn(where, shown, ANY)
      const isByStall = !inAnyCase.some(({ invariant }) => invariant === wrong.invariant)
      found.push({ ...wrong, isByStall })
    }
  }
  const first = found.find(({ isByStall }) => isByStall !== true) ?? found[0]
  return first ? [first] : []
}

/** Checks an interval in which a node shows a dead instance: too long, or after it was gone. */
function wrongIn(where: Case, { fromMs, toMs }: Shown, stalls: Stalls): Violation[] {
  const { history, one, node, views } = where
  const { key } = one
  const found: Violation[] = []
  const [signMs, dueMs] = dueOf(where, { fromMs, toMs }, stalls)
  const heldMs = heldUntilMs(where, signMs, toMs)
  if (toMs > Math.max(dueMs, heldMs)) {
    const what = `shown ${Math.round(toMs - signMs)} ms after its last renewal; ${Math.round(dueMs - signMs)} are allowed`
    const atMs = Math.max(fromMs, dueMs)
    found.push({ invariant: 'I4 dead shown', atMs, node, key, what })
  }
  const wasAbsent = views.at(fromMs - 0.001) === undefined
  const wasServing = isServing(history.condition(node).at(fromMs - 0.001))
  const lateMs = fromMs - signMs - where.ttlMs - DIRECT_EXTRA_MS - graceMs(where, signMs, fromMs)
  const isOfDisk = isLoadedElsewhere(where, signMs, fromMs)
  const isBack = wasAbsent && wasServing && fromMs > heldMs && !isLearnt(where, fromMs) && !isOfDisk
  if (isBack && lateMs > stalls.back(where, signMs, fromMs)) {
    const what = `returns ${Math.round(fromMs - signMs)} ms after its last renewal`
    found.push({ invariant: 'I4 dead reappears', atMs: fromMs, node, key, what })
  }
  return found
}

/**
 * True when a process of a node shows a life for the first time, because a node whose messages reach it
 * still shows it. Other nodes may show it until "2 × ttl + 8 s when its home died" (I4), and a node that starts
 * in between shows the same (I1).
 */
function isLearnt({ history, one, node, views }: Case, atMs: number): boolean {
  const startedMs = history.condition(node).since(atMs, ({ isUp }) => isUp) ?? 0
  const lifetime = views.at(atMs)?.lifetime
  for (const [ms, view] of views.entries()) {
    if (view?.lifetime === lifetime && ms >= startedMs && ms < atMs) return false
  }
  return history.nodes.some(
    (other) =>
      other !== node &&
      isRunning(history.condition(other).at(atMs)) &&
      one.views.get(other)?.at(atMs)?.lifetime === lifetime &&
      canArrive(history, [other, node], atMs),
  )
}

/**
 * True when another node loaded a life from disk that no peer had given it, less than a ttl ago. That node
 * shows it for "its ttl for what a node loaded from disk while alone" (I4), and nodes that sync with
 * it show the same (I1).
 */
function isLoadedElsewhere({ one, ttlMs }: Case, signMs: number, atMs: number): boolean {
  return one.loads.some((ms) => ms > signMs && ms <= atMs && atMs - ms < ttlMs + DIRECT_EXTRA_MS)
}

/**
 * Until when the protection of any node held an instance. Only the home knows it. The other nodes
 * show the instance because the home does not evict it, and for some time after the home is lost.
 */
function heldUntilMs({ one, ttlMs }: Case, fromMs: number, toMs: number): number {
  let untilMs = 0
  for (const views of one.views.values()) {
    let isHeld = false
    for (const [atMs, view] of views.entries()) {
      if (atMs > toMs) break
      if (isHeld && atMs > fromMs) untilMs = Math.max(untilMs, atMs)
      isHeld = view?.held === true
    }
    if (isHeld) untilMs = toMs
  }
  return untilMs > 0 ? untilMs + ttlMs + FAULT_EXTRA_MS : 0
}

/** An isolated node hides nothing, and needs some time afterwards. */
function isIsolatedLately({ history, node }: Case, atMs: number): boolean {
  const condition = history.condition(node)
  return !condition.always(Math.max(0, atMs - RELEASE_MS), atMs, (each) => !each.isIsolated)
}

/** The last renewal that counts, and the time at which the instance must be gone. Requests from before the crash of the client may still arrive. */
function dueOf(
  where: Case,
  { fromMs, toMs }: Shown,
  stalls: Stalls,
): readonly [signMs: number, dueMs: number] {
  let signMs = lastSignMs(where.one, fromMs)
  for (;;) {
    const dueMs = signMs + boundMs(where, signMs, toMs) + stalls.due(where, signMs, toMs)
    const laterMs = lastSignMs(where.one, Math.min(dueMs, toMs))
    if (laterMs <= signMs) return [signMs, dueMs]
    signMs = laterMs
  }
}

/** After a stall, a node considers renewals younger than they are, by the length of the stall. */
function longestStallMs(where: Case, fromMs: number, toMs: number): number {
  const each = where.history.nodes.map((node) => stalledMs({ ...where, node }, fromMs, toMs))
  return Math.max(...each)
}

/**
 * The longest stall of another node that may have kept the deadline or the hide time and forwarded it
 * later. After a long stall, a home has no deadlines. So its stall does not count for nodes that
 * already had the instance, since they count from its last beat, unless they have restarted.
 */
function keptMs({ history, one, node: self, views }: Case, fromMs: number, toMs: number): number {
  let longest = 0
  for (const node of history.nodes) {
    for (const stall of stallsOf(history, node)) {
      const lastedMs = Math.min(stall.toMs, toMs) - Math.max(stall.fromMs, fromMs)
      const wasHome = one.homes.get(node)?.at(stall.fromMs)?.startsWith(`${node}#`) === true
      const isFenced = stall.toMs - stall.fromMs >= FENCED_MS
      const hasRun = history.condition(self).always(stall.fromMs, toMs - 0.001, ({ isUp }) => isUp)
      const wasKnown = hasRun && views.at(stall.fromMs) !== undefined
      if (!(wasHome && isFenced && wasKnown)) longest = Math.max(longest, lastedMs)
    }
  }
  return longest
}

/** The total length of the stalls of a node, which move all its deadlines. */
function stalledMs({ history, node }: Case, fromMs: number, toMs: number): number {
  let sumMs = 0
  for (const stall of stallsOf(history, node)) {
    sumMs += Math.max(0, Math.min(stall.toMs, toMs) - Math.max(stall.fromMs, fromMs))
  }
  return sumMs
}

function* stallsOf(history: History, node: string): Iterable<DeadSpan> {
  let sinceMs: number | undefined
  for (const [atMs, { isUp, isStalled }] of history.condition(node).entries()) {
    if (sinceMs !== undefined) yield { fromMs: sinceMs, toMs: atMs }
    sinceMs = isUp && isStalled ? atMs : undefined
  }
  if (sinceMs !== undefined) yield { fromMs: sinceMs, toMs: history.endMs }
}

/** Further time for a client that used several nodes while a node was missing. */
function graceMs({ history, one, ttlMs }: Case, signMs: number, untilMs: number): number {
  const fromMs = Math.max(0, signMs - AFTERMATH_MS)
  const isMissing = history.nodes.some((node) => {
    const others = history.nodes.filter((other) => other !== node)
    const isUp = history.condition(node).always(fromMs, untilMs, isRunning)
    const isHeard = (other: string) =>
      history.path(node, other).always(fromMs, untilMs, (path) => path !== 'none')
    return !isUp || !others.every(isHeard)
  })
  const used = one.clientEvents.filter(({ kind, atMs }) => kind === 'accepted' && atMs <= signMs)
  const nodes = new Set(used.map((event) => ('node' in event ? event.node : '')))
  return isMissing && nodes.size > 1 ? (GRACE_TTLS - 1) * ttlMs : 0
}

function boundMs(where: Case, signMs: number, untilMs: number): number {
  return silenceMs(where, signMs, untilMs) + graceMs(where, signMs, untilMs)
}

function silenceMs(where: Case, signMs: number, untilMs: number): number {
  const { history, one, ttlMs } = where
  const worst = worstPath(history, Math.max(0, signMs - AFTERMATH_MS), untilMs)
  if (worst === 'direct') return ttlMs + DIRECT_EXTRA_MS
  if (worst === 'third') return ttlMs + THIRD_EXTRA_MS
  const loads = one.loads.filter((ms) => ms >= signMs && ms <= untilMs)
  // "plus its ttl for what a node loaded from disk while alone": counts from the load.
  const loadedMs = loads.length > 0 ? Math.max(...loads) + ttlMs + DIRECT_EXTRA_MS - signMs : 0
  return Math.max((2 + loads.length) * ttlMs + FAULT_EXTRA_MS, loadedMs)
}

/** The worst path between any two running nodes in an interval. `none` if a node started, ended or stalled. */
function worstPath(history: History, fromMs: number, toMs: number): Path {
  let worst: Path = 'direct'
  const running: string[] = []
  for (const node of history.nodes) {
    const condition = history.condition(node)
    const isUp = isRunning(condition.at(fromMs))
    if (!condition.always(fromMs, toMs, (each) => isRunning(each) === isUp)) return 'none'
    if (isUp && !condition.always(fromMs, toMs, isServing)) return 'none'
    if (isUp) running.push(node)
  }
  for (const [at, one] of running.entries()) {
    for (const other of running.slice(at + 1)) {
      const path = history.path(one, other)
      if (path.always(fromMs, toMs, (each) => each === 'direct')) continue
      if (!path.always(fromMs, toMs, (each) => each !== 'none')) return 'none'
      worst = 'third'
    }
  }
  return worst
}
