import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { backupOf, inPieces } from '../../testing/catalog/backup-files.ts'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import type { Catalog } from '../catalog.ts'
import type { Restorable } from '../engine.ts'
import { TYPE_LOCK_MS, READ_WAIT_MS } from '../limits.ts'
import type { RestoreOptions } from './backups.ts'

const placeOf = (id: string) => ({ env: 'default', service: 'orders', zone: 'default', id })
const consul = (id: string, more: object = {}) =>
  `consul ${JSON.stringify({ id, node: '10.0.0.5', ...more })}`

function define({ definitions }: Catalog, id: string, foreign?: string) {
  const definition = { addresses: ['http://10.0.0.5:80'], ...(foreign && { foreign }) }
  return definitions.put(placeOf(id), definition, { countMax: 100, isForced: false })
}

const idsOf = ({ definitions }: Catalog) =>
  Array.from(definitions.all(), ({ place }) => place.id).sort()

async function setUp() {
  const t = await setUpCatalog()
  const settled = async <T>(work: Promise<T>): Promise<T> => {
    let isOver = false
    const over = () => void (isOver = true)
    work.then(over, over)
    const look = () => t.clock.advance(1).then(() => isOver || undefined)
    await until('the work is over', look, { everyMs: 1 })
    return work
  }
  const engineRestore = t.engine.restore.bind(t.engine)
  return {
    ...t,
    settled,
    restore: (file: Buffer, options?: RestoreOptions) =>
      settled(t.catalog.backups.restore(inPieces(file), options)),
    /** Runs `act` when the engine has read a page of this part. */
    during(part: 'pages' | 'last', act: () => Promise<unknown>) {
      const followed = (source: Pick<Restorable, 'pages'>) =>
        async function* () {
          for await (const page of source.pages()) {
            yield page
            await act()
          }
        }
      t.engine.restore = (source, signal) => {
        const { last } = source
        const changed =
          part === 'last' && last
            ? { last: { ...last, pages: followed(last) } }
            : { pages: followed(source) }
        return engineRestore({ ...source, ...changed }, signal)
      }
    },
  }
}

test('keeps the registrations of the agent API, and restores all other definitions', async () => {
  await using t = await setUp()
  const defineAll = async (age: string) => {
    await define(t.catalog, `${age}-agent`, consul(`${age}-agent`))
    await define(t.catalog, `${age}-catalog`, consul(`${age}-catalog`, { via: 'catalog' }))
    await define(t.catalog, `${age}-native`)
  }
  await defineAll('old')
  const file = await backupOf(t.engine)
  for (const id of idsOf(t.catalog)) await t.catalog.definitions.remove(placeOf(id))
  await defineAll('new')
  const selfRegistered = { kept: 1, restored: 0, skipped: 1 }

  const preview = await t.restore(file, { isDryRun: true })
  expect(preview).toMatchObject({ selfRegistered, deleted: { persistentInstances: 2 } })
  expect(await t.restore(file)).toMatchObject({ selfRegistered, replacedWrites: 0 })
  expect(idsOf(t.catalog)).toEqual(['new-agent', 'old-catalog', 'old-native'])

  await t.restore(file, { withSelfRegistered: true })
  expect(idsOf(t.catalog)).toEqual(['new-agent', 'old-agent', 'old-catalog', 'old-native'])
})

test('brings the registrations of the backup, with their edits, into a registry without any', async () => {
  await using old = await setUp()
  const { stored } = await define(old.catalog, 'a', consul('a', { via: 'proxy' }))
  await old.catalog.definitions.edit(stored, { weight: 3 })
  await using t = await setUp()
  await define(t.catalog, 'external', consul('external', { via: 'catalog' }))
  const { selfRegistered } = await t.restore(await backupOf(old.engine))
  expect(selfRegistered).toEqual({ kept: 0, restored: 1, skipped: 0 })
  expect(idsOf(t.catalog)).toEqual(['a'])
  expect(t.catalog.definitions.editsOf(placeOf('a'))).toEqual({ weight: 3 })
})

