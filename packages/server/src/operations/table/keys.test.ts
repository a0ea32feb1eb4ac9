import { expect, test } from 'vitest'
import { sizeOfKey, type Txn } from '../../catalog/index.ts'
import { rowsAbout, runCases, type Cases } from '../testing/row-cases.ts'
import { bytesOf, setUpNode, type TestNode } from '../testing/set-up.ts'

const [OLD, SAME_SIZE, LONGER] = [bytesOf('old'), bytesOf('new'), bytesOf('longer')]
const put = (key: string, value = OLD) => ({ put: { key, value } })
const txn = (parts: Partial<Txn>): [Txn] => [{ compares: [], then: [], otherwise: [], ...parts }]
const growing = (keyBytes: number, writes = 1) => ({ writes, keyBytes, memory: 'data' }) as const

const READ = { args: ['pay/a'], needs: 'read keys pay/a' } as const
const WRITE = { needs: 'write keys pay/a', isSigned: true, audit: [{ name: 'pay/a' }] } as const
const READ_BELOW = { needs: 'read keys any pay/', as: 'read keys pay/a' } as const
const OF_PREFIX = {
  args: ['pay/'],
  needs: 'write keys all pay/',
  audit: [{ name: 'pay/' }],
} as const
const NEW_BYTES = sizeOfKey('pay/n', OLD)

async function scene({ planes: { catalog } }: TestNode): Promise<Cases> {
  const { id: lease } = await catalog.leases.grant({ ttlMs: 60_000, owner: 'other' })
  await catalog.kvSyntax.set('shop/', true)
  const { revision } = await catalog.kv.put('pay/b', OLD)
  await catalog.txn(...txn({ then: [put('pay/a'), put('pay/c')] }))
  await catalog.kv.delete('pay/c')
  const ttl = { ttlMs: 60_000, note: '', atEnd: 'release', lockDelayMs: 0 } as const
  const { id: session } = await catalog.sessions.create(ttl, { principal: 'other' })
  await catalog.marked.apply([{ kind: 'acquire', key: 'lock', session, value: OLD, flags: '0' }])
  const ofOperator = { needs: 'write operator all', audit: [{ name: 'pay/' }] } as const
  return {
    ...transactions(lease),
    'catalog.kv.put': [
      { ...WRITE, args: ['pay/a', LONGER], cost: growing(3) },
      { ...WRITE, args: ['pay/a', SAME_SIZE], cost: { writes: 1 } },
      { ...WRITE, args: ['pay/a', OLD, { lease }], fails: 'lease_not_found', cost: { writes: 1 } },
    ],
    'catalog.kv.delete': { ...WRITE, args: ['pay/a'], cost: 'removal' },
    'catalog.kv.deletePrefix': {
      args: ['pay/'],
      needs: 'write keys all pay/',
      isSigned: true,
      audit: [{ name: 'pay/' }],
      cost: 'removal',
    },
    'catalog.kv.get': READ,
    'catalog.kv.peek': READ,
    'catalog.kv.list': [
      {
        ...READ_BELOW,
        args: [{ prefix: 'pay/', limit: 9 }],
        returns: { entries: [{ key: 'pay/a' }] },
      },
      {
        args: [{ prefix: '', limit: 9 }],
        as: ['read keys', 'none keys pay/a'],
        returns: { entries: [{ key: 'lock' }, { key: 'pay/b' }] },
      },
    ],
    'catalog.kv.subscribe': { ...READ_BELOW, args: ['pay/', () => {}] },
    'catalog.kv.changesSince': [
      {
        ...READ_BELOW,
        args: ['pay/', revision],
        returns: [{ puts: [{ key: 'pay/a' }], deletes: [] }],
      },
      {
        args: ['pay/', revision],
        as: 'read keys pay/c',
        returns: [{ revision: revision + 1 }, { puts: [], deletes: ['pay/c'] }],
      },
      { args: ['pay/', -1], as: 'read keys pay/c', returns: undefined },
    ],
    'catalog.keyTexts.get': READ,
    'catalog.keyTexts.compare': { ...READ, args: ['pay/a', '', true] },
    'catalog.keyTexts.subscribe': { ...READ, args: ['pay/a', () => {}] },
    'catalog.keyTexts.put': [
      { ...WRITE, args: ['pay/a', OLD], returns: 'unchanged', audit: [], cost: { writes: 1 } },
      { ...WRITE, args: ['pay/a', SAME_SIZE, { ifMd5: '0' }], audit: [], cost: { writes: 1 } },
      { ...WRITE, args: ['pay/a', LONGER], cost: growing(3) },
    ],
    'catalog.kvHistory.of': READ,
    'catalog.kvHistory.retention': { args: [], needs: 'read operator all' },
    'catalog.kvHistory.keep': { ...ofOperator, args: ['pay/', 3] },
    'catalog.kvHistory.forget': { ...ofOperator, args: ['pay/'] },
    'catalog.kvSyntax.set': { ...OF_PREFIX, cost: { writes: 1, memory: 'data' } },
    'catalog.kvSyntax.prefixes': [
      { args: [], needs: 'read keys any', as: 'read keys shop/a', returns: ['shop/'] },
      { args: [], as: 'read keys other/', returns: [] },
    ],
    'catalog.kvSyntax.strictPrefixes': [
      { args: [], needs: 'read keys any', as: 'read keys shop/a', returns: ['shop/'] },
      { args: [], as: 'read keys other/', returns: [] },
    ],
    'catalog.kvSyntax.delete': { ...OF_PREFIX, cost: 'removal' },
  }
}

