import type { AgentRuleList } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { accessText, as, setUpApp } from '../../../testing/index.ts'

const RULES = 'GET /registry/v1/agent-rules?hostname='
const type = 'agent-rule'
const access = accessText({
  agent: [{ area: 'services', prefix: '', may: 'write' }],
  shop: [{ area: 'services', prefix: 'shop', may: 'write' }],
  web: [{ area: 'namespaces', prefix: 'web', may: 'read' }],
})

async function setUp() {
  const t = await setUpApp({ access })
  const { namespaces, resources } = t.catalog.catalog
  await namespaces.create('', { name: 'web', kind: 'leaf', match: '^web-' })
  await namespaces.create('', { name: 'eu', kind: 'leaf', match: '-eu$' })
  for (const ns of ['web', 'eu', 'pool']) {
    await resources.add({ type, ns }, { id: ns, properties: { match: '{}', name: ns } })
  }
  return t
}

test('returns the rules of the namespaces of a machine, also before it is placed', async () => {
  await using t = await setUp()
  const idsOf = async (hostname: string) =>
    ((await t.ask(RULES + hostname, as('agent'))).body as AgentRuleList).rules
      .map(({ id }) => id)
      .sort()
  expect(await idsOf('web-1-eu')).toEqual(['eu', 'web'])
  expect(await idsOf('db-1')).toEqual(['pool'])
  await t.catalog.catalog.resources.add(
    { type: 'machine', ns: 'eu' },
    { properties: { hostname: 'web-2' } },
  )
  expect(await idsOf('web-2')).toEqual(['eu'])
})

test('answers 304 until a rule of the machine changes', async () => {
  await using t = await setUp()
  const { resources } = t.catalog.catalog
  const { token } = (await t.ask(`${RULES}web-1`, as('agent'))).body as AgentRuleList
  const status = async () => (await t.ask(`${RULES}web-1&after=${token}`, as('agent'))).status
  await resources.merge({ type, id: 'eu' }, { name: 'other' })
  expect(await status()).toBe(304)
  await resources.merge({ type, id: 'web' }, { name: 'other' })
  expect(await status()).toBe(200)
})

test.each([
  ['agent', `${RULES}web-1-eu`, 200],
  ['agent', 'GET /registry/v1/resources/agent-rule', 403],
  ['shop', `${RULES}web-1`, 403],
  ['web', `${RULES}web-1`, 200],
  ['web', `${RULES}web-1-eu`, 403],
])('%s: %s answers %i', async (principal, line, status) => {
  await using t = await setUp()
  expect((await t.ask(line, as(principal))).status).toBe(status)
})

test('refuses a wrong rule, unless the catalog uses the name for a type of its own', async () => {
  await using t = await setUp()
  const { resources, types } = t.catalog.catalog
  const checks = '{ command: [/bin/true] }'
  const addOther = () => resources.add({ type, ns: 'web' }, { properties: { owner: 'me' } })
  await expect(resources.merge({ type, id: 'web' }, { checks })).rejects.toThrow(
    'cannot run a command',
  )
  await expect(addOther()).rejects.toThrow('needs "match"')

  await types.put(type, { schema: { type: 'object' } })
  await addOther()
  await types.delete(type)
  await expect(addOther()).resolves.toBeDefined()
})

test('refuses to send more than 256 rules', async () => {
  await using t = await setUp()
  const many = Array.from({ length: 257 }, () => ({ properties: { match: '{}' } }))
  await t.catalog.catalog.resources.replace({ type, ns: 'web' }, many)
  expect((await t.ask(`${RULES}web-1`, as('agent'))).body).toMatchObject({ code: 'limit_exceeded' })
})
