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

test('only the first write of a kind names the rules that it erases', async () => {
  await using t = await setUp()
  t.machine.rules.set('flow', flow('pay', 'cart', 'cart'))
  const { code, out, err } = await t.set('flow', flow('pay'))
  expect([code, out]).toEqual([0, [expect.stringMatching(/^Stored 1 flow rule/)]])
  expect(err).toEqual([expect.stringContaining(`that ${t.machine.id} had for "cart". To keep`)])
  expect(err[0]).toContain('rollcall sentinel adopt shop')
  expect((await t.set('flow', [])).err).toEqual([])
})

test.for([
  ['system', [{ qps: 0, avgRt: 9, maxThread: -1 }], [{ avgRt: 5 }], 'for "qps". '],
  ['api', [{ apiName: 'a' }], [], 'for "a". '],
  ['flow', flow(...'abcdefghijk'.split('')), [], '"j" and 1 more. '],
  ['flow', flow(...'abcdefghij'.split('')), [], '"j". '],
] as const)('names erased %s rules', async ([kind, held, rules, text]) => {
  await using t = await setUp()
  t.machine.hasGatewayAdapter = true
  t.machine.rules.set(kind, [...held])
  expect((await t.set(kind, rules)).err).toEqual([expect.stringContaining(text)])
})

test('is silent if the machine has no other resources, or its rules cannot be read', async () => {
  await using t = await setUp()
  t.machine.rules.set('flow', [{ resource: 'pay', count: 1 }])
  t.machine.hasParamModule = false
  const quiet = { code: 0, err: [] }
  expect(await t.set('flow', flow('pay', 'cart'))).toMatchObject(quiet)
  expect(await t.set('degrade', [])).toMatchObject(quiet)
  expect(await t.set('param', [])).toMatchObject(quiet)
})
