import { rounds } from '@rollcall/runtime/testing'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { accessText, as, openWatch, setUpApp, type AppHarness } from '../testing/index.ts'

const rule = (prefix: string, may: 'none' | 'read' | 'write') =>
  ({ area: 'namespaces', prefix, may }) as const
const RULES = [rule('bank/pay', 'write'), rule('bank/pay/vault', 'none'), rule('bank/docs', 'read')]
const access = accessText({ pay: RULES })
const SHOWN = ['bank/pay/db', 'bank/pay/web', 'bank/docs']
const HIDDEN = ['bank/pay/vault', 'bank/payroll', 'shop', 'pool']

/** Has the namespaces that `pay` sees, each leaf with the machine `m`. */
async function setUp() {
  const t = await setUpApp({ fronts: ['lodastack'], access })
  const { namespaces } = t.catalog.catalog
  await namespaces.create('', { name: 'bank', kind: 'inner' })
  await namespaces.create('bank', { name: 'pay', kind: 'inner' })
  for (const ns of SHOWN) await addMachine(t, ns, 'm')
  return t
}

async function addMachine(t: AppHarness, ns: string, id: string) {
  const { namespaces, resources } = t.catalog.catalog
  const [, parent = '', name = ''] = /^(?:(.*)\/)?(.*)$/.exec(ns) ?? []
  if (!namespaces.find(ns)) await namespaces.create(parent, { name, kind: 'leaf' })
  if (resources.byId('machine', id, { ns }).length > 0) return
  await resources.add({ type: 'machine', ns }, { id, properties: { hostname: id } })
}

const READS = [
  ...['', 'bank', 'bank/pay', ...SHOWN, ...HIDDEN].flatMap((ns) => [
    `/registry/v1/namespaces/${ns}?depth=9`,
    `/registry/v1/resources/machine?ns=${ns}`,
    `/registry/v1/resources/machine?ns=${ns}&limit=3`,
    `/registry/v1/resources/machine?ns=${ns}&template=1`,
    `/registry/v1/search?ns=${ns}&q=m&mode=contains`,
    `/registry/v1/search?ns=${ns}&q=m&limit=3`,
  ]),
  ...['m', 'm2'].map((id) => `/registry/v1/resources/machine/${id}`),
  ...['root', 'bank.root', 'shop.root'].flatMap((ns) => [
    `/api/v1/ns?ns=${ns}`,
    `/api/v1/ns?ns=${ns}&format=list`,
    `/api/v1/resource?ns=${ns}&type=machine`,
    `/api/v1/resource/search?ns=${ns}&type=machine&k=hostname&v=m&mod=fuzzy`,
  ]),
]

async function seenBy(t: AppHarness, port: number) {
  const answers = await Promise.all(READS.map((url) => t.ask(`GET ${url}`, as('pay'))))
  await using watch = await openWatch(port, 'ns=bank', as('pay').headers)
  const { revision: _, ...snapshot } = (await watch.next()).data
  return {
    snapshot,
    answers: answers.map(({ status, text }, at) => `${READS[at]} ${status} ${text}`),
  }
}

test('what a principal may not read changes none of its answers', async () => {
  const machines = fc.array(fc.tuple(fc.constantFrom(...HIDDEN), fc.constantFrom('m', 'm2')), {
    minLength: 1,
  })
  await fc.assert(
    fc.asyncProperty(machines, async (hidden) => {
      await using t = await setUp()
      const { port } = await t.listen()
      const before = await seenBy(t, port)
      expect(before.answers.join()).toContain('bank/pay/web')
      expect(before.answers.filter((answer) => / (400|500) /.test(answer))).toEqual([])
      for (const [ns, id] of hidden) await addMachine(t, ns, id)
      await t.catalog.catalog.namespaces.change('bank', { comment: 'secret' })
      await t.catalog.catalog.resources.add(
        { type: 'machine', ns: 'bank', template: true },
        { properties: { hostname: 'm' } },
      )
      expect(await seenBy(t, port)).toEqual(before)
    }),
    { numRuns: rounds(1, 4) },
  )
})

test('a write is allowed whole or refused whole', async () => {
  await using t = await setUp()
  await addMachine(t, 'shop', 'own')
  await addMachine(t, 'bank/pay/db', 'own')
  const add = (ns: string) => ({ add: { ns, properties: { hostname: 'new' } } })
  const revision = t.catalog.catalog.status().viewRevision
  for (const [line, body] of [
    ['POST /resources/machine/batch', { ops: [add('bank/pay/db'), add('bank/docs')] }],
    ['POST /resources/machine/move', { from: 'bank/docs', to: 'bank/pay/web', ids: ['m'] }],
    ['PATCH /resources/machine/m', { properties: { a: 'b' } }],
    ['DELETE /resources/machine/m', undefined],
    ['POST /namespaces/bank/pay', { name: 'vault', kind: 'leaf' }],
    ['PATCH /namespaces/bank/pay/db', { name: 'vault' }],
    ['PATCH /namespaces/bank/pay/db', { parent: 'bank' }],
    ['PATCH /namespaces/bank/pay', { name: 'pay' }],
    ['DELETE /namespaces/bank/pay', undefined],
  ] as const) {
    const answer = await t.api(line, { body, ...as('pay') })
    expect([line, answer.status, answer.body['details']]).toMatchObject([
      line,
      403,
      { principal: 'pay', may: 'write' },
    ])
  }
  expect(t.catalog.catalog.status().viewRevision).toBe(revision)

  expect((await t.api('DELETE /resources/machine/own', as('pay'))).status).toBe(204)
  expect(t.catalog.catalog.resources.byId('machine', 'own')).toMatchObject([{ ns: 'shop' }])
  expect(
    (await t.api('PATCH /namespaces/bank/pay', { body: { comment: 'ours' }, ...as('pay') })).status,
  ).toBe(200)
})

test('a watch omits hidden changes, and starts over when a namespace leaves its sight', async () => {
  await using t = await setUp()
  const { port } = await t.listen()
  await using watch = await openWatch(port, 'ns=bank', as('pay').headers)
  await watch.next()
  const next = async () => {
    await t.clock.advance(100)
    return watch.next()
  }
  await addMachine(t, 'bank/payroll', 'hidden')
  await t.catalog.catalog.namespaces.change('bank/payroll', { name: 'hidden' })
  await addMachine(t, 'bank/docs', 'shown')
  expect(JSON.stringify(await next())).toContain('shown')
  await t.catalog.catalog.namespaces.change('bank/pay/web', { name: 'vault' })
  expect(await next()).toMatchObject({ event: 'resync' })
  expect(JSON.stringify(await next())).not.toContain('bank/pay/web')
  expect(watch.text()).not.toMatch(/hidden|payroll|vault/)
})