test('a present registration wins over an instance of the backup with its place or its id', async () => {
  await using t = await setUp()
  const { definitions } = t.catalog
  await definitions.edit((await define(t.catalog, 'taken')).stored, { weight: 3 })
  await define(t.catalog, 'a:before', consul('a'))
  const file = await backupOf(t.engine)
  for (const id of idsOf(t.catalog)) await definitions.remove(placeOf(id))
  await define(t.catalog, 'taken', consul('taken'))
  await define(t.catalog, 'a:moved', consul('a'))
  await t.restore(file, { withSelfRegistered: true })
  expect(idsOf(t.catalog)).toEqual(['a:moved', 'taken'])
  expect(definitions.get(placeOf('taken'))?.definition.foreign).toBe(consul('taken'))
  expect(definitions.editsOf(placeOf('taken'))).toEqual({})
})

test('restores a registration whose id only another principal uses on the same machine', async () => {
  await using t = await setUp()
  const { definitions } = t.catalog
  const registerAs = (principal: string, id: string) => {
    const definition = { addresses: [], foreign: consul('a'), registrant: `consul ${principal}` }
    return definitions.put(placeOf(id), definition, { countMax: 100, isForced: false })
  }
  await registerAs('shop', 'shop:before')
  await registerAs('billing', 'billing:before')
  const file = await backupOf(t.engine)
  for (const id of idsOf(t.catalog)) await definitions.remove(placeOf(id))
  await registerAs('shop', 'shop:now')

  await t.restore(file, { withSelfRegistered: true })

  expect(idsOf(t.catalog)).toEqual(['billing:before', 'shop:now'])
})

test('keeps what is written while the backup is written', async () => {
  await using t = await setUp()
  await using other = await t.another('n2')
  await define(t.catalog, 'retired', consul('retired'))
  t.during('pages', async () => {
    await define(other.catalog, 'new', consul('new'))
    await other.catalog.definitions.remove(placeOf('retired'))
  })
  await t.restore(await backupOf(t.engine))
  expect(idsOf(t.catalog)).toEqual(['new'])
})

test('delays the writes of all nodes during its last step, and loses none', async () => {
  await using t = await setUp()
  await using other = await t.another('n2')
  const { definitions } = other.catalog
  await define(other.catalog, 'retired', consul('retired'))
  const { stored } = await define(other.catalog, 'edited', consul('edited'))
  const writes: Promise<unknown>[] = []
  t.during('last', async () => {
    writes.push(
      define(other.catalog, 'new', consul('new')),
      definitions.remove(placeOf('retired')),
      definitions.edit(stored, { weight: 3 }),
    )
    await t.engine.revision()
  })
  await t.restore(await backupOf(t.engine))
  await t.settled(Promise.all(writes))
  await t.settled(t.catalog.readable({ consistency: 'linearizable' }))
  expect(idsOf(t.catalog)).toEqual(['edited', 'new'])
  expect(t.catalog.definitions.editsOf(placeOf('edited'))).toEqual({ weight: 3 })
})

test('a write gives up if the last step takes long, and the lock outlasts its ttl', async () => {
  await using t = await setUp()
  let release: (() => void) | undefined
  t.during('last', () => new Promise<void>((resolve) => (release = resolve)))
  const restoring = t.catalog.backups.restore(inPieces(await backupOf(t.engine)))
  const goOn = await until('the last step', () => release, { everyMs: 1 })
  const refusal = define(t.catalog, 'new', consul('new')).catch((error: unknown) => error)
  await t.clock.advance(2 * Math.max(TYPE_LOCK_MS, READ_WAIT_MS))
  expect(await refusal).toMatchObject({ code: 'unavailable' })
  goOn()
  expect(await t.settled(restoring)).toMatchObject({ generation: 2 })
})

test('a stalled restore changes nothing, and a failed one delays no write', async () => {
  await using t = await setUp()
  const file = await backupOf(t.engine)
  t.during('last', async () => {
    const { entries } = await t.engine.range({ prefix: 'y/', limit: 1 })
    await t.engine.leases.revoke(entries[0]?.lease ?? 0)
  })
  await expect(t.restore(file)).rejects.toMatchObject({ code: 'unavailable' })
  t.during('last', () => Promise.reject(new Error('the disk is full')))
  await expect(t.restore(file)).rejects.toThrow('the disk is full')
  await define(t.catalog, 'new', consul('new'))
  expect(t.catalog.backups.status().generation).toBe(1)
})
