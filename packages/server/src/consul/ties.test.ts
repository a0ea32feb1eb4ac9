import { expect, test } from 'vitest'
import { ORDERS, setUp, TTL } from './testing/set-up.ts'
import { parseTie } from './ties.ts'

test.each([
  ['node big one', { kind: 'node', node: 'big one' }],
  ['alive box', { kind: 'alive', node: 'box' }],
  [
    'check prod web z1 a port of x',
    {
      kind: 'check',
      key: { env: 'prod', service: 'web', zone: 'z1', id: 'a' },
      check: 'port of x',
    },
  ],
  ['check', { kind: 'check', key: { env: '', service: '', zone: '', id: '' }, check: '' }],
  ['quorum prod web', undefined],
])('the stored tie "%s" means %j', (text, tie) => {
  expect(parseTie(text)).toEqual(tie)
})

test('a session depends on its own check, and not on another one of the service or its node', async () => {
  await using t = await setUp()
  await t.a.put('agent/check/register', { Name: 'disk', TTL: '1h' })
  await t.a.register({
    ...ORDERS,
    Checks: [
      { CheckID: 'bad', TTL: '1h' },
      { CheckID: 'good', ...TTL },
    ],
  })
  await t.a.put('agent/check/fail/bad')
  expect((await t.a.put('session/create', { Checks: ['good'] })).status).toBe(200)
  await t.pass(1_000)
  expect(t.sessions()).toHaveLength(1)
})

test('a session on a stored node without checks is accepted, and stays', async () => {
  await using t = await setUp()
  await t.a.put('catalog/register', { Node: 'ext', Address: '10.8.0.1' })
  expect((await t.a.put('session/create', { Node: 'ext' })).status).toBe(200)
  await t.pass(1_000)
  expect(t.sessions()).toHaveLength(1)
})
