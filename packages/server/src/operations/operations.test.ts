import { expect, test } from 'vitest'
import { CALLERS, type Caller } from '../security/index.ts'
import { setUpPlanes } from '../testing/planes-harness.ts'
import { oncePerRights } from './operations.ts'
import { ADDRESS, bytesOf, callerWith, needOf, observe, setUpNode } from './testing/set-up.ts'

const REF = { env: 'default', service: 'web', id: 'a' }
const VALUE = bytesOf('v')

test('a caller has the operations of the table, and no other method of a plane', async () => {
  await using t = await setUpPlanes()
  const { instances, catalog, catalogMembers } = t.operationsOf({ ...CALLERS.root })
  await catalog.kv.put('a', VALUE)
  expect(catalog.kv.get('a')).toEqual(t.planes.catalog.kv.get('a'))
  expect(['run' in catalog, 'tick' in instances, 'stop' in catalog.backups]).not.toContain(true)
  expect(catalogMembers).toBeUndefined()
})

test('open properties and methods need no right, and are always current', async () => {
  await using t = await setUpNode()
  const { instances } = t.as()
  t.register()
  expect([instances.revision, instances.token(1)]).toEqual([t.plane.revision, t.plane.token(1)])
})

test('a node without an audit log and without limits checks rights too', async () => {
  await using t = await setUpPlanes()
  for (const service of ['web', 'db']) t.register({ service })
  const { instances } = t.operationsOf(callerWith('read services web'))
  expect(() => instances.renew(REF)).toThrow('may not write')
  expect([...instances.list({})]).toMatchObject([{ service: 'web' }])
})

test('a caller with all rights gets its audit lines, and the unfiltered answers', async () => {
  await using t = await setUpNode()
  const { catalog } = t.operationsOf({ ...CALLERS.root })
  await catalog.namespaces.create('', { name: 'pay', kind: 'leaf' })
  await catalog.resources.add({ type: 'note', ns: 'pay' }, { properties: { name: 'a' } })
  expect(t.lines).toMatchObject([{ principal: 'root', name: 'pay' }, { type: 'note' }])
  expect(t.charged()).toEqual({})
})

const ofSubject = (user?: string): Caller => ({
  ...callerWith('write services', 'write keys'),
  subject: { id: 'sub@idp', user, signature: 'team sub@idp' },
})

test.for([
  [
    'a principal',
    callerWith('write services', 'write keys'),
    { principal: 'team' },
    { principal: 'team' },
  ],
  [
    'the subject of a JWT',
    ofSubject(),
    { principal: 'team sub@idp' },
    { principal: 'team', bearer: { subject: 'sub@idp' } },
  ],
  [
    'the user of a JWT',
    ofSubject('ann'),
    { principal: 'team sub@idp' },
    { principal: 'team', bearer: { subject: 'sub@idp', user: 'ann' } },
  ],
] as const)(
  'the planes learn %s, whatever the request claims',
  async ([, caller, ofInstance, ofKey]) => {
    await using t = await setUpNode()
    t.register()
    const signed: unknown[] = []
    observe(t.plane, 'cancel', (_ref, _session, context) => signed.push(context))
    observe(t.planes.catalog.kv, 'delete', (_key, options) => signed.push(options))
    await t.planes.catalog.kv.put('a', VALUE)
    const { instances, catalog } = t.operationsOf(caller)

    instances.cancel(REF, undefined, { local: true, principal: 'root' })
    await catalog.kv.delete('a', { principal: 'root' })

    expect(signed.slice(-2)).toStrictEqual([
      { local: true, ...ofInstance, address: ADDRESS },
      { ...ofKey, address: ADDRESS },
    ])
  },
)

test('without an access file, the planes learn only the address of a caller', async () => {
  await using t = await setUpPlanes()
  const signed: unknown[] = []
  observe(t.planes.catalog.kv, 'put', (_key, _value, options) => signed.push(options))
  await t.operationsOf({ ...CALLERS.root, address: ADDRESS }).catalog.kv.put('a', VALUE)
  expect(signed).toEqual([{ address: ADDRESS }])
})

test('a demand refuses at the first missing right, and logs only that', async () => {
  await using t = await setUpNode()
  const needs = [needOf('write keys a'), needOf('write keys b')]

  t.as('write keys').demand('import', needs, { id: '7' })
  t.operationsOf({ ...CALLERS.root }).demand('import', needs)
  expect(() => t.as('write keys a').demand('import', needs, { name: 'b', id: '7' })).toThrow('"b"')
  expect(() => t.as().demand('import', needs)).toThrow('"a"')

  expect(t.lines).toMatchObject([
    { operation: 'import', name: 'b', id: '7', result: 'forbidden' },
    { operation: 'import', name: 'a', result: 'forbidden' },
  ])
})

test('a caller reads its own limits without a right', async () => {
  await using t = await setUpNode()
  expect(t.as().ownLimits.use()).toMatchObject([{ principal: 'team', limit: 'writesPerSecond' }])
})

test('callers share a remembered result only if they have the same rights', async () => {
  await using t = await setUpNode()
  const [one, other] = [callerWith('read keys a'), callerWith('read keys b')]
  let count = 0
  const numberOf = oncePerRights(() => (count += 1))
  const callers = [one, other, { ...one, principal: 'twin' }]
  expect(callers.map((caller) => numberOf(t.operationsOf(caller)))).toEqual([1, 2, 1])
})

test('full memory refuses the growth of a caller without limits, and nothing else', async () => {
  await using t = await setUpNode()
  await t.planes.catalog.kv.put('a', VALUE)
  await t.fillMemory()
  const { kv } = t.operationsOf({ ...CALLERS.root }).catalog

  expect(() => kv.put('b', VALUE)).toThrow('memory')
  await kv.put('a', bytesOf('w'))
  await kv.delete('a')
  expect(t.lines.map(({ result }) => result)).toEqual(['engine_full', 'ok', 'ok'])
})
