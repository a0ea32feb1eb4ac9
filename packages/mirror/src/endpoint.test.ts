import { expect, test } from 'vitest'
import type { HttpRequest, Sender } from '@rollcall/client/http'
import { systemClock, type Clock } from '@rollcall/runtime'
import { Endpoint } from './endpoint.ts'

const START_MS = Date.UTC(2030, 0, 1)

/** The first request gets this status and `Retry-After`. Only pauses take time. */
function setUp(status: number, retryAfter: string, urls = ['http://a']) {
  const time = { nowMs: 0 }
  const asked: string[] = []
  const send = ({ origin }: HttpRequest) =>
    Promise.resolve({
      status: asked.push(`${origin.slice(7)} at ${time.nowMs}`) === 1 ? status : 200,
      header: (name: string) => (name === 'retry-after' ? retryAfter : undefined),
      bytes: () => Promise.resolve(Buffer.from('{}')),
    })
  const clock: Clock = {
    ...systemClock,
    monotonicMs: () => time.nowMs,
    wallMs: () => START_MS + time.nowMs,
    sleep: (ms) => Promise.resolve((time.nowMs += ms) > 0),
  }
  const endpoint = new Endpoint({
    servers: urls.map((url) => ({ url, headers: {} })),
    secrets: [],
    tlsAdvice: '',
    sender: { send } as unknown as Sender,
    timeoutMs: 60_000,
    clock,
    signal: new AbortController().signal,
  })
  return { endpoint, asked, time }
}

test.each([
  ['2', 2_000],
  [new Date(START_MS + 3_000).toUTCString(), 3_000],
  ['soon', 100],
  ['0', 100],
])('after 429 with Retry-After: %s, the request is repeated at %d ms', async (header, atMs) => {
  const { endpoint, asked } = setUp(429, header)
  await endpoint.get('/')
  expect(asked).toEqual(['a at 0', `a at ${atMs}`])
})

test('during a long Retry-After, requests fail at once, for at most a minute', async () => {
  const { endpoint, asked, time } = setUp(429, '3600')
  const limited = { code: 'unavailable', details: { isLimited: true, status: 429 } }
  await expect(endpoint.get('/')).rejects.toMatchObject(limited)
  time.nowMs = 50_000
  await expect(endpoint.send('PUT', '/')).rejects.toThrow('http://a answered 429')
  time.nowMs = 60_000
  await endpoint.get('/')
  expect(asked).toEqual(['a at 0', 'a at 60000'])
})

test('another server is asked without a pause', async () => {
  const { endpoint, asked } = setUp(429, '30', ['http://a', 'http://b'])
  await endpoint.get('/')
  expect(asked).toEqual(['a at 0', 'b at 0'])
})

test('a server that refuses a list with 503 still gets the renewals', async () => {
  const { endpoint, asked } = setUp(503, '30')
  await expect(endpoint.get('/')).rejects.toThrow('503')
  await endpoint.send('PUT', '/')
  expect(asked).toEqual(['a at 0', 'a at 0'])
})
