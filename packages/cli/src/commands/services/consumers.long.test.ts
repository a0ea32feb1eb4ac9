import { expect, test } from 'vitest'
import { openRegistry } from '../../testing/registry.ts'

async function setUp() {
  const registry = await openRegistry()
  const { t } = registry
  for (const [id, port] of Object.entries({ a: 80, b: 81 }))
    await t.api(`PUT /services/orders/instances/${id}`, {
      body: { addresses: [`http://10.0.0.7:${port}`] },
    })
  const asBilling = { headers: { 'x-rollcall-consumer': 'billing' } }
  await t.api('GET /services/orders', asBilling)
  await t.api('GET /services/tax', asBilling)
  await t.api('PUT /kv/config/db', { body: '1' })
  await t.api('GET /kv?prefix=config/&wait=0', asBilling)
  const words = async (line: string) =>
    (await registry.run(line.split(' '))).out.map((one) =>
      one.replaceAll(/ +/g, ' ').replace(/\S+Z/, 'TIME'),
    )
  return Object.assign(registry, { words })
}

test('lists consumers, dependencies and watchers, but not the commands of people', async () => {
  await using registry = await setUp()
  await registry.words('instances orders')

  expect(await registry.words('consumers orders')).toEqual([
    'orders is used by billing.',
    '',
    'SERVICE KNOWN BY ADDRESS PRINCIPAL PROTOCOL LAST',
    'billing name 127.0.0.1 anonymous native TIME',
    '',
    'Note: A node knows only the callers since its start: n1 started 0 s ago.',
    expect.stringMatching(/^Note: A proxy/),
  ])
  expect((await registry.words('dependencies billing')).slice(1, 3)).toEqual([
    'tax default MISSING name 1 TIME',
    'orders default 2 of 2 name 1 TIME',
  ])
  expect((await registry.words('kv watchers config/db'))[3]).toBe(
    'billing@default name 127.0.0.1 anonymous native TIME prefix "config/" current',
  )
  expect((await registry.words('consumers orders --env lab'))[0]).toBe(
    'No caller of orders in env lab is known.',
  )
})

test('kv watchers judges the running clients, and lists the others with --all', async () => {
  await using registry = await setUp()
  const { t, words } = registry
  await t.api('PUT /kv/config/db', { body: '2' })
  const poll = (name: string) =>
    t.api('GET /kv/config/db?after=0', { headers: { 'x-rollcall-consumer': name } })
  await poll('web')
  expect((await words('kv watchers config/db'))[0]).toContain('sent to 1 of 2 running clients.')
  await t.clock.advance(31_000)
  for (const name of ['web', 'shop']) await poll(name)
  expect((await words('kv watchers config/db --limit 1')).slice(0, 7)).toEqual([
    'The current version has been sent to all 2 running clients.',
    '',
    'SERVICE KNOWN BY ADDRESS PRINCIPAL PROTOCOL LAST WATCHES SENT',
    expect.stringMatching(/this key current$/),
    '1 more is not listed; --limit shows up to 1000.',
    '',
    'Not counted: 1 client that stopped watching in the last day; see --all.',
  ])
  expect((await words('kv watchers config/db --all'))[5]).toMatch(/^billing.* EARLIER stopped$/)
  const [json = ''] = (await registry.run(['kv', 'watchers', 'config/db', '--json'])).out
  expect(JSON.parse(json)).toHaveProperty('watchers.length', 3)
})

test('a script counts under the name in ROLLCALL_CONSUMER', async () => {
  await using registry = await setUp()
  await registry.run(['instances', 'orders'], { env: { ROLLCALL_CONSUMER: '报表' } })
  expect((await registry.words('consumers orders'))[0]).toBe('orders is used by 报表 and billing.')
})

test.each(['drain', 'cancel'])('%s of the last instance names who is affected', async (verb) => {
  await using registry = await setUp()
  const first = await registry.run([verb, 'orders', 'a'])
  const last = await registry.run([verb, 'orders', 'b'])
  expect([first.err, last.code]).toEqual([[], 0])
  expect(last.err.join()).toContain('orders has no instance up now. This affects billing.')
})
