/**
 * Steps that start nodes with their folders and another id, other addresses or another secret.
 *
 * @module
 */

import type { Random } from '@rollcall/runtime'
import { oneOf, shuffled } from '../../dice.ts'
import { freeAddress, type OperatedNode } from '../operated-node.ts'
import { end, endAll, linger, roll, startAll, type Scene } from '../scene.ts'

export async function rename(scene: Scene): Promise<void> {
  const { cluster, random } = scene
  const node = oneOf(cluster.nodes, random)
  await end(scene, node)
  node.set({ id: `${node.line.id}x` })
  await linger(scene)
  cluster.start(node)
}

export async function moveOne(scene: Scene): Promise<void> {
  const { cluster, random } = scene
  const node = oneOf(cluster.nodes, random)
  await end(scene, node)
  await move(node)
  cluster.publish()
  cluster.start(node)
}

export async function moveAll(scene: Scene): Promise<void> {
  const { cluster } = scene
  await endAll(scene, cluster.nodes)
  for (const node of cluster.nodes) await move(node)
  cluster.publish()
  await startAll(scene, cluster.nodes)
}

/** Each member gets the addresses of another. */
export async function swapAddresses(scene: Scene): Promise<void> {
  const { cluster, random } = scene
  await endAll(scene, cluster.nodes)
  const nodes = shuffled(cluster.voters, random)
  const addresses = nodes.map(({ line: { http, raft } }) => ({ http, raft }))
  for (const [at, node] of nodes.entries()) node.set(addresses.at(at - 1) ?? {})
  cluster.publish()
  await startAll(scene, cluster.nodes)
}

/** All nodes get a secret at once, or lose it. */
export async function switchSecret(scene: Scene): Promise<void> {
  const { cluster, random, note } = scene
  const secrets = cluster.withoutMember.line.secrets.length > 0 ? [] : [newSecret(random)]
  await endAll(scene, cluster.nodes)
  note(secrets.length > 0 ? 'all nodes get a secret' : 'all nodes lose their secret')
  for (const node of cluster.nodes) node.set({ secrets })
  await startAll(scene, cluster.nodes)
}

export async function rotateSecret(scene: Scene): Promise<void> {
  const { cluster, random } = scene
  if (cluster.withoutMember.line.secrets.length === 0) {
    await switchSecret(scene)
    await cluster.untilWhole()
  }
  const secret = newSecret(random)
  for (const secrets of [[secret, ...cluster.withoutMember.line.secrets], [secret]]) {
    await roll(scene, (node) => {
      node.set({ secrets })
    })
  }
}

export function newSecret(random: Random): string {
  return `secret-of-the-operator-${Math.floor(random() * 2 ** 32)}`
}

async function move(node: OperatedNode): Promise<void> {
  node.set({ http: await freeAddress(), raft: node.line.raft && (await freeAddress()) })
}
