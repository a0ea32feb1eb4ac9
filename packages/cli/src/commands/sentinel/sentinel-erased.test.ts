import { expect, test } from 'vitest'
import { SentinelStandIn } from '@rollcall/runtime/testing'
import { openRegistry } from '../../testing/registry.ts'

const flow = (...names: string[]) => names.map((resource) => ({ resource, count: 5 }))

async function setUp() {
  const r = await openRegistry({ fronts: ['sentinel'] })
  const machine = await SentinelStandIn.open()
  r.t.cluster.hidesOthers = true
  await fetch(r.url + machine.heartbeat('shop'))
  const set = (kind: string, rules: readonly object[]) =>
    r.run(['sentinel', 'rules', 'set', 'shop', kind], { input: JSON.stringify(rules) })
  return {
    machine,
    set,
    async [Symbol.asyncDispose]() {
      for (const part of [machine, r]) await part[Symbol.asyncDispose]()
    },
  }
}

const erasedIn = ([warning = '']: readonly string[]) =>
  JSON.parse(warning.split('list: ')[1] ?? '') as object[]

test('only the first write of a kind prints the rules that it erases, which can be stored', async () => {
  await using t = await setUp()
  t.machine.rules.set('flow', flow('pay', 'cart', 'help'))
  const { code, out, err } = await t.set('flow', flow('pay'))
  expect([code, out]).toEqual([0, [expect.stringMatching(/^Stored 1 flow rule/)]])
  expect(err).toEqual([expect.stringContaining(`erases flow rules that ${t.machine.id} had.`)])
  expect(err[0]).toContain('rollcall sentinel adopt shop')
  expect(erasedIn(err)).toMatchObject(flow('cart', 'help'))
  expect(await t.set('flow', erasedIn(err))).toMatchObject({ code: 0, err: [] })
})

const PAY = { resource: 'pay', count: 5 }

test.for([
  ['system', { avgRt: 5 }, { qps: 0, maxThread: -1 }],
  ['api', { apiName: 'a', predicateItems: [{ pattern: '/a' }] }, { apiName: 'b' }],
  ['flow', { ...PAY, limitApp: 'default' }, { ...PAY, limitApp: 'crawler' }],
  ['param', { ...PAY, paramIdx: 0 }, { ...PAY, paramIdx: 1 }],
] as const)('prints the %s rule whose subject the list lacks', async ([kind, kept, erased]) => {
  await using t = await setUp()
  t.machine.hasGatewayAdapter = true
  t.machine.rules.set(kind, [kept, erased])
  expect(erasedIn((await t.set(kind, [kept])).err)).toMatchObject([erased])
})

test('prints all rules of a subject if the list has fewer', async () => {
  await using t = await setUp()
  const both = [PAY, { ...PAY, grade: 0 }]
  t.machine.rules.set('flow', both)
  expect(erasedIn((await t.set('flow', [PAY])).err)).toMatchObject(both)
})

test('is silent if the machine has no other resources, or its rules cannot be read', async () => {
  await using t = await setUp()
  t.machine.rules.set('flow', [{ resource: 'pay', count: 1, limitApp: 'default' }])
  t.machine.hasParamModule = false
  const quiet = { code: 0, err: [] }
  expect(await t.set('flow', flow('pay', 'cart'))).toMatchObject(quiet)
  expect(await t.set('degrade', [])).toMatchObject(quiet)
  expect(await t.set('param', [])).toMatchObject(quiet)
})

test.for([
  ['system', { avgRt: 9, maxThread: -1 }, { avgRt: 5 }],
  ['authority', { resource: 'pay', limitApp: 'web' }, { resource: 'pay', limitApp: 'app' }],
] as const)('is silent if a %s rule only gets another value', async ([kind, held, stored]) => {
  await using t = await setUp()
  t.machine.rules.set(kind, [held])
  expect(await t.set(kind, [stored])).toMatchObject({ code: 0, err: [] })
})
