import { expect, test } from 'vitest'
import { OPEN_ROUTES } from '../testing/routes/every-route.ts'
import { setUpApp } from '../testing/index.ts'
import { fill, Sequence } from '../testing/routes/sound-calls.ts'
import {
  EVERY_ROUTE,
  expectRightsOnEveryRoute,
  KINDS,
  setUp,
  WALK_TIMEOUT_MS,
  type Kind,
} from '../testing/routes/rights-walk.ts'

test(
  'every route serves a principal by token only with its right',
  () => expectRightsOnEveryRoute('token'),
  WALK_TIMEOUT_MS,
)

test('the network of Sentinel clients reaches only their machines and the nodes', async () => {
  await using t = await setUp('network')
  await fill(t)
  const legacy = [{ area: 'services', prefix: '', env: 'infra.sentinel', may: 'write' }]
  const principals = { old: { ...KINDS.network, policies: ['legacy'] } }
  t.accessFile?.write(JSON.stringify({ principals, policies: { legacy } }))
  const sequence = new Sequence(t)
  const served = new Set<string>()
  for (const call of EVERY_ROUTE.filter(({ name }) => !OPEN_ROUTES.includes(name))) {
    const sent = await sequence.prepare(call.name, { path: { lease: '7' }, ...call })
    const { status, text } = await t.send(sent, call)
    if (status === 403) continue
    served.add(sent.line.replace(/^\w+ |\?.*/g, ''))
    expect(text).not.toContain('"web"')
  }
  expect([...served].sort()).toEqual([
    '/api/fetchall',
    '/api/nodes',
    '/app/briefinfos.json',
    '/app/names.json',
    '/app/shop/machine/remove.json',
    '/app/shop/machines.json',
    '/discovery/fetch/all',
    '/discovery/nodes',
    '/metrics/services',
    '/nacos/prometheus',
    '/nacos/v1/ns/operator/metrics',
    '/nacos/v1/ns/operator/servers',
    '/nacos/v2/ns/operator/metrics',
    '/nacos/v3/admin/core/cluster/node/list',
    '/nacos/v3/admin/ns/ops/metrics',
    '/registry/machine',
    '/registry/v1/changes',
    // The search, and requests in bulk without an item.
    '/registry/v1/heartbeats',
    '/registry/v1/instances',
    '/registry/v1/machine',
    '/registry/v1/machine/counts',
    '/registry/v1/machine/drain',
    '/registry/v1/machine/drains',
    '/registry/v1/machine/undrain',
    // The list of all envs, which shows only its own.
    '/registry/v1/services',
    '/v1/agent/members',
    '/v1/agent/self',
    '/v1/status/peers',
  ])
})

test('every route has a call with its right, unless it is open or only rejects its method', async () => {
  await using t = await setUpApp({ fronts: 'all' })
  const names = [...EVERY_ROUTE.map(({ name }) => name), ...OPEN_ROUTES]
  const known = new Set(names.map((name) => name.replaceAll(/\{\w+\}/g, 'x')))
  const unknown: string[] = []
  for (const route of t.routes) {
    // The framework answers HEAD with the handler of GET.
    if (known.has(route) || known.has(route.replace(/^HEAD/, 'GET'))) continue
    if ((await t.ask(route)).status !== 405) unknown.push(route)
  }
  expect(unknown).toEqual([])
})

const OTHER_KINDS = (Object.keys(KINDS) as Kind[]).filter((kind) => kind !== 'token')

test.each(OTHER_KINDS)(
  'every route serves a principal by %s only with its right',
  (kind) => expectRightsOnEveryRoute(kind),
  WALK_TIMEOUT_MS,
)
