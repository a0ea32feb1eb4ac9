/**
 * Steps that start one node with the addresses or the data folder of another cluster, which is first
 * older and then younger than its own.
 *
 * @module
 */

import { oneOf } from '../../dice.ts'
import { commit, commitFirst, untilDiagnosed, untilRefused } from '../mistake.ts'
import type { OperatedNode } from '../operated-node.ts'
import { AGES, startOtherCluster, type OtherCluster } from '../other-cluster.ts'
import type { Scene } from '../scene.ts'

const ANOTHER_CLUSTER = /belongs to another cluster.*Correct --data or --(?:join|peers)/

/** The list is that of the other cluster, and then the right one with one address of that cluster. */
export function wrongJoin(scene: Scene): Promise<void> {
  return withWrongLists(scene, (own, { list, nodes }) => [
    ['--join', list],
    ['--join', `${own},${nodes[0]?.line.http}`],
  ])
}

/** `--peers` names the other cluster in place of the right list, and then in addition to it. */
export function wrongPeers(scene: Scene): Promise<void> {
  return withWrongLists(scene, (own, { list }) => [
    ['--peers', list],
    ['--join', own, '--peers', list],
  ])
}

/** The other cluster keeps running without the node whose folder is taken. */
export async function wrongFolder(scene: Scene): Promise<void> {
  const { cluster, random } = scene
  for (const age of AGES) {
    const node = oneOf(cluster.voters, random)
    await using other = await startOtherCluster(scene, age, idsLike(scene, node))
    const [owner] = other.nodes
    if (!owner) throw new Error('The other cluster has no nodes.')
    await owner.stop()
    const notice = (): Promise<void> => untilRefused(scene, node, ANOTHER_CLUSTER)
    await commit(scene, { node, wrong: { data: owner.line.data }, notice })
    owner.start()
    await other.assertWhole()
  }
}

export async function wrongFolderFirst(scene: Scene): Promise<void> {
  const { cluster, random } = scene
  for (const age of AGES) {
    const node = oneOf(cluster.voters, random)
    await using other = await startOtherCluster(scene, age, idsLike(scene, node))
    for (const stopped of other.nodes.toReversed()) await stopped.stop()
    const others = cluster.voters.filter((voter) => voter !== node)
    const notice = (): Promise<void> => untilDiagnosed(scene, others, /another cluster.*--data/)
    await commitFirst(scene, { node, wrong: { data: other.nodes[0]?.line.data ?? '' }, notice })
  }
}

async function withWrongLists(
  scene: Scene,
  listsOf: (own: string, other: OtherCluster) => readonly (readonly string[])[],
): Promise<void> {
  const { cluster, random } = scene
  for (const age of AGES) {
    const node = oneOf(cluster.voters, random)
    const ids = age === 'older' ? ['m0', 'm1'] : idsLike(scene, node).toReversed()
    await using other = await startOtherCluster(scene, age, ids)
    for (const others of listsOf(node.line.others[1] ?? '', other)) {
      const notice = (): Promise<void> => untilRefused(scene, node, ANOTHER_CLUSTER)
      await commit(scene, { node, wrong: { others }, notice })
      await other.assertWhole()
    }
  }
}

/** The clusters of one operator often use the same ids. That of `node` comes first. */
function idsLike({ cluster }: Scene, node: OperatedNode): readonly string[] {
  return [...new Set([node, ...cluster.voters])].map(({ line }) => line.id)
}
