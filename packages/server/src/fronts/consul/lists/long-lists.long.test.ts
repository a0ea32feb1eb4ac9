import { expect, test } from 'vitest'
import { setUpApp } from '../../../testing/index.ts'

test('refuses a list with too many instances, but serves a selection', async () => {
  await using t = await setUpApp({ fronts: ['consul'], limits: { instancesMax: 300_000 } })
  for (let at = 0; at < 201; at += 1) t.registerMany(1_000, 'i', { service: `s${at}` })
  t.register({}, { status: 'down' })
  const ask = (path: string) => t.withTurns(t.ask(`GET /v1/${path}`))
  const { status, text } = await ask('health/state/any')
  expect([status, text]).toEqual([413, expect.stringContaining('list of Consul is 200000')])
  expect((await ask('health/state/critical')).body).toHaveLength(1)
  expect(Object.keys((await ask('catalog/services')).body)).toHaveLength(202)
})
