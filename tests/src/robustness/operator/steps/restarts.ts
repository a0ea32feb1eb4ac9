/**
 * Steps that end nodes and start them with the same line.
 *
 * @module
 */

import { once } from 'node:events'
import { createServer } from 'node:net'
import { sample } from '@rollcall/runtime'
import { metric } from '../../../support/metrics.ts'
import { oneOf } from '../../dice.ts'
import { end, endAll, linger, startAll, type Scene } from '../scene.ts'
import { unready } from '../whole.ts'

export async function restartSome(scene: Scene): Promise<void> {
  const { cluster, random } = scene
  const nodes = sample(cluster.nodes, oneOf([1, 2, 3], random), random)
  await endAll(scene, nodes)
  await linger(scene)
  await startAll(scene, nodes)
}

export async function restartAll(scene: Scene): Promise<void> {
  await endAll(scene, scene.cluster.nodes)
  await startAll(scene, scene.cluster.nodes)
}

/** One node accepts changes alone and ends. The others are ready before it returns with its disk. */
export async function returnLast(scene: Scene): Promise<void> {
  const { cluster, random } = scene
  const last = oneOf(cluster.nodes, random)
  const others = cluster.nodes.filter((node) => node !== last)
  await endAll(scene, others)
  await linger(scene)
  await end(scene, last)
  await startAll(scene, others)
  for (const node of others) await cluster.untilReady(node)
  cluster.start(last)
}

/** The remaining nodes must report the stopped members, also after their own restart. */
export async function stopMajority(scene: Scene): Promise<void> {
  const { cluster, random } = scene
  const stopped = sample(cluster.voters, 2, random)
  for (const node of stopped) await cluster.stop(node)
  const restarted = oneOf(cluster.started, random)
  await untilAlarmed(scene)
  await end(scene, restarted)
  cluster.start(restarted)
  await untilAlarmed(scene)
  await startAll(scene, stopped)
}

/** The node serves without its member, which starts when the port is free. */
export async function takeRaftPort(scene: Scene): Promise<void> {
  const { cluster, clients, random, note } = scene
  const node = oneOf(cluster.voters, random)
  await cluster.stop(node)
  const { hostname, port } = new URL(`http://${node.line.raft}`)
  const other = createServer((socket) => socket.destroy()).listen(Number(port), hostname)
  try {
    await once(other, 'listening')
    note(`another program listens on the raft port of ${node.line.id}`)
    cluster.start(node)
    await cluster.untilReady(node)
    await clients.untilProgress()
    await linger(scene)
  } finally {
    other.close()
  }
}

function untilAlarmed({ cluster }: Scene): Promise<void> {
  return cluster.until(async () => {
    for (const node of cluster.started) {
      const alive = await metric(node.url, 'rollcall_members_alive')
      const members = await metric(node.url, 'rollcall_members')
      if (alive !== cluster.started.length || members !== cluster.nodes.length) {
        return `${node.line.id} reports ${alive} of ${members} nodes alive`
      }
      const waiting = await unready(node)
      if (waiting !== undefined) return waiting
      if ((await unready(node, '?catalog=1')) === undefined) {
        return `${node.line.id} reports a catalog that accepts writes`
      }
    }
    return undefined
  })
}
