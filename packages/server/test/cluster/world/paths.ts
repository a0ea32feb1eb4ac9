/**
 * Derives the paths between nodes from the simulated links and processes.
 *
 * @module
 */

import type { Links } from '../../../src/testing/simulation/links.ts'
import { isRunning, isServing, type History, type Path } from './history.ts'
import type { Timeline } from './timeline.ts'

/** Records the current paths between all nodes. */
export function notePaths(history: History, links: Links, nowMs: number): void {
  const { nodes } = history
  const runs = new Map(nodes.map((node) => [node, isRunning(history.condition(node).last)]))
  const isDirect = (one: string, other: string) =>
    runs.get(one) === true && runs.get(other) === true && links.isOpen(one, other)
  const pathOf = (one: string, other: string): Path => {
    if (isDirect(one, other)) return 'direct'
    // A booting node relays nothing.
    const isJoined = nodes.some((third) => {
      const isBetween = third !== one && third !== other && isDirect(one, third)
      return isBetween && isDirect(third, other) && isServing(history.condition(third).last)
    })
    return isJoined && runs.get(one) === true && runs.get(other) === true ? 'third' : 'none'
  }
  for (const [at, one] of nodes.entries()) {
    for (const other of nodes.slice(at + 1)) {
      history.path(one, other).set(nowMs, pathOf(one, other))
      history.lag(one, other).set(nowMs, links.lagMs(one, other))
      history.lag(other, one).set(nowMs, links.lagMs(other, one))
    }
  }
}

/** The longest delay of a message on a link that is not slow. */
const DELAY_MAX_MS = 600

/** True when a message of one node can arrive at another at a time, directly or through a third node. */
export function canArrive(
  history: History,
  [from, to]: readonly [string, string],
  atMs: number,
): boolean {
  const delivers = (one: string, other: string): boolean => {
    const entries = [...history.lag(one, other).entries()]
    return entries.some(([fromMs, lagMs], at) => {
      const toMs = entries[at + 1]?.[0] ?? Number.POSITIVE_INFINITY
      return fromMs + lagMs <= atMs && atMs <= toMs + lagMs + DELAY_MAX_MS
    })
  }
  const relays = (third: string): boolean =>
    isRunning(history.condition(third).at(atMs)) && delivers(from, third) && delivers(third, to)
  return delivers(from, to) || history.nodes.some(relays)
}

/** The longest time within a span in which two nodes were connected. */
export function longestMs(
  path: Timeline<Path>,
  { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number },
): number {
  let longest = 0
  let sinceMs = (path.at(fromMs) ?? 'none') === 'none' ? undefined : fromMs
  for (const ms of [...path.times.filter((each) => each > fromMs && each < toMs), toMs]) {
    if (sinceMs !== undefined) longest = Math.max(longest, ms - sinceMs)
    sinceMs = path.at(ms) === 'none' ? undefined : (sinceMs ?? ms)
  }
  return longest
}
