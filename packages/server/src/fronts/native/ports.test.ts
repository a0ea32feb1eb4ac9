import { expect, test } from 'vitest'
import { setUpApp } from '../../testing/index.ts'

test.each([false, true])('refuses port 99999; persistent: %s', async (persistent) => {
  await using t = await setUpApp()
  t.cluster.hidesOthers = true
  const body = { addresses: ['http://10.0.0.5:99999'], persistent }
  const problem = { code: 'invalid_argument', details: { field: 'addresses' } }
  const instances = [{ service: 'web', id: 'a', ...body }]
  expect((await t.api('PUT /services/web/instances/a', { body })).body).toMatchObject(problem)
  expect((await t.api('PUT /instances', { body: { instances } })).body).toMatchObject({
    results: [{ problem }],
  })
  expect((await t.api('GET /services/web')).status).toBe(404)
})
