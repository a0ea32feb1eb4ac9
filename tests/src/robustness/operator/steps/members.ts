/**
 * Steps that use `rollcall members` on a cluster with a majority.
 *
 * @module
 */

import { runCli } from '../../../support/run-cli.ts'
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

/**
 * Each member has an operator who removes it at the same moment, at its own node or at the node
 * without a member. The removed nodes then join again.
 */
export async function removeAll({ cluster, clients, random, note }: Scene): Promise<void> {
  const { voters } = cluster
  const results = await Promise.all(
    voters.map((node) => {
      const asked = oneOf([node, cluster.withoutMember], random)
      note(`members remove ${node.line.id} at ${asked.line.id}`)
      return runCli(['members', 'remove', node.line.id, '--server', asked.url, '--timeout', '60s'])
    }),
  )
  const removed = voters.filter((_, at) => results[at]?.code === 0)
  const refusals = results.map(({ stderr }) => stderr).join('')
  if (removed.length !== voters.length - 1 || !refusals.includes('the only voting member')) {
    throw new Error(`${removed.length} of ${voters.length} members were removed: ${refusals}`)
  }
  for (const node of removed) await cluster.stop(node)
  await cluster.untilWhole()
  await clients.untilProgress()
  for (const node of removed) {
    await node.delete('member')
    cluster.start(node)
  }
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
