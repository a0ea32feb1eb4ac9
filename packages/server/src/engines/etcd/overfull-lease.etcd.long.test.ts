import { expect, test } from 'vitest'
import { LEASE_KEYS_LIMIT, type Engine } from '../../catalog/engine.ts'
import { backupOf, contentLines, restoreFile } from '../../testing/catalog/backup-files.ts'
import { doAll, put } from '../../testing/engine-contract/storage.ts'
import { etcdOfFile, runEtcdEngine } from '../../testing/etcd/etcd-engines.ts'

const BATCH = 2_000
const etcd = etcdOfFile('overfull-lease')

async function fill(engine: Engine, lease: number): Promise<void> {
  for (let from = 0; from < LEASE_KEYS_LIMIT; from += BATCH) {
    const puts = Array.from({ length: BATCH }, (_, at) => put(`k/${from + at}`, '', lease))
    await doAll(engine, ...puts)
  }
}

test('a backup can be restored after two nodes together exceeded the limit of keys on a lease', async () => {
  const options = { url: etcd.url, prefix: etcd.newPrefix() }
  const first = await runEtcdEngine(options)
  const second = await runEtcdEngine({ ...options, node: 'n2' })
  const { id } = await first.leases.grant({ ttlMs: 3_600_000 })
  await doAll(second, put('k/of-second', '', id))
  await fill(first, id)
  const backup = await backupOf(first)

  await restoreFile(first, backup)

  expect(contentLines(await backupOf(first))).toEqual(contentLines(backup))
})
