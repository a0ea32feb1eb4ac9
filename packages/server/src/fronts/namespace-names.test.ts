import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { accessText, as, memoryAudit, setUpApp, type AppHarness } from '../testing/index.ts'

const [COMPOSED, DECOMPOSED] = ['caf\u00e9', 'cafe\u0301']

const create = (t: AppHarness, path: string, call = {}) => {
  const names = path.split('/')
  const body = { name: names.pop(), kind: 'leaf' }
  return t.api(encodeURI(['POST /namespaces', ...names].join('/')).replace('%20', ' '), {
    body,
    ...call,
  })
}

test('takes the letters of all scripts, and no name that only looks like another', async () => {
  await using t = await setUpApp()
  const statusOf = async (name: string) => [name, (await create(t, name)).status]
  const good = [
    '订单',
    'データー-2',
    '결제',
    'заказы',
    'طلبات',
    'भुगतान',
    'น้ำ',
    'straße',
    '𠮷'.repeat(64),
  ]
  const bad = [
    'Заказы',
    'ｓｈｏｐ',
    'a\u200bb',
    '\u3164',
    'a\u202e',
    '订 单',
    '订。单',
    '🙂',
    '\u0301a',
    '\ud800',
  ]
  for (const name of good) expect(await statusOf(name)).toEqual([name, 201])
  for (const name of bad) expect(await statusOf(name)).toEqual([name, 400])
  expect((await create(t, DECOMPOSED)).body).toMatchObject({ name: COMPOSED, path: COMPOSED })
  expect((await create(t, COMPOSED)).body).toMatchObject({ code: 'already_exists' })
})

test('every way to read finds such a namespace, also after a restore', async () => {
  await using t = await setUpApp({ fronts: ['lodastack'], rootName: 'loda' })
  t.cluster.hidesOthers = true
  await create(t, COMPOSED)
  const { location = '' } = (await create(t, `${DECOMPOSED}/订单`)).headers
  const [path, ns] = [`${COMPOSED}/订单`, encodeURIComponent(`${DECOMPOSED}/订单`)]
  const properties = { hostname: 'db-1', ip: '10.0.0.1' }
  await t.api(`POST /resources/machine?ns=${ns}`, { body: { properties } })
  const { bytes } = await t.api('GET /backup')
  for (const query of ['', `?ns=${encodeURI(DECOMPOSED)}`]) {
    await t.api(`PATCH /namespaces/${encodeURI(path)}`, { body: { name: 'other' } })
    let status: number | undefined
    void t.api(`POST /restore${query}`, { body: bytes }).then((answer) => (status = answer.status))
    const look = () => t.catalog.clock.advance(10).then(() => status)
    expect(await until('the restore is over', look, { everyMs: 1 })).toBe(200)
    expect((await t.ask(`GET ${location}`)).body).toMatchObject({ path, resources: { machine: 1 } })
  }
  expect((await t.api(`GET /search?q=db-1&ns=${ns}`)).body).toMatchObject({
    hits: [{ ns: path }],
  })
  t.run(100_000)
  expect(
    (await t.api(`GET /prometheus/targets?kind=machines&port=9100&ns=${ns}`)).body,
  ).toMatchObject([{ labels: { __meta_rollcall_namespace: path } }])
  const listed = await t.ask(
    encodeURI(`GET /api/v1/ns?ns=${DECOMPOSED}.loda&format=list`).replace('%20', ' '),
  )
  expect(listed.body['data']).toEqual([`订单.${COMPOSED}.loda`])
})

test('a rule covers both spellings and whole names, and a child needs the right to its leaf', async () => {
  const rule = (prefix: string, may: 'write' | 'none') =>
    ({ area: 'namespaces', prefix, may }) as const
  const access = accessText({
    admin: [rule('', 'write')],
    most: [rule('', 'write'), rule(DECOMPOSED, 'none')],
    team: [rule('订单', 'write'), rule('商店/web', 'write')],
  })
  const auditLog = memoryAudit()
  await using t = await setUpApp({ access, auditLog })
  for (const path of [COMPOSED, '订单', '订单库', '商店']) await create(t, path, as('admin'))
  for (const name of [COMPOSED, DECOMPOSED]) {
    expect((await create(t, `${name}/x`, as('most'))).status).toBe(403)
  }
  expect((await create(t, '订单库/x', as('team'))).status).toBe(403)
  expect((await create(t, '商店/web', as('team'))).body).toMatchObject({ code: 'invalid_parent' })
  expect((await create(t, '订单/web', as('team'))).status).toBe(201)
  expect(auditLog.lines.slice(-2)).toMatchObject([
    { name: '订单', action: 'branch' },
    { name: '订单/web' },
  ])
})
