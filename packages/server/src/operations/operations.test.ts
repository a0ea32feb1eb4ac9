import { expect, test } from 'vitest'
import { CALLERS } from '../security/index.ts'
import { setUpApp } from '../testing/index.ts'
import { REMOVAL } from './costs.ts'
import { TABLE } from './table.ts'

const REF = { env: 'default', service: 'web', id: 'a' }
const VALUE = new Uint8Array()

/** Returns the rows of the table as `[path, rule]`. */
function rowsOf(rules: object, path: readonly string[] = []): [readonly string[], unknown][] {
  return Object.entries(rules).flatMap(([name, rule]: [string, object | string]) =>
    typeof rule === 'string' || 'area' in rule
      ? [[[...path, name], rule] as [string[], unknown]]
      : rowsOf(rule, [...path, name]),
  )
}

test('a caller has the operations of the table, and no other method of a plane', async () => {
  await using t = await setUpApp()
  const { instances, catalog } = t.operationsOf(CALLERS.root)
  await catalog.kv.put('a', VALUE)
  expect(t.catalog.catalog.kv.get('a')).toBeDefined()
  expect(instances.place).toBe(t.plane.place)
  expect(['run' in catalog, 'tick' in instances, 'stop' in catalog.backups]).not.toContain(true)
})

test('a caller without rights is refused, with the area and the names that it touches', async () => {
  await using t = await setUpApp()
  t.register({ id: 'a' })
  const { instances, catalog } = t.operationsOf(CALLERS.anonymous)
  const refusalOf = (call: () => unknown) =>
    Promise.resolve()
      .then(call)
      .catch((error: unknown) => error)
  expect(await refusalOf(() => instances.cancel(REF))).toMatchObject({
    code: 'unauthenticated',
    details: {
      principal: 'anonymous',
      area: 'services',
      may: 'write',
      name: 'web',
      env: 'default',
    },
  })
  expect(t.ids()).toEqual(['a'])
  const txn = {
    compares: [{ prefix: 'p/', empty: true } as const],
    then: [{ put: { key: 'a', value: VALUE } }, { deletePrefix: { prefix: 'q/' } }],
    otherwise: [{ get: { key: 'b' } }, { delete: { key: 'c' } }],
  }
  expect(await refusalOf(() => catalog.txn(txn))).toMatchObject({
    details: { area: 'keys', may: 'read', name: 'p/', below: 'all' },
  })
  expect(catalog.status()).toMatchObject({ state: 'ok', keys: 0 })
})

test('only facts about the node are open to everybody', () => {
  const open = rowsOf(TABLE).flatMap(([path, rule]) =>
    typeof rule === 'string' ? path.at(-1) : [],
  )
  expect([...new Set(open)].join(' ')).toBe(
    'place revision leadingMs gap gapToPeers token deliveredToken readNow readable isShared onRestart confirm rootName offered note node planOf countsOf health hasOthers identity own absence isSecretRequired',
  )
})

test('no row that ends something costs a write', () => {
  const endings = rowsOf(TABLE).filter(([path]) =>
    /^(?:cancel|delete|destroy|leave|remove|revoke)/.test(path.at(-1) ?? ''),
  )
  const costly = endings.filter(([, rule]) => {
    const { cost = () => REMOVAL } = rule as { cost?: () => unknown }
    return cost() !== REMOVAL
  })
  expect([endings.length > 15, costly]).toEqual([true, []])
})
