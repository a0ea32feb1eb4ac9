import { expect, test } from 'vitest'
import { backupOf, inPieces } from '../../testing/catalog/backup-files.ts'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import type { Catalog } from '../catalog.ts'

const value = Buffer.from('v')
const WORKER = { weight: 1, capacity: 1, labels: {}, state: 'active' } as const
const MACHINE = { hostname: 'web', appType: 0, version: '1.8.8' }

/** Creates one thing of each kind. */
async function fill(catalog: Catalog, name: string): Promise<void> {
  const { kv, leases, sessions, elections, namespaces, resources, types, groups } = catalog
  await kv.put(name, value)
  const { id: lease } = await leases.grant({ ttlMs: 60_000 })
  await sessions.create({ ttlMs: undefined, atEnd: 'release', lockDelayMs: 0, note: '' })
  await elections.campaign({ name, candidate: 'c', lease, value })
  await namespaces.create('', { name, kind: 'inner' })
  await types.put(name, { primaryKey: 'name' })
  await resources.add({ type: 'deploy', ns: 'pool' }, { properties: { name } })
  await resources.add({ type: 'deploy', ns: name, template: true }, { properties: { name } })
  await groups.put(name, { source: { count: 1 }, debounceMs: 0, graceMs: 0 })
  await groups.members.join({ ...WORKER, group: name, member: 'm', lease })
  await catalog.sentinel.put({ app: name, id: '10.0.0.5:8719' }, MACHINE)
  const rules = catalog.sentinelRules.get('shop', 'flow')?.rules ?? []
  await catalog.sentinelRules.put({ app: 'shop', kind: 'flow' }, [
    ...rules,
    { resource: name, count: 1 },
  ])
}

test('a dry run counts what the backup lacks, for each kind', async () => {
  await using t = await setUpCatalog()
  await fill(t.catalog, 'before')
  await t.catalog.kv.put('gone', value)
  const file = await backupOf(t.engine)
  await fill(t.catalog, 'later')
  await t.catalog.kv.delete('gone')
  await t.catalog.kv.put('before', Buffer.from('changed'))
  const { deleted } = await t.catalog.backups.restore(inPieces(file, 50), { isDryRun: true })
  expect(deleted).toEqual({
    keys: 1,
    versions: 1,
    leases: 1,
    namespaces: 1,
    resources: 1,
    templates: 1,
    types: 1,
    sentinelRules: 1,
    sentinelMachines: 1,
    groups: 1,
    // No backup has these.
    sessions: 2,
    candidates: 2,
    workers: 2,
    checkpoints: 0,
    persistentInstances: 0,
  })
})
