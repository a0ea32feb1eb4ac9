/**
 * What a step works with, and the actions that most steps share.
 *
 * @module
 */

import { systemClock, type Random } from '@rollcall/runtime'
import { shuffled } from '../dice.ts'
import type { Clients } from './clients.ts'
import type { OperatedCluster } from './operated-cluster.ts'
import type { OperatedNode } from './operated-node.ts'

const AT_ONCE_RATIO = 0.4
const GAP_MAX_MS = 2_000
/** The share of gaps after which a node has given up waiting for the others. */
const LONG_RATIO = 0.15
const LONG_MS = 6_000
const never = new AbortController().signal

export interface Scene {
  readonly cluster: OperatedCluster
  readonly clients: Clients
  readonly random: Random
  readonly note: (line: string) => void
}

/** Ends when the operator has done all that the manual asks for. The cluster must then become whole by itself. */
export type Step = (scene: Scene) => Promise<void>

/** Lets the clients work for a random time. */
export async function linger({ random }: Scene): Promise<void> {
  await systemClock.sleep(random() * GAP_MAX_MS + (random() < LONG_RATIO ? LONG_MS : 0), never)
}

/** Stops or kills a node. */
export function end({ cluster, random }: Scene, node: OperatedNode): Promise<void> {
  return random() < 0.5 ? cluster.stop(node) : cluster.kill(node)
}

/** Stops or kills nodes, at once or in any order. */
export function endAll(scene: Scene, nodes: readonly OperatedNode[]): Promise<void> {
  return inAnyOrder(scene, nodes, (node) => end(scene, node))
}

/** Starts nodes, at once or in any order. */
export function startAll(scene: Scene, nodes: readonly OperatedNode[]): Promise<void> {
  return inAnyOrder(scene, nodes, async (node) => {
    scene.cluster.start(node)
  })
}

/** Restarts each running node with a changed line, and waits for a whole cluster after each. */
export async function roll(scene: Scene, change: (node: OperatedNode) => void): Promise<void> {
  const { cluster, random } = scene
  for (const node of shuffled(cluster.started, random)) {
    await cluster.stop(node)
    change(node)
    cluster.start(node)
    await cluster.untilWhole()
  }
}

async function inAnyOrder(
  scene: Scene,
  nodes: readonly OperatedNode[],
  act: (node: OperatedNode) => Promise<void>,
): Promise<void> {
  const order = shuffled(nodes, scene.random)
  if (scene.random() < AT_ONCE_RATIO) {
    await Promise.all(order.map(act))
    return
  }
  for (const [at, node] of order.entries()) {
    if (at > 0) await linger(scene)
    await act(node)
  }
}
