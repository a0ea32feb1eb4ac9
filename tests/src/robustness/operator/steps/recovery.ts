/**
 * A forced recovery after the loss of two members, which is the only step that may lose
 * acknowledged writes of the catalog.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import { EventStream } from '../../../support/sse.ts'
import { oneOf } from '../../dice.ts'
import type { OperatedCluster } from '../operated-cluster.ts'
import type { OperatedNode } from '../operated-node.ts'
import { end, endAll, startAll, type Scene } from '../scene.ts'
import { clusterAt } from '../whole.ts'

const BEHIND_RATIO = 0.7
const EMPTIED_RATIO = 0.25
const WATCH = `${API_BASE}/watch?kv=whole`

export async function recover(scene: Scene): Promise<void> {
  const { cluster, clients, random, note } = scene
  const survivor = oneOf(cluster.voters, random)
  const lost = cluster.voters.filter((node) => node !== survivor)
  const served = (await clusterAt(survivor)).catalog?.viewRevision ?? 0
  if (random() < BEHIND_RATIO) {
    await end(scene, survivor)
    await clients.untilProgress()
  }
  // The round ends while the lost members can still confirm its final state.
  const round = await clients.endRound()
  await using watch = await EventStream.open(cluster.withoutMember.url + WATCH)
  const { id = '' } = await watch.next('a position', (event) => event.id !== undefined)
  await endAll(scene, lost)
  clients.catalog.begin()

  if (!survivor.isStarted) cluster.start(survivor)
  await cluster.untilReady(survivor)
  const reported = await revisionOf(cluster, survivor)
  note(`${survivor.line.id} has served revision ${served}, and reports ${reported}`)
  clients.catalog.expectRecovery(true)
  await cluster.members(survivor, ['recover', '--force'])
  const at = cluster.nodes.indexOf(survivor)
  clients.findings.push(await clients.catalog.recovered(round, at, Math.max(served, reported)))
  const ends = await Promise.all(lost.map(({ child }) => child.ended))
  await cluster.untilWhole(ends.filter(({ signal }) => signal === 'SIGKILL').length)
  await untilResync(cluster, watch)
  await clients.untilProgress()
  clients.catalog.expectRecovery(false)

  for (const node of lost) if (random() < EMPTIED_RATIO) await cluster.empty(node)
  await startAll(scene, lost)
  await cluster.untilWhole()
  for (const { url } of cluster.nodes) {
    await using resumed = await EventStream.open(url + WATCH, { 'last-event-id': id })
    await untilResync(cluster, resumed)
  }
}

/** The newest revision that a node without a majority says it has. */
async function revisionOf(cluster: OperatedCluster, node: OperatedNode): Promise<number> {
  let revision = 0
  await cluster.until(async () => {
    const { viewRevision = 0, member } = (await clusterAt(node)).catalog ?? {}
    if (member?.revision === undefined) return `${node.line.id} does not say how current it is`
    revision = Math.max(viewRevision, member.revision)
    return undefined
  })
  return revision
}

function untilResync(cluster: OperatedCluster, { events }: EventStream): Promise<void> {
  const isReset = (): boolean => events.some(({ event }) => event === 'resync')
  return cluster.until(() =>
    isReset() ? undefined : 'a watch from before the recovery got no resync',
  )
}