function transactions(lease: number): Cases {
  const signed = { as: 'write keys', isSigned: true } as const
  const isMissing = { key: 'pay/a', exists: false }
  return {
    'catalog.txn': [
      { args: txn({}), needs: 'write keys any', as: 'write keys pay/', isSigned: true },
      { args: txn({ then: [{ get: { key: 'pay/a' } }] }), needs: READ.needs, isSigned: true },
      // Both branches need their rights, and only the one that has run is logged.
      {
        args: txn({
          compares: [
            { key: 'compared', exists: false },
            { prefix: 'empty/', empty: true },
          ],
          then: [put('pay/n'), { deletePrefix: { prefix: 'tmp/' } }, { get: { key: 'got' } }],
          otherwise: [{ delete: { key: 'gone' } }],
        }),
        needs: [
          'read keys compared',
          'read keys all empty/',
          'write keys pay/n',
          'write keys all tmp/',
          'read keys got',
          'write keys gone',
        ],
        isSigned: true,
        audit: [
          { name: 'pay/n', action: 'put' },
          { name: 'tmp/', action: 'deletePrefix' },
        ],
        cost: growing(NEW_BYTES),
      },
      // The costlier branch counts, whichever runs.
      {
        ...signed,
        args: txn({
          compares: [isMissing],
          then: [put('pay/m'), put('pay/n')],
          otherwise: [{ delete: { key: 'pay/a' } }],
        }),
        audit: [{ name: 'pay/a', action: 'delete' }],
        cost: growing(2 * NEW_BYTES, 2),
      },
      { ...signed, args: txn({ otherwise: [put('pay/n')] }), cost: growing(NEW_BYTES) },
      // A deletion makes room for a put of the same branch.
      {
        ...signed,
        args: txn({ then: [put('pay/n'), { delete: { key: 'pay/a' } }] }),
        audit: [
          { name: 'pay/n', action: 'put' },
          { name: 'pay/a', action: 'delete' },
        ],
        cost: { writes: 1 },
      },
      {
        ...signed,
        args: txn({ then: [{ put: { key: 'pay/a', value: OLD, lease } }] }),
        fails: 'lease_not_found',
        audit: [{ name: 'pay/a', action: 'put' }],
        cost: { writes: 1 },
      },
      {
        args: txn({ then: [put('pay/a')], otherwise: [put('db/a')] }),
        as: 'write keys pay/',
        lacks: 'write keys db/a',
        audit: [{ name: 'db/a', action: 'put', needs: 'keys:write' }],
      },
    ],
  }
}

test.for(rowsAbout('keys'))('%s needs, shows, costs and logs what its cases say', async (row) => {
  expect(await runCases(row, scene)).toBeGreaterThan(0)
})

test('a watcher hears only of the keys that it may read, and nothing of other revisions', async () => {
  await using t = await setUpNode()
  const { catalog } = t.planes
  const heard: unknown[] = []
  t.as('read keys pay/').catalog.kv.subscribe('', (changes) => heard.push(changes))
  await catalog.kv.put('db/a', OLD)
  await catalog.txn(...txn({ then: [put('db/b'), put('pay/a')] }))
  await catalog.txn(...txn({ then: [put('pay/b'), { delete: { key: 'pay/a' } }] }))
  expect(heard).toMatchObject([
    { puts: [{ key: 'pay/a' }], deletes: [] },
    { puts: [{ key: 'pay/b' }], deletes: ['pay/a'] },
  ])
})
