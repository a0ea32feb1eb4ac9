/**
 * Steps that use `rollcall members` on a cluster with a majority.
 *
 * @module
 */

import { oneOf } from '../../dice.ts'
import { end, linger, type Scene } from '../scene.ts'
import { clusterAt } from '../whole.ts'

/** Removes a node before or after its end, and lets it join again. */
export async function removeOne(scene: Scene): Promise<void> {
  const { cluster, clients, random } = scene
  const node = oneOf(cluster.voters, random)
  const asked = oneOf(
    cluster.nodes.filter((other) => other !== node),
    random,
  )
  if (random() < 0.5) await end(scene, node)
  await cluster.members(asked, ['remove', node.line.id])
  if (node.isStarted) await cluster.stop(node)
  await cluster.untilWhole()
  await clients.untilProgress()
  await node.delete('member')
  cluster.start(node)
}

export async function transfer({ cluster, random }: Scene): Promise<void> {
  const [asked, { line }] = [oneOf(cluster.nodes, random), oneOf(cluster.voters, random)]
  await cluster.members(asked, ['transfer', line.id])
  await cluster.until(async () => {
    const leader = (await clusterAt(asked)).catalog?.leader
    return leader === line.id ? undefined : `${leader} leads the catalog`
  })
}

/** A recovery is refused while all members run, or two of them. */
export async function recoverInVain(scene: Scene): Promise<void> {
  const { cluster, clients, random } = scene
  const asked = oneOf(cluster.voters, random)
  const away = oneOf(
    cluster.nodes.filter((other) => other !== asked),
    random,
  )
  await end(scene, away)
  // The two members may still elect a leader.
  if (random() < 0.5) await clients.untilProgress()
  await cluster.members(asked, ['recover', '--force'], 1)
  await linger(scene)
  cluster.start(away)
}
