/**
 * Finds the nodes that can know a request: the node that accepted it, all nodes that were connected
 * to one of them for long enough, and the later processes on their disks.
 *
 * @module
 */

import { isServing, type History } from './history.ts'

/** Time after which a message has certainly reached a peer. */
export const SHIPPED_MS = 1_000
/** Time after which a change is certainly in the journal. */
const JOURNALED_MS = 200

/** The interval in which a process of a node can know a request. */
export interface Knowing {
  readonly node: string
  readonly fromMs: number
  /** The end of the process, or infinity. */
  readonly toMs: number
}

export interface Accepted {
  readonly node: string
  readonly atMs: number
}

/** How a node can lose a request: with its disk, or by a kill before the request is in the journal. */
export type Loss = 'disk' | 'journal'

/**
 * Checks a history as if no node could lose a request. Returns undefined if `isWrong` finds nothing.
 * Otherwise returns the loss without which nothing would be wrong, if there is one.
 */
export function judgeRequest(
  history: History,
  request: Accepted,
  isWrong: (knowers: readonly Knowing[]) => boolean,
): { readonly lostBy?: Loss } | undefined {
  if (!isWrong(knowing(history, request, []))) return undefined
  if (!isWrong(knowing(history, request, ['disk']))) return { lostBy: 'disk' }
  return isWrong(knowing(history, request)) ? {} : { lostBy: 'journal' }
}

/** Returns the processes that can know a request, despite the losses. */
export function knowing(
  history: History,
  request: Accepted,
  losses: readonly Loss[] = ['disk', 'journal'],
): readonly Knowing[] {
  const lives = new Map<string, Knowing>()
  const tellers: Knowing[] = []
  const learn = (knows: Knowing, isOnDisk: boolean): void => {
    const life = `${knows.node} ${knows.toMs}`
    const known = lives.get(life)
    if (!known || known.fromMs > knows.fromMs) {
      lives.set(life, knows)
      tellers.push(knows)
    } else if (!isOnDisk) return
    const heir = heirOf(
      history,
      knows,
      isOnDisk ? losses.filter((loss) => loss === 'disk') : losses,
    )
    if (heir) learn(heir, true)
  }
  const hear = (node: string, fromMs: number): void => {
    learn({ node, fromMs, toMs: endOf(history, node, fromMs) }, false)
  }
  hear(request.node, request.atMs)
  for (let teller = tellers.pop(); teller; teller = tellers.pop()) {
    for (const other of history.nodes) {
      if (other === teller.node) continue
      for (const toldMs of toldTimes(history, teller, other)) hear(other, toldMs)
    }
  }
  return [...lives.values()]
}

/** The next process on the machine of a node, if it finds the request on the disk. It knows it once it is ready. */
function heirOf(
  history: History,
  { node, fromMs, toMs }: Knowing,
  losses: readonly Loss[],
): Knowing | undefined {
  const restartMs = [...history.condition(node).entries()].find(
    ([ms, { isUp }]) => ms > toMs && isUp,
  )?.[0]
  const kept = history.keptDisks.find(
    ({ from, atMs }) => from === node && atMs >= toMs && atMs <= (restartMs ?? atMs),
  )
  const isJournaled = kept?.isAfterStop === true || toMs - fromMs >= JOURNALED_MS
  if (losses.includes('disk') && !kept) return undefined
  if (losses.includes('journal') && !isJournaled) return undefined
  const [heir, startMs] = kept ? [kept.node, kept.atMs] : [node, restartMs]
  if (startMs === undefined) return undefined
  const endMs = endOf(history, heir, startMs)
  const ready = [...history.condition(heir).entries()].find(
    ([ms, { isReady }]) => ms >= startMs && isReady,
  )
  return { node: heir, fromMs: Math.min(ready?.[0] ?? endMs, endMs), toMs: endMs }
}

/** The end of the process that ran on a node at a time. */
function endOf(history: History, node: string, atMs: number): number {
  for (const [ms, { isUp }] of history.condition(node).entries()) {
    if (ms > atMs && !isUp) return ms
  }
  return Number.POSITIVE_INFINITY
}

/**
 * The times at which a way was open for long enough, while the sender was running. A starting node copies
 * the records of one peer after another, so the time counts from its readiness.
 */
function* toldTimes(history: History, teller: Knowing, other: string): Iterable<number> {
  const path = history.path(teller.node, other)
  const condition = history.condition(other)
  const endMs = Math.min(teller.toMs, history.endMs)
  const changes = [...path.times, ...condition.times].toSorted((left, right) => left - right)
  const times = [teller.fromMs, ...changes.filter((ms) => ms > teller.fromMs && ms < endMs)]
  let openMs: number | undefined
  for (const [at, ms] of times.entries()) {
    const isOpen = (path.at(ms) ?? 'none') !== 'none' && isServing(condition.at(ms))
    openMs = isOpen ? (openMs ?? ms) : undefined
    const nextMs = times[at + 1] ?? endMs
    if (openMs !== undefined && openMs + SHIPPED_MS > ms && openMs + SHIPPED_MS <= nextMs) {
      yield openMs + SHIPPED_MS
    }
  }
}
