import { silentLog, type LogFields } from '@rollcall/runtime'
import { describe, expect, test } from 'vitest'
import { dial, openWatch, setUpApp } from '../../testing/index.ts'
import { A, BEARER, PAGE, TOKEN } from './testing/requests.ts'

function collectWarnings() {
  const warnings: LogFields[] = []
  return { warnings, log: { ...silentLog, warn: (fields: LogFields) => warnings.push(fields) } }
}

describe('a configured origin', () => {
  const headers = { origin: PAGE, 'sec-fetch-site': 'cross-site' }

  test('gets a positive preflight without a token', async () => {
    await using t = await setUpApp({ fronts: 'all', token: TOKEN, origins: [PAGE] })
    const question = {
      ...headers,
      'access-control-request-method': 'PUT',
      'access-control-request-headers': 'authorization,if-match,x-rollcall-client',
    }
    const paths = new Set(t.routes.map((line) => line.split(' ')[1]))
    for (const path of [...paths, '/nothing/here', '/key/%zz']) {
      const answer = await t.ask(`OPTIONS ${path}`, { headers: question })
      expect([path, answer.status, answer.headers]).toMatchObject([
        path,
        204,
        {
          'access-control-allow-origin': PAGE,
          'access-control-allow-methods': expect.stringContaining('PATCH'),
          'access-control-allow-headers': 'authorization,if-match,x-rollcall-client',
          vary: 'origin',
        },
      ])
    }
    const stranger = await t.ask(`OPTIONS ${A}`, {
      headers: { ...question, origin: 'http://evil.example' },
    })
    expect(stranger.status).toBe(403)
  })

  test('can read answers, errors, cached bodies and watches, with their headers', async () => {
    await using t = await setUpApp({ fronts: 'all', token: TOKEN, origins: [PAGE] })
    t.register()
    const ask = async (line: string, more = {}) => {
      const answer = await t.ask(line, { headers: { ...headers, ...more } })
      expect([line, answer.headers['access-control-allow-origin']]).toEqual([line, PAGE])
      expect(answer.headers['vary']).toMatch(/\borigin\b/)
      expect(answer.headers['access-control-expose-headers']).toBe('*')
      return answer.status
    }
    expect(await ask(`GET ${A}`)).toBe(401)
    expect(await ask(`GET ${A}`, BEARER)).toBe(200)
    expect(await ask('GET /registry/v1/services/web', BEARER)).toBe(200)
    expect(await ask('GET /openapi.json', { ...BEARER, 'accept-encoding': 'gzip' })).toBe(200)
    expect(await ask('GET /nothing/here', BEARER)).toBe(404)
    expect(await ask('GET /key/%zz')).toBe(401)
    expect(await ask('GET /key/%zz', BEARER)).toBe(400)
    const { port } = await t.listen()
    await using watch = await openWatch(port, 'service=web', { ...headers, ...BEARER })
    expect([watch.status, watch.headers['access-control-allow-origin']]).toEqual([200, PAGE])
  })
})

test('no spelling of a path bypasses the token through the public files', async () => {
  await using t = await setUpApp({ fronts: 'all', token: TOKEN })
  const { port } = await t.listen()
  const before = ['/', '/ui/', '/ui/..', '/ui/../', '/ui/%2e%2e/', '/ui/..%2f', '/%75i/../', '//']
  const between = ['', '?', '#', ';', '%3f', '%23', '\\', '%00', 'http://localhost/']
  const targets = ['metrics', '/metrics', 'registry/v1/services', '/key/a', '/../../metrics']
  const paths = before.flatMap((a) => between.flatMap((b) => targets.map((c) => a + b + c)))
  for (const path of [...paths, 'http://localhost/metrics', 'http://x/ui/../metrics', '*']) {
    const wire = await dial(port)
    wire.send(`GET ${path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n`)
    await wire.ended
    expect([path, wire.text()]).toEqual([path, expect.stringMatching(/^HTTP\/1\.1 40[014] /)])
  }
})

test('logs rejected tokens and pages with the sender, never with the token', async () => {
  const { warnings, log } = collectWarnings()
  await using t = await setUpApp({ fronts: 'all', token: TOKEN, log })
  t.register()
  const { url } = await t.listen()
  // The fast path leaves these to the routes.
  for (let request = 0; request < 5; request += 1) {
    const headers = { authorization: 'Bearer wrong-horse', 'user-agent': 'agent/1' }
    const answer = await fetch(`${url}/registry/v1/services/web`, { headers })
    expect([answer.status, await answer.text()]).toEqual([401, expect.any(String)])
  }
  await t.ask('GET /metrics', { headers: { origin: 'http://evil.example' } })
  expect(warnings).toEqual([
    {
      code: 'unauthenticated',
      from: '127.0.0.1',
      client: 'agent/1',
      reason: expect.stringContaining('"Authorization"'),
    },
    expect.objectContaining({ reason: expect.stringContaining('http://evil.example') }),
  ])
  expect(JSON.stringify(warnings)).not.toContain('horse')
})
