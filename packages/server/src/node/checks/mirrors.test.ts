import { expect, test } from 'vitest'
import { setUpApp } from '../../testing/index.ts'
import { MIRROR_SILENT_MS } from './mirrors.ts'
import { findInPrograms } from './programs.ts'

async function setUp() {
  const t = await setUpApp()
  return Object.assign(t, {
    async report(id: string, more: object = {}, name = 'east') {
      const metadata = {
        system: 'kubernetes',
        name,
        scope: `--namespace ${id}`,
        'reported-at': String(t.clock.wallMs()),
        'last-success': '2030-01-01T00:00:00Z',
      }
      const body = { addresses: [], ttlMs: 86_400_000, metadata, ...more }
      expect(
        (await t.api(`PUT /services/infra.mirror/instances/${id}`, { body })).status,
      ).toBeLessThan(300)
    },
    async risks() {
      const { mirrors } = await findInPrograms({ ...t, instances: t.plane, limits: t.ofPrincipals })
      return mirrors ?? []
    },
  })
}

test('finds a mirror that reports a problem, until it works again', async () => {
  await using t = await setUp()
  await t.report('shop', { status: 'down', statusReason: 'Cannot read Kubernetes.' })
  expect(await t.risks()).toEqual([
    'The mirror "rollcall mirror kubernetes --name east --namespace shop" has had no successful round since 2030-01-01T00:00:00.000Z, so its copies may be outdated. It reports: Cannot read Kubernetes.',
  ])
  await t.report('shop')
  expect(await t.risks()).toEqual([])
})

test('finds the one of two mirrors that has fallen silent, until it is cancelled', async () => {
  await using t = await setUp()
  await t.report('shop', { metadata: { system: 'kubernetes', name: 'east' } })
  await t.report('lab')
  await t.clock.advance(MIRROR_SILENT_MS)
  await t.report('lab')
  expect(await t.risks()).toEqual([])
  await t.clock.advance(1)
  expect(await t.risks()).toEqual([
    expect.stringMatching(
      /"rollcall mirror kubernetes --name east" .* since its start.*cancel infra\.mirror shop/,
    ),
  ])
  await t.api('DELETE /services/infra.mirror/instances/shop')
  expect(await t.risks()).toEqual([])
})

test.each([
  ['east', 1_000, 0],
  ['west', 1_000, 1],
  ['east', MIRROR_SILENT_MS + 1, 1],
])('a new mirror %s, %d ms after the last report of east, leaves %d risks', async (...row) => {
  const [name, afterMs, risks] = row
  await using t = await setUp()
  await t.report('shop')
  await t.clock.advance(MIRROR_SILENT_MS)
  await t.report('shop')
  await t.clock.advance(afterMs)
  await t.report('more', {}, name)
  await t.clock.advance(MIRROR_SILENT_MS)
  await t.report('more', {}, name)
  expect(await t.risks()).toHaveLength(risks)
})

test('finds a silent Nacos mirror a minute before Nacos removes its copies', async () => {
  await using t = await setUp()
  await t.report('shop', { metadata: { system: 'nacos', name: 'nacos' } })
  await t.clock.advance(120_000)
  expect(await t.risks()).toEqual([])
  await t.clock.advance(1)
  expect(await t.risks()).toEqual([expect.stringContaining('It no longer reports')])
})
