import { Resolver } from 'node:dns/promises'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ServiceView } from '@rollcall/protocol'
import { seededRandom, systemClock } from '@rollcall/runtime'
import { until, FakeClock } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { loadConfig, type Flags } from '../config/index.ts'
import { recordingLog } from '../testing/observers/recording-log.ts'
import { RegistryNode } from './node.ts'
import { endsInTime } from './stop.ts'

function configOf(flags: Flags) {
  const all = { http: '127.0.0.1:0', engine: 'memory', ...flags }
  return loadConfig({ flags: all, env: {}, readFile: () => '', hostname: 'n1' }).config
}

async function startNode(flags: Flags) {
  const data = mkdtempSync(join(tmpdir(), 'rollcall-stop-'))
  const [stopping, hurrying] = [new AbortController(), new AbortController()]
  const { log, lines } = recordingLog()
  let url: string | undefined
  const ended = new RegistryNode({
    config: configOf({ data, dns: '127.0.0.1:0', dnsResolver: 'none', ...flags }),
    clock: systemClock,
    random: seededRandom(1),
    log,
    hurry: hurrying.signal,
    onReady: (at) => (url = at),
  }).run(stopping.signal)
  onTestFinished(async () => {
    stopping.abort()
    hurrying.abort()
    await ended
    rmSync(data, { recursive: true, force: true })
  })
  await until('the node is ready', () => url)
  const ask = (method: string, path: string, body?: object) => {
    const json = { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } }
    return fetch(`${url}${path}`, { method, ...(body && json) })
  }
  const [, dns = ''] = /for DNS queries.*"address":"(.*?)"/.exec(lines.join('\n')) ?? []
  return { ask, dns, stopping, hurrying, ended }
}

test('during the delay only the probes fail, until the node is hurried', async () => {
  const { ask, dns, stopping, hurrying, ended } = await startNode({ stopDelay: '9m' })
  const register = (id: string, host: string) =>
    ask('PUT', `/registry/v1/services/web/instances/${id}`, { addresses: [`http://${host}:80`] })
  await register('a', '10.0.0.1')
  const { token } = (await (await ask('GET', '/registry/v1/services/web')).json()) as ServiceView
  stopping.abort()

  expect(await (await ask('GET', '/readyz')).json()).toEqual({
    status: 'not_ready',
    reasons: [{ part: 'node', reason: 'shutting down' }],
  })
  expect((await ask('OPTIONS', '/')).status).toBe(503)
  expect((await ask('GET', '/healthz')).status).toBe(200)
  const poll = ask('GET', `/registry/v1/services/web?after=${token}&wait=60s`)
  await register('b', '10.0.0.2')
  expect(await (await poll).text()).toContain('10.0.0.2')
  const resolver = new Resolver()
  resolver.setServers([dns])
  expect(await resolver.resolve4('web.service.rollcall')).toHaveLength(2)
  const lease = await ask('POST', '/registry/v1/leases', { ttlMs: 9_000 })
  const { id } = (await lease.json()) as { id: number }
  expect((await ask('POST', `/registry/v1/leases/${id}/keepalive`)).ok).toBe(true)

  hurrying.abort()
  await ended
  await expect(ask('GET', '/healthz')).rejects.toThrow('fetch failed')
})

test('the node stops by itself after the delay', async () => {
  const { stopping, ended } = await startNode({ stopDelay: '300ms' })
  const sinceMs = systemClock.monotonicMs()
  stopping.abort()
  await ended
  expect(systemClock.monotonicMs() - sinceMs).toBeGreaterThan(290)
})

test.each(['10', '-1s', '1h', '1000s', '1.5s'])('rejects the delay %j', (stopDelay) => {
  expect(() => configOf({ stopDelay })).toThrow('--stop-delay must be')
})

function setUp() {
  const clock = new FakeClock()
  const stopping = new AbortController()
  const work = { resolve: () => {}, reject: (_error: Error) => {} }
  const running = new Promise<void>((resolve, reject) => {
    Object.assign(work, { resolve, reject })
  })
  const outcome = endsInTime(running, { signal: stopping.signal, withinMs: 10_000, clock })
  return { clock, stopping, work, outcome }
}

test('work has no time limit before the signal aborts', async () => {
  const { clock, work, outcome } = setUp()
  await clock.advance(3_600_000)
  work.resolve()
  expect(await outcome).toBe(true)
})

test('work that ends in time leaves no timer behind', async () => {
  const { clock, stopping, work, outcome } = setUp()
  stopping.abort()
  await clock.advance(0)
  await clock.advance(9_999)
  expect(clock.pending).toBe(1)
  work.resolve()
  expect(await outcome).toBe(true)
  expect(clock.pending).toBe(0)
})

test('work that still runs at the deadline is abandoned', async () => {
  const { clock, stopping, outcome } = setUp()
  stopping.abort()
  await clock.advance(0)
  await clock.advance(10_000)
  expect(await outcome).toBe(false)
})

test('rejects when the work rejects', async () => {
  const { work, outcome } = setUp()
  work.reject(new Error('a bug'))
  await expect(outcome).rejects.toThrow('a bug')
})
