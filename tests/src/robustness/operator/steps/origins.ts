/**
 * The ways in which a cluster begins. Each starts the clients of the catalog as soon as the nodes
 * are meant to share one.
 *
 * @module
 */

import { API_BASE, type KvList } from '@rollcall/protocol'
import { base64, textOf } from '../../../support/catalog-client.ts'
import { callJson } from '../../../support/http.ts'
import { COMMAND } from '../../../support/run-cli.ts'
import { oneOf } from '../../dice.ts'
import { judgeKept } from '../../validation/content.ts'
import type { OperatedNode } from '../operated-node.ts'
import { commandOf, type Release } from '../../../../../scripts/programs/releases.ts'
import { linger, roll, startAll, type Scene } from '../scene.ts'

const KEYS = Array.from({ length: 50 }, (_, at) => `own/${at}`)

export async function foundWithJoin(scene: Scene): Promise<void> {
  scene.clients.catalog.begin()
  await startAll(scene, scene.cluster.nodes)
}

export async function foundWithPeers(scene: Scene): Promise<void> {
  scene.cluster.publish('--peers')
  await foundWithJoin(scene)
}

/** Nodes of a release with members, started as its manual shows, are upgraded one by one. */
export async function upgradeMembers(scene: Scene, release: Release): Promise<void> {
  const { cluster, clients, note } = scene
  const command = await commandOf(release, note)
  const [first] = cluster.nodes
  for (const node of cluster.nodes) {
    node.set({ command, others: node === first ? [] : ['--join', first.line.http] })
    cluster.start(node)
    await cluster.untilReady(node)
  }
  await cluster.untilWhole()
  cluster.publish()
  await clients.keepInstances()
  clients.catalog.begin()
  await clients.untilProgress()
  await roll(scene, upgrade)
}

/**
 * Nodes of 0.1.0 with separate catalogs are upgraded one by one, and one returns to that release
 * for a while. Then they share the catalog of one node.
 */
export async function upgradePeers(scene: Scene): Promise<void> {
  const { cluster, clients, random, note } = scene
  const command = await commandOf('0.1.0', note)
  const rafts = new Map(cluster.voters.map((node) => [node, node.line.raft]))
  cluster.publish('--peers')
  for (const node of cluster.voters) node.set({ command, raft: undefined })
  await startAll(scene, cluster.voters)
  await cluster.untilWhole()
  await clients.keepInstances()
  for (const node of cluster.voters) await putKeys(node)
  await roll(scene, upgrade)
  const founder = oneOf(cluster.voters, random)
  for (const release of [command, COMMAND]) {
    await cluster.stop(founder)
    founder.set({ command: release })
    cluster.start(founder)
    await cluster.untilWhole()
    await linger(scene)
  }
  for (const node of cluster.voters) await expectKeys(node, node)

  for (const node of new Set([founder, ...cluster.voters])) {
    await cluster.stop(node)
    node.set({ raft: rafts.get(node) })
    if (node !== founder) {
      await node.delete('catalog')
      cluster.publish('--join')
    }
    cluster.start(node)
    await cluster.untilReady(node)
  }
  clients.catalog.begin()
  cluster.start(cluster.withoutMember)
  await cluster.untilWhole()
  for (const node of cluster.nodes) await expectKeys(node, founder)
}

function upgrade(node: OperatedNode): void {
  node.set({ command: COMMAND })
}

async function putKeys({ url, line }: OperatedNode): Promise<void> {
  const then = KEYS.map((key) => ({ put: { key, valueBase64: base64(line.id) } }))
  await callJson(`${url}${API_BASE}/txn`, { method: 'POST', body: { then } })
}

async function expectKeys({ url, line }: OperatedNode, writer: OperatedNode): Promise<void> {
  const { entries } = await callJson<KvList>(`${url}${API_BASE}/kv?prefix=own/`)
  const found = new Map(entries.map(({ key, valueBase64 }) => [key, textOf(valueBase64)]))
  const [problem] = judgeKept(found, new Map(KEYS.map((key) => [key, writer.line.id])))
  if (problem !== undefined) throw new Error(`At ${line.id}, ${problem}.`)
}
