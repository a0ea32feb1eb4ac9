import type { HttpRequest, Sender } from '@rollcall/client/http'
import { systemClock, type Clock } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { Endpoint } from '../endpoint.ts'
import { NacosLogin } from './nacos-login.ts'
import { NacosSide } from './nacos-side.ts'

/** An empty Nacos with a login, without sockets. Time stands still, so no token expires. */
function setUp() {
  const nacos = { token: 'first', logins: 0, isOverloaded: false }
  const answerTo = ({ path, headers }: HttpRequest): readonly [number, object] => {
    if (nacos.isOverloaded) return [429, {}]
    if (path.endsWith('/login')) {
      nacos.logins += 1
      return [200, { accessToken: nacos.token, tokenTtl: 18_000 }]
    }
    return headers['authorization'] === `Bearer ${nacos.token}` ? [200, { doms: [] }] : [403, {}]
  }
  const send = (request: HttpRequest) => {
    const [status, body] = answerTo(request)
    const bytes = () => Promise.resolve(Buffer.from(JSON.stringify(body)))
    return Promise.resolve({ status, header: () => {}, bytes })
  }
  const sleep: Clock['sleep'] = () => Promise.resolve(true)
  const login = new NacosLogin({ username: 'me', password: 's3cret' }, { monotonicMs: () => 0 })
  const endpoint = new Endpoint({
    servers: [{ url: 'http://nacos', headers: {} }],
    secrets: [],
    token: () => login.token,
    tlsAdvice: '',
    sender: { send } as unknown as Sender,
    timeoutMs: 60_000,
    clock: Object.create(systemClock, { sleep: { value: sleep } }) as Clock,
    signal: new AbortController().signal,
  })
  const place = { endpoint, namespace: 'public', groups: ['SHOP'] }
  const checks = {
    servers: new Map(),
    isCopy: () => false,
    clock: systemClock,
    report: { once: () => {} },
  }
  return {
    nacos,
    side: new NacosSide({ ...place, ...checks, ttlMs: 9_000, wants: () => true, login }),
  }
}

test('logs in again after a failed reading, since Nacos may have lost its tokens', async () => {
  const { nacos, side } = setUp()
  await side.read()
  await side.read()
  expect(nacos.logins).toBe(1)

  nacos.token = 'second'
  await expect(side.read()).rejects.toThrow('403')

  expect(await side.read()).toMatchObject({ entries: [] })
  expect(nacos.logins).toBe(2)
})

test('keeps its token when a rate limit refuses a reading', async () => {
  const { nacos, side } = setUp()
  await side.read()

  nacos.isOverloaded = true
  await expect(side.read()).rejects.toThrow('429')
  nacos.isOverloaded = false
  await side.read()

  expect(nacos.logins).toBe(1)
})
