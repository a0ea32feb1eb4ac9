/** An answer names the request headers that select its form, so that a cache keeps the forms apart. */

import { HEADERS } from '@rollcall/protocol'
import { afterAll, expect, test } from 'vitest'
import { setUpApp } from '../testing/index.ts'

const t = await setUpApp({ fronts: 'all' })
afterAll(() => t[Symbol.asyncDispose]())
t.cluster.hidesOthers = true
// The metadata makes the answers long enough to be compressed.
const Meta = Object.fromEntries(['a', 'b', 'c', 'd', 'e'].map((key) => [key, 'x'.repeat(500)]))
await t.ask('PUT /v1/agent/service/register', {
  body: { Name: 'orders', ID: 'a', Address: '10.0.0.1', Port: 80, Meta },
})
const FETCH = 'env=default&appid=orders&status=1'

test.for<[string, string[], object?]>([
  ['/eureka/apps', ['accept', 'via', 'user-agent']],
  ['/eureka/v2/apps/', ['accept', 'via', 'user-agent'], { accept: 'application/json' }],
  ['/eureka/apps/delta', ['accept', 'via']],
  ['/eureka/apps/ORDERS', ['accept', 'via']],
  ['/eureka/vips/orders', ['accept', 'via']],
  ['/eureka/apps/ORDERS/a:10.0.0.1', ['accept', 'via']],
  ['/v1/health/service/orders', ['via']],
  ['/v1/catalog/service/orders', ['via']],
  ['/v1/agent/health/service/id/a', ['accept']],
  ['/v1/agent/health/service/name/orders', ['accept']],
  [`/discovery/fetch?${FETCH}`, ['user-agent']],
  [`/discovery/fetch?${FETCH}&callback=show`, ['user-agent']],
  [`/discovery/fetchs?${FETCH}`, ['user-agent']],
  ['/registry/v1/services/orders', [HEADERS.zone]],
  ['/', ['accept'], { accept: 'text/html' }],
])('%s varies with %j, whether it is compressed or not', async ([url, names, more]) => {
  for (const encoding of ['identity', 'gzip']) {
    const answer = await t.app.inject({ url, headers: { 'accept-encoding': encoding, ...more } })
    expect(answer.statusCode).toBeLessThan(400)
    expect(answer.headers.vary).toBe([...names, 'accept-encoding', 'origin'].join(', '))
  }
})
