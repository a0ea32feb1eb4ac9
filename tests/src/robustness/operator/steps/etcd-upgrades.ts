/**
 * Origins that found a cluster on an old etcd, and upgrade it to the newest etcd as the upgrade guide
 * describes: under load, one minor release at a time, and one node at a time.
 *
 * @module
 */

import { API_BASE, type Diagnosis } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { etcdProgram, type EtcdRelease } from '../../../../../scripts/programs/etcd.mjs'
import { callJson } from '../../../support/http.ts'
import { untilDiagnosed } from '../mistake.ts'
import { roll, type Scene } from '../scene.ts'
import { clusterAt } from '../whole.ts'
import { foundWithJoin } from './origins.ts'

/** The guide asks that all members run a release together for this time before the next upgrade. */
const TOGETHER_MS = 10_000
const NEEDS_REPAIR = /cannot be updated to 3\.6/
const never = new AbortController().signal

/** Members that have joined under etcd 3.4 need no repair. */
export async function upgradeEtcdDirectly(scene: Scene): Promise<void> {
  await foundOn(scene, '3.4')
  await rollTo(scene, '3.5')
  await untilNoRepairIsNeeded(scene)
  await rollTo(scene, '3.6')
  await rollTo(scene, '3.7')
}

/** Members that have joined under Debian's etcd 3.5.16 must first start twice with a later 3.5. */
export async function upgradeEtcdWithRepair(scene: Scene): Promise<void> {
  await foundOn(scene, '3.5')
  await untilDiagnosed(scene, scene.cluster.voters, NEEDS_REPAIR)
  await rollTo(scene, '3.5.37')
  await rollTo(scene, '3.5.37')
  await untilNoRepairIsNeeded(scene)
  await rollTo(scene, '3.6')
  await rollTo(scene, '3.7')
}

async function foundOn(scene: Scene, release: EtcdRelease): Promise<void> {
  const { cluster, clients } = scene
  const etcd = etcdProgram(release)
  for (const node of cluster.nodes) node.set({ etcd })
  await foundWithJoin(scene)
  await cluster.untilWhole()
  await clients.keepInstances()
  await runTogether(scene)
}

async function rollTo(scene: Scene, release: EtcdRelease): Promise<void> {
  const etcd = etcdProgram(release)
  await roll(scene, (node) => {
    node.set({ etcd })
  })
  await runTogether(scene)
}

/** Checks that each member runs the etcd of its command line, and that the clients make progress. */
async function runTogether({ cluster, clients, note }: Scene): Promise<void> {
  for (const node of cluster.voters) {
    const { id, etcd } = node.line
    await cluster.until(async () => {
      const version = (await clusterAt(node)).catalog?.etcdVersion
      return version === etcd.version ? undefined : `${id} reports etcd ${version}`
    })
    note(`${id} runs etcd ${etcd.version}`)
  }
  await Promise.all([clients.untilProgress(), systemClock.sleep(TOGETHER_MS, never)])
}

async function untilNoRepairIsNeeded({ cluster }: Scene): Promise<void> {
  for (const { url, line } of cluster.voters) {
    await cluster.until(async () => {
      const { risks } = await callJson<Diagnosis>(`${url}${API_BASE}/doctor`)
      const risk = risks.find(({ message }) => NEEDS_REPAIR.test(message))
      return risk && `doctor reports at ${line.id}: ${risk.message}`
    })
  }
}
