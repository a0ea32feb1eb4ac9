import { expect, test } from 'vitest'
import { CALLERS } from '../../../security/index.ts'
import { setUpPlanes } from '../../../testing/planes-harness.ts'
import { streamByName } from './by-name.ts'

test('names each service once and misses no lasting instance, although envs change meanwhile', async () => {
  await using t = await setUpPlanes()
  for (const id of ['a-api', 'a-web', 'b-api', 'b-db', 'b-web']) {
    t.register({ env: id.slice(0, 1), service: id.slice(2), id })
  }
  const stream = streamByName(t.operationsOf(CALLERS.root).instances, {
    clock: t.clock,
    before: '',
    after: '',
    encode({ id }) {
      if (id === 'a-web') {
        t.plane.cancel(t.ref({ env: 'a', service: 'api', id: 'a-api' }))
        t.register({ env: 'a', service: 'db', id: 'a-db' })
      }
      return `"${id}"`
    },
  })
  expect((await stream.toArray()).join('')).toBe(
    '{"api":["a-api","b-api"],"web":["a-web","b-web"],"db":["b-db","a-db"]}',
  )
})
