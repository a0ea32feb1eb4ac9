import { join } from 'node:path'
import { expect, test } from 'vitest'
import { gaugeCluster, gaugeDisk } from './gauges.ts'
import type { ClusterView } from '../operations/cluster-view.ts'
import { createMetrics } from '../telemetry/index.ts'
import { threeMembers } from '../testing/routes/three-members.ts'

async function scrape(cluster: ClusterView) {
  const metrics = createMetrics({ ofProcess: false })
  gaugeCluster(metrics, cluster)
  return async () =>
    (await metrics.text()).split('\n').filter((line) => /^rollcall_(peer|m)/.test(line))
}

test('a scrape shows the size of the cluster and the state of each peer, but not of this node', async () => {
  const lines = await (await scrape(threeMembers()))()
  for (const line of [
    'rollcall_members 3',
    'rollcall_members_alive 2',
    'rollcall_minority 0',
    'rollcall_peer_outbox_records{peer="n2"} 12',
    'rollcall_peer_outbox_records{peer="n3"} 0',
    'rollcall_peer_lag_seconds{peer="n2"} 0.31',
    'rollcall_peer_silence_seconds{peer="n2"} 0.74',
  ]) {
    expect(lines).toContain(line)
  }
  expect(lines.filter((line) => line.includes('peer="n1"'))).toEqual([])
  // This peer never sent a heartbeat, which differs from a silence of 0 seconds.
  expect(lines.filter((line) => line.includes('silence') && line.includes('n3'))).toEqual([])
})

test('a peer that left the cluster has no series', async () => {
  const cluster = threeMembers()
  const read = await scrape(cluster)
  await read()
  cluster.removeMember('n2')
  expect((await read()).filter((line) => line.includes('peer="n2"'))).toEqual([])
})

test('a removed member has no series, and a minority is 1', async () => {
  const cluster = threeMembers()
  const removed = cluster.members().map((member) => ({ ...member, state: 'removed' as const }))
  const status = { ...cluster.status(), minority: true }
  const lines = await (await scrape({ ...cluster, members: () => removed, status: () => status }))()
  expect(lines).toContain('rollcall_minority 1')
  expect(lines.filter((line) => line.includes('peer="'))).toEqual([])
})

async function scrapeDisk(folder: string) {
  const metrics = createMetrics({ ofProcess: false })
  gaugeDisk(metrics, folder)
  const text = await metrics.text()
  const read = (name: string) =>
    Number(new RegExp(`^rollcall_disk_${name}_bytes (.+)$`, 'm').exec(text)?.[1])
  return { free: read('free'), size: read('size') }
}

test('a scrape shows the size of the disk and its free space', async () => {
  const { free, size } = await scrapeDisk(import.meta.dirname)
  expect(free).toBeGreaterThan(0)
  expect(size).toBeGreaterThan(free)
})

test('a folder that cannot be read has no free space, and does not fail the scrape', async () => {
  expect(await scrapeDisk(join(import.meta.dirname, 'missing'))).toEqual({ free: 0, size: 0 })
})
