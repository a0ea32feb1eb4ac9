/**
 * Steps that start a node with an empty folder.
 *
 * @module
 */

import { existsSync, readFileSync } from 'node:fs'
import { API_BASE } from '@rollcall/protocol'
import { base64 } from '../../../support/catalog-client.ts'
import { call } from '../../../support/http.ts'
import { oneOf } from '../../dice.ts'
import { freeAddress, OperatedNode } from '../operated-node.ts'
import { end, endAll, linger, startAll, type Scene } from '../scene.ts'
import { clusterAt } from '../whole.ts'

const ACCEPTED = 'accepted-by-an-empty-catalog'

export async function emptyOne(scene: Scene): Promise<void> {
  const { cluster, random } = scene
  const node = oneOf(cluster.nodes, random)
  await end(scene, node)
  await cluster.empty(node)
  await linger(scene)
  cluster.start(node)
}

/** With the line of the manual, the emptied node waits for the others. */
export async function emptyFirst(scene: Scene): Promise<void> {
  const { cluster } = scene
  const node = await endAllAndEmptyOne(scene)
  cluster.start(node)
  await cluster.untilReady(node)
  await linger(scene)
  await startAll(
    scene,
    cluster.nodes.filter((other) => other !== node),
  )
}

/** Without a list of nodes, the emptied node founds a catalog. It keeps that as a backup when it rejoins. */
export async function emptyFounder(scene: Scene): Promise<void> {
  const { cluster } = scene
  const node = await endAllAndEmptyOne(scene)
  // Until it meets the others, it is another registry.
  cluster.hide(node)
  node.set({ others: [] })
  cluster.start(node)
  await cluster.until(async () => {
    const put = await call(`${node.url}${API_BASE}/kv/founder`, { method: 'PUT', body: ACCEPTED })
    return put.status === 200 ? undefined : `${node.line.id} founds no catalog: ${put.text}`
  })
  await startAll(
    scene,
    cluster.nodes.filter((other) => other !== node),
  )
  await cluster.untilWhole()
  cluster.publish()
  const value = base64(JSON.stringify(ACCEPTED))
  if (!filesIn(node.child.stderr).some((file) => readFileSync(file, 'utf8').includes(value))) {
    throw new Error(`The log of ${node.line.id} names no backup with the key that it has accepted.`)
  }
}

/** A new node has the id of a running one. Only the new one ends, and the members stay the same. */
export async function startTwin({ cluster, random, note }: Scene): Promise<void> {
  const original = oneOf(cluster.voters, random)
  const memberIds = async (): Promise<string | undefined> => {
    const { catalog } = await clusterAt(original)
    return catalog?.etcdMembers
      ?.map(({ memberId }) => memberId)
      .sort()
      .join()
  }
  const before = await memberIds()
  await using twin = await OperatedNode.lay({ ...original.line, raft: await freeAddress() })
  note(`start another node with the id ${twin.line.id}`)
  twin.start()
  await cluster.until(() => (twin.child.hasEnded ? undefined : 'the new node still runs'))
  const { code } = await twin.child.ended
  if (code !== 1) throw new Error(`The new node ended with ${code}:\n${twin.log.join('\n')}`)
  await cluster.untilWhole()
  const after = await memberIds()
  if (after !== before) throw new Error(`The members have changed from ${before} to ${after}.`)
}

async function endAllAndEmptyOne(scene: Scene): Promise<OperatedNode> {
  const { cluster, random } = scene
  await endAll(scene, cluster.nodes)
  const node = oneOf(cluster.voters, random)
  await cluster.empty(node)
  return node
}

/** The backups that a log names. */
function filesIn(log: readonly string[]): readonly string[] {
  return (log.join('\n').match(/\/[^\s"\\]+\.backup/g) ?? []).filter((file) => existsSync(file))
}
