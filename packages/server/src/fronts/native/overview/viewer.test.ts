import type { ServerResponse } from 'node:http'
import { PassThrough } from 'node:stream'
import type { RollEvent } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { CALLERS } from '../../../security/index.ts'
import { setUpPlanes } from '../../../testing/planes-harness.ts'
import { Overview } from './overview.ts'

const SERVICES = 2_000

test('a slow viewer holds only the changes, and ends with the state after them', async () => {
  await using t = await setUpPlanes({ limits: { instancesMax: 2 * SERVICES } })
  for (let at = 0; at < SERVICES; at += 1) t.register({ service: `s${at}` })
  const overview = new Overview({ operations: t.operationsOf(CALLERS.root), clock: t.clock })
  const raw = new PassThrough({ encoding: 'utf8' })
  const viewer = overview.add(raw as unknown as ServerResponse)
  const changed = ['s0', `s${SERVICES - 1}`, 'new']
  for (const service of changed) t.register({ service, id: 'late' })
  await t.clock.advance(50)
  expect(viewer.news.services.size).toBe(changed.length)

  let text = ''
  raw.on('data', (more: string) => (text += more))
  await expect
    .poll(() => t.clock.advance(0).then(() => viewer.news.services.size), { timeout: 20_000 })
    .toBe(0)
  overview.close()

  const pages = (text.match(/\{"services".*/g) ?? []).map((json) => JSON.parse(json) as RollEvent)
  const rolls = pages.flatMap(({ services }) => services)
  const withLate = rolls.filter(({ groups }) => groups[0]?.ids.includes('late'))
  expect(withLate.map(({ service }) => service).sort()).toEqual(changed.toSorted())
  // Only the service on the first page is sent twice.
  expect(rolls).toHaveLength(SERVICES + 2)
  expect(pages.findIndex(({ more }) => !more)).toBe(pages.length - 1)
})
