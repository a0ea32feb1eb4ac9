/**
 * Scripted histories for the tests of the checkers: by default, two connected nodes and a healthy
 * instance.
 *
 * @module
 */

import { violationsOf } from '../checks/checks.ts'
import { History, type ClientEvent, type Condition, type KeyHistory, type View } from './history.ts'

export const BOUNDS = { heartbeatMs: 3_000, ttlMs: 9_000 }
export const UP: Condition = { isUp: true, isStalled: false, isReady: true, isIsolated: false }
export const SHOWN: View = {
  lifetime: 1,
  contentVersion: 1,
  version: 'v1',
  status: 'up',
  held: false,
}

/** Creates connected nodes, and one instance that registers at A at 1 s. */
export function setUp(nodes: readonly string[] = ['A', 'B']) {
  const history = new History()
  for (const node of nodes) {
    history.addNode(node)
    history.condition(node).set(0, UP)
    for (const other of nodes) if (other < node) history.path(other, node).set(0, 'direct')
    for (const other of nodes) if (other !== node) history.lag(node, other).set(0, 0)
  }
  const key = history.addKey('web k', true)
  history.endMs = 60_000
  say(key, { atMs: 900, process: 1, kind: 'started' })
  for (const views of key.views.values()) views.set(0, undefined)
  return { history, key }
}

export function say(key: KeyHistory, ...events: ClientEvent[]): void {
  key.clientEvents.push(...events)
}

/** Adds a renewal that is accepted and answered at once. */
export function renew(
  key: KeyHistory,
  node: string,
  { fromMs, toMs }: { fromMs: number; toMs: number },
): void {
  for (let atMs = fromMs; atMs <= toMs; atMs += 3_000) {
    const fact = { atMs, process: 1, node, op: atMs === fromMs ? 'register' : 'renew' } as const
    say(
      key,
      { ...fact, kind: 'accepted', lifetime: 1, contentVersion: 1, version: 'v1' },
      { ...fact, kind: 'answered' },
    )
  }
}

export function show(
  key: KeyHistory,
  node: string,
  ...changes: (readonly [number, View | undefined])[]
) {
  for (const [atMs, view] of changes) key.views.get(node)?.set(atMs, view)
}

export function found(history: History, options = {}): string[] {
  return violationsOf(history, { ...BOUNDS, ...options }).map(
    ({ invariant, node }) => `${invariant} at ${node}`,
  )
}

export function crash(key: KeyHistory, atMs: number): void {
  say(key, { atMs, process: 1, kind: 'crashed' })
}
