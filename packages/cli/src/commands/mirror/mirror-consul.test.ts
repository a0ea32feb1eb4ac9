import { expect, test } from 'vitest'
import { until } from '@rollcall/runtime/testing'
import { openRegistry } from '../../testing/registry.ts'
import { standIn } from '../../testing/stand-in.ts'

test('a copy without a port gets the named ports once the agent lists them', async () => {
  await using r = await openRegistry({ fronts: ['consul'] })
  const Ports: object[] = []
  const Service = { ID: 'w1', Service: 'web', Address: '10.0.0.1', Port: 0, Ports }
  const bodies: Record<string, object> = {
    '/v1/catalog/services': { web: [] },
    '/v1/health/service/web': [{ Service }],
  }
  await using consul = await standIn(({ path }) => ({ status: 200, body: bodies[path] ?? {} }))

  const running = r.begin(['mirror', 'consul', consul.url, '--interval', '100ms'])
  await until('the copy', () => running.out[0])
  Ports.push({ Name: 'admin', Port: 9000 }, { Name: 'http', Port: 8080, Default: true })
  await until('the update', () => running.out[1])
  running.stop()
  await running.code

  expect((await r.t.ask('GET /v1/health/service/web')).body).toMatchObject([
    { Service: { Port: 8080, Meta: { 'port-admin': '9000', 'port-http': '8080' } } },
  ])
  expect(running.err.slice(1)).toEqual([
    expect.stringContaining('"web" is listed without a port'),
    expect.stringContaining('"web" has named ports'),
  ])
})
