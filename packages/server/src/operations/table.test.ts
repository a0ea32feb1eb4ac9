import { expect, test } from 'vitest'
import { ACCEPTING_MEMBERS } from '../testing/routes/accepting-members.ts'
import { backupOf, inPieces } from '../testing/catalog/backup-files.ts'
import { areaOfOperation } from './table.ts'
import { allRows, rowsAbout, runCases, type Cases } from './testing/row-cases.ts'
import { bytesOf, setUpNode, type Right, type TestNode } from './testing/set-up.ts'

const READ = { args: [], needs: 'read operator all' } as const
const WRITE = { needs: 'write operator all' } as const
const changing = (name: string) => ({ needs: `write operator ${name}`, audit: [{ name }] }) as const

async function scene(t: TestNode): Promise<Cases> {
  const { kv, leases, sessions } = t.planes.catalog
  await kv.put('a', bytesOf('v'))
  await leases.grant({ ttlMs: 60_000 })
  await sessions.create({ ttlMs: 60_000, note: '', atEnd: 'release', lockDelayMs: 0 })
  const file = await backupOf(t.catalog.engine)
  const hidden = { state: 'ok', keys: 0, leases: 0, sessions: 0, sizeBytes: 0 }
  return {
    'catalog.status': [
      { args: [], as: 'read operator', returns: t.planes.catalog.status() },
      { args: [], as: 'read keys', returns: { ...hidden, keys: 1 } },
      { args: [], as: ['read keys', 'none keys b'], returns: hidden },
      { args: [], as: ['read operator', 'none operator b'], returns: hidden },
      { args: [], returns: hidden },
    ],
    'catalog.subscribe': { args: [() => {}] },
    'catalog.backups.restore': [
      { ...WRITE, args: [inPieces(file), { isDryRun: true }] },
      { ...WRITE, args: [inPieces(file)], audit: [{}] },
    ],
    'catalog.backups.open': { ...READ, audit: [{}] },
    'catalog.backups.status': READ,
    'cluster.removeMember': { ...changing('n3'), args: ['n3'] },
    'cluster.removeZone': { ...changing('west'), args: ['west'] },
    'cluster.status': READ,
    'cluster.members': READ,
    'cluster.zones': READ,
    'catalogMembers.copyOf': { ...READ, args: ['n4'] },
    'catalogMembers.add': { ...changing('n4'), args: [{ id: 'n4', raft: '10.0.0.4:7071' }] },
    'catalogMembers.promote': { ...changing('n4'), args: ['n4'] },
    'catalogMembers.remove': { ...changing('n4'), args: ['n4'] },
    'catalogMembers.transfer': [
      { ...WRITE, args: [undefined], audit: [{ to: 'n2' }] },
      { args: ['n3'], lacks: WRITE.needs, audit: [{ to: 'n3', needs: 'operator:write' }] },
    ],
    'catalogMembers.recover': { ...WRITE, args: [], audit: [{ name: '' }] },
    'audit.recent': { ...READ, args: [{}] },
    'clusterAudit.read': { ...READ, args: [{}] },
    'changes.list': [
      { args: [{ limit: 9 }], lacks: 'read services any', as: 'read operator' },
      {
        args: [{ limit: 9 }],
        as: 'read keys a',
        cost: { writes: 0, isUnrated: true, searches: 1 },
      },
    ],
    'principals.list': { ...READ, args: [{ limit: 9 }] },
    'limits.useOf': { ...READ, args: ['team'] },
    'limits.sharesOf': { ...READ, args: ['team'] },
    diagnose: READ,
    diagnoseCluster: READ,
    'metrics.text': { args: [], needs: 'read metrics all' },
  }
}

test.for(rowsAbout('others'))('%s needs, shows, costs and logs what its cases say', async (row) => {
  expect(await runCases(row, scene, { catalogMembers: ACCEPTING_MEMBERS })).toBeGreaterThan(0)
})

test('only facts about the node are open to everybody', () => {
  const open = allRows().flatMap(([path, row]) => (typeof row === 'string' ? path : []))
  const below = (part: string, names: string) => names.split(' ').map((name) => `${part}.${name}`)
  expect(open).toEqual([
    ...below(
      'instances',
      'place revision listRevision leadingMs gap gapToPeers token siteNames deliveredToken',
    ),
    ...below('catalog', 'readNow readable isShared kv.onRestart'),
    ...below('catalog.keyTexts', 'confirm onConfirmed'),
    ...below('catalog.namespaces', 'rootName onRestart'),
    'locations.offered',
    'locations.unofferedOn',
    'locations.offersVersion',
    'shortfalls.note',
    ...below('coordinator', 'node planOf countsOf'),
    'health',
    'cluster.hasOthers',
    ...below('catalogMembers', 'identity own absence isSecretRequired'),
  ])
})

test.for<readonly [Right, readonly string[]]>([
  ['read keys other', ['keys', 'leases']],
  ['read coordination other', ['elections', 'groups', 'leases']],
  ['read namespaces other', ['namespaces']],
  ['read operator', ['leases']],
  ['write services', []],
])('a caller with the right "%s" hears of changes in %j', async ([right, parts]) => {
  await using t = await setUpNode()
  const { catalog } = t.planes
  const heard = new Set<string>()
  t.as(right).catalog.subscribe((part) => heard.add(part))

  await catalog.kv.put('a', bytesOf('v'))
  const { id: lease } = await catalog.leases.grant({ ttlMs: 60_000 })
  await catalog.leaders.enter({ name: 'a', candidate: 'c', lease, value: bytesOf('v') })
  await catalog.groups.put('a', { source: { count: 1 }, debounceMs: 0, graceMs: 1_000 })
  await catalog.namespaces.create('', { name: 'a', kind: 'leaf' })

  expect([...heard].sort()).toEqual(parts)
})

test('the area of an operation is that of its row, and unknown without one', () => {
  const operations = ['catalog.kv.put', 'diagnose', 'catalog.kv', 'access.file.reload']
  expect(operations.map(areaOfOperation)).toEqual(['keys', 'operator', undefined, undefined])
})
