import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { gathered, inPieces } from '../../testing/catalog/backup-files.ts'
import { setUpCatalog, type CatalogHarness } from '../../testing/catalog/catalog-harness.ts'

async function acquire({ catalog }: Pick<CatalogHarness, 'catalog'>, owner: string) {
  const { id: lease } = await catalog.leases.grant({ ttlMs: 60_000 })
  const place = { name: 'job', candidate: owner, lease }
  const { token } = await catalog.locks.enterIfFree({ ...place, value: new Uint8Array() })
  return { ...place, token }
}

/** Restores a backup into a catalog. */
async function restore({ catalog, clock }: CatalogHarness, file: Buffer): Promise<void> {
  let isOver = false
  const restored = catalog.backups.restore(inPieces(file)).finally(() => {
    isOver = true
  })
  const look = async () => {
    await clock.advance(1)
    return isOver || undefined
  }
  await until('the restore is over', look, { everyMs: 2 })
  await restored
}

async function backupOf({ catalog }: CatalogHarness): Promise<Buffer> {
  await using file = await catalog.backups.open()
  return gathered(file.chunks)
}

test('a restored catalog, also on another engine, has no holders and grants greater tokens', async () => {
  await using t = await setUpCatalog()
  const before = await acquire(t, 'a')
  expect(t.catalog.locks.position(before)).toBe(0)
  const file = await backupOf(t)
  const later = await acquire(t, 'b').catch((error: unknown) => error)
  expect(later).toMatchObject({ code: 'lock_held', details: { owner: 'a', token: before.token } })

  await restore(t, file)
  expect(() => t.catalog.locks.position(before)).toThrow(/does not hold lock "job"/)
  expect((await acquire(t, 'b')).token).toBeGreaterThan(before.token)

  await using other = await setUpCatalog({ seed: 2 })
  await restore(other, file)
  expect((await acquire(other, 'b')).token).toBeGreaterThan(before.token)
})

test('the holder keeps the lock when the node restarts', async () => {
  await using t = await setUpCatalog()
  const place = await acquire(t, 'a')
  await using restarted = await t.another()
  expect(restarted.catalog.locks.position(place)).toBe(0)
  expect(restarted.catalog.locks.queue('job')).toEqual(t.catalog.locks.queue('job'))
})

test('requests of several nodes at once have one winner', async () => {
  await using t = await setUpCatalog()
  await using other = await t.another('n2')
  const nodes = [t, other, t, other, t]
  const ends = await Promise.allSettled(nodes.map((node, at) => acquire(node, `o${at}`)))
  expect(ends.filter(({ status }) => status === 'fulfilled')).toHaveLength(1)
})
