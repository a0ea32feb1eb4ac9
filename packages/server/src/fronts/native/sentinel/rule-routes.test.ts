import { escapeName, type SentinelAppList } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { accessText, as, setUpApp } from '../../../testing/index.ts'
import { memoryAudit } from '../../../testing/security/memory-audit.ts'

const access = accessText({
  pay: [
    { area: 'sentinel', prefix: 'pay', may: 'write' },
    { area: 'sentinel', prefix: 'pay-bank', may: 'read' },
  ],
})
const FLOW = '/sentinel/apps/pay/rules/flow'
const body = { rules: [{ resource: 'a', count: 5 }] }

test('a team changes only its rules, and history and audit log name it', async () => {
  const auditLog = memoryAudit()
  await using t = await setUpApp({ access, auditLog })
  t.cluster.hidesOthers = true
  await t.catalog.catalog.sentinelRules.put({ app: 'shop', kind: 'system' }, [])
  const put = { ...as('pay'), body }
  const first = await t.api(`PUT ${FLOW}`, put)
  expect((await t.api(`PUT ${FLOW}`, put)).body).toEqual(first.body)
  const removed = await t.api(`DELETE ${FLOW}`, as('pay'))
  expect(removed.body).toEqual({ app: 'pay', kind: 'flow', revision: 0, rules: [] })
  await t.api(`POST ${FLOW}/rollback`, { ...as('pay'), body: {} })
  const signed = { revision: expect.any(Number), at: t.clock.wallMs(), principal: 'pay' }
  expect((await t.api(`GET ${FLOW}/history`, as('pay'))).body['versions']).toEqual([
    { ...signed, ...body },
    signed,
    { ...signed, ...body },
  ])
  expect(auditLog.lines).toMatchObject(
    ['put', 'remove', 'rollback'].map((call) => ({
      operation: `catalog.sentinelRules.${call}`,
      principal: 'pay',
      name: 'pay',
      type: 'flow',
    })),
  )
  expect((await t.api('PUT /sentinel/apps/pay-bank/rules/flow', put)).status).toBe(403)
  expect((await t.api('GET /sentinel/apps/shop/rules/system', as('pay'))).status).toBe(403)
  expect((await t.api('GET /sentinel/apps', as('pay'))).body).toEqual({
    apps: [{ app: 'pay', machines: 0, healthy: 0, kinds: ['flow'] }],
    next: null,
  })
})

test('a body of another form is refused with one that works', async () => {
  await using t = await setUpApp()
  t.cluster.hidesOthers = true
  const detailOf = async (line: string, sent?: unknown) =>
    String((await t.api(line, { body: sent })).body['detail'])
  const example = /such as (.*), not a list/.exec(await detailOf(`PUT ${FLOW}`, body.rules))?.[1]
  expect((await t.api(`PUT ${FLOW}`, { body: JSON.parse(example ?? '') })).status).toBe(200)
  expect(await detailOf(`POST ${FLOW}/rollback`)).toContain('such as {}')
  expect(await detailOf('POST /sentinel/apps/pay/adopt')).toContain('such as {}')
  expect(await detailOf(`PUT ${FLOW}`, JSON.parse('{"rules":[{"__proto__":1}]}'))).toMatch(
    /has the key "__proto__".*; remove or rename it/,
  )
})

test('nodes with separate catalogs refuse every write of rules', async () => {
  await using t = await setUpApp()
  t.cluster.hidesOthers = false
  for (const answer of [
    await t.api(`PUT ${FLOW}`, { body }),
    await t.api(`DELETE ${FLOW}`),
    await t.api(`POST ${FLOW}/rollback`, { body: {} }),
  ]) {
    expect([answer.status, answer.body['code']]).toEqual([409, 'catalog_not_shared'])
  }
  expect((await t.api(`GET ${FLOW}`)).body).toMatchObject({ revision: 0 })
})

test('finds applications by their names, addresses and host names, in pages', async () => {
  await using t = await setUpApp({ fronts: ['sentinel'] })
  const orders = escapeName('订单 Service')
  for (const [app, ip, hostname] of [
    ['订单 Service', '10.0.1.1', 'Web-1'],
    ['shop', '10.0.0.12', 'web-2'],
    ['shop', '110.0.0.1', 'web-3'],
    ['shop', '9.0.0.1', 'web'],
  ] as const) {
    await t.ask(
      `POST /registry/machine?${new URLSearchParams({ app, ip, hostname, port: '8719' }).toString()}`,
    )
  }
  await t.catalog.catalog.sentinelRules.put({ app: 'pay', kind: 'param' }, [])
  const list = async (query: string) =>
    (await t.api(`GET /sentinel/apps?${query}`)).body as SentinelAppList
  const found = async (search: string) =>
    (await list(`search=${encodeURIComponent(search)}`)).apps.map(({ app, matches = [] }) =>
      [app, ...matches.map(({ hostname }) => hostname)].join(' '),
    )
  expect(await found('service 单')).toEqual([orders])
  expect(await found(orders)).toEqual([orders])
  expect(await found(':_:')).toEqual([])
  expect(await found('WEB')).toEqual([`${orders} Web-1`, 'shop web web-2 web-3'])
  expect(await found('shop 10.0.0.12:8719')).toEqual(['shop web-2'])
  const first = await list('limit=2')
  expect(first.apps.map(({ app }) => app)).toEqual([orders, 'pay'])
  expect(await list(`limit=2&cursor=${first.next}`)).toEqual({
    apps: [{ app: 'shop', machines: 3, healthy: 3, kinds: [] }],
    next: null,
  })
})
