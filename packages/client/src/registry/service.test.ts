import { Readable } from 'node:stream'
import { silentLog } from '@rollcall/runtime'
import { FakeClock, instanceOf, StandIn, until, type Script } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { RollcallClient } from '../client.ts'
import { deadPort, send } from '../testing/stand-in.ts'
import { attemptInNode } from './http-attempt.ts'
import { Services } from './services.ts'

const hangs: Script = () => {}
const POST = { method: 'POST', body: '"order"', headers: { authorization: 'Bearer t' } }
const TIMEOUT = new DOMException('The time is over.', 'TimeoutError')

/** A service of two instances. The balancer chooses `first` unless it has a reason not to. */
async function setUp(script: Script, addressesOf = (url: string) => [url]) {
  const first = await StandIn.open(script)
  const second = await StandIn.open((_, response) => response.end('second'))
  const instances = [
    instanceOf({ id: 'first', addresses: addressesOf(first.url) }),
    instanceOf({ id: 'second', addresses: [second.url] }),
  ]
  const registry = await StandIn.open((_, response) => {
    const data = { service: 'orders', env: 'prod', instances }
    send(response, { event: 'snapshot', id: '1', data })
  })
  const clock = new FakeClock()
  const client = new RollcallClient({ servers: [registry.url], clock })
  const services = new Services({
    client,
    clock,
    random: () => 0,
    log: silentLog,
    timeoutMs: 1,
    attempt: attemptInNode,
  })
  const service = services.get('orders', {})
  return {
    first,
    second,
    clock,
    service,
    instances,
    text: async (init?: RequestInit) => await (await service.fetch('/', init)).text(),
    picked: async () => (await service.pick()).instance.id,
    /** Sends a request that arrives at `first`, and returns a function that aborts it. */
    async pending() {
      const count = first.seen.length
      const caller = new AbortController()
      const ended = service.fetch('/', { signal: caller.signal }).catch((error: unknown) => error)
      await until('it has arrived', () => first.seen[count])
      return (reason?: unknown) => {
        caller.abort(reason)
        return ended
      }
    },
    async [Symbol.asyncDispose]() {
      services.close()
      await client.close()
      for (const far of [first, second, registry]) await far[Symbol.asyncDispose]()
    },
  }
}

test('offers loopback addresses unless they are known to be on another machine', async () => {
  const LOCAL = 'http://127.0.0.1:1'
  const far = { addresses: [LOCAL], hostname: 'far', tags: ['agent'] }
  const all = {
    here: { ...far, hostname: 'here' },
    invented: { ...far, tags: [] },
    named: { ...far, metadata: { 'rollcall.machine': 'here' } },
    both: { ...far, addresses: [LOCAL, 'http://10.0.0.5:1'] },
    far,
  }
  await using registry = await StandIn.open((_, response) => {
    for (const [service, facts] of Object.entries(all)) {
      const data = { service, env: 'prod', instances: [instanceOf({ id: 'a', ...facts })] }
      send(response, { event: 'snapshot', id: '1', data })
    }
  })
  const clock = new FakeClock()
  await using client = new RollcallClient({ servers: [registry.url], clock })
  const parts = {
    client,
    clock,
    random: () => 0,
    log: silentLog,
    timeoutMs: 1,
    attempt: attemptInNode,
  }
  const services = new Services({ ...parts, hostname: 'here' })
  const picked = Object.keys(all).map((name) => services.get(name, {}).pick())
  const outcomes = await Promise.all(picked.map((each) => each.then((p) => p.address, String)))
  const refusal: unknown = expect.stringMatching(/only its own machine "far" can reach\. Let the/)
  expect(outcomes).toEqual([LOCAL, LOCAL, LOCAL, 'http://10.0.0.5:1', refusal])
  expect(await services.get('far', {}).fetch('/').catch(String)).toEqual(refusal)
  expect(await services.get('far', {}).instances()).toHaveLength(1)
  services.close()
})

test('avoids an instance after the timeout of a caller', async () => {
  await using s = await setUp(hangs)
  const signal = AbortSignal.timeout(1)
  await until('the time is over', () => signal.aborted || undefined)
  const abort = await s.pending()
  expect(await abort(signal.reason)).toBe(signal.reason)
  expect(await s.picked()).toBe('second')
})

test('does not blame an instance for a cancel, an earlier timeout or a wrong request', async () => {
  await using s = await setUp(hangs)
  const abort = await s.pending()
  expect(await abort()).toMatchObject({ name: 'AbortError' })
  await expect(s.text({ signal: AbortSignal.abort(TIMEOUT) })).rejects.toBe(TIMEOUT)
  await expect(s.text({ body: 'a GET has no body' })).rejects.toThrow(TypeError)
  expect([await s.picked(), s.second.seen]).toEqual(['first', []])
})

test('does not blame an instance for a timeout that another one has used up', async () => {
  await using s = await setUp((_, response) => {
    void s.clock.advance(900).then(() => response.writeHead(503).end())
  })
  s.second.script = hangs
  const abort = await s.pending()
  await until('it was repeated', () => s.second.seen[0])
  await abort(TIMEOUT)
  expect(await s.picked()).toBe('second')
})

test('sends one request at a time to an instance that has failed, until it answers', async () => {
  await using s = await setUp(hangs)
  const abortFirst = await s.pending()
  await abortFirst(TIMEOUT)
  await s.clock.advance(1_000)
  const abortTrial = await s.pending()
  expect(await s.picked()).toBe('second')
  await abortTrial()
  expect(await s.picked()).toBe('first')
})

test('skips an instance for one second after a burst of failures', async () => {
  await using s = await setUp((_, response) => response.writeHead(503).end())
  expect(new Set(await Promise.all(Array.from({ length: 10 }, () => s.text())))).toEqual(
    new Set(['second']),
  )
  expect([s.first.seen.length, await s.picked()]).toEqual([10, 'second'])
  await s.clock.advance(1_000)
  expect(await s.picked()).toBe('first')
})

test.each([
  ['the HTTP address among several', (url: string) => ['grpc://127.0.0.1:1', url], 'first'],
  ['a lone tcp address', (url: string) => [url.replace('http', 'tcp')], 'first'],
  ['no instance without an HTTP address', (url: string) => [url.replace('http', 'grpc')], 'second'],
  ['no instance without an address', () => [], 'second'],
])('uses %s', async (_, addressesOf, answer) => {
  await using s = await setUp((_seen, response) => response.end('first'), addressesOf)
  expect(await s.text(POST)).toBe(answer)
})

test('says so if no instance has an HTTP address', async () => {
  await using s = await setUp(hangs, () => ['grpc://h:1'])
  s.instances.pop()
  await expect(s.text()).rejects.toThrow('"first" has grpc://h:1. Register one such as http://')
})

test('sends a POST to another instance if no connection was made, unless it has a stream', async () => {
  const dead = `http://127.0.0.1:${await deadPort()}`
  await using s = await setUp(hangs, () => [dead])
  expect(await s.text(POST)).toBe('second')
  expect(s.second.seen).toMatchObject([{ method: 'POST', body: 'order' }])
  await s.clock.advance(1_000)
  const stream = { method: 'PUT', body: Readable.from(['1']), duplex: 'half' } as const
  await expect(s.text(stream)).rejects.toThrow('fetch failed')
})

test('never sends a POST twice: after a broken connection, a 503, or a redirect to a dead address', async () => {
  const location = `http://127.0.0.1:${await deadPort()}/`
  const scripts: readonly Script[] = [
    (_, response) => response.destroy(),
    (_, response) => response.writeHead(503).end(),
    (_, response) => response.writeHead(303, { location }).end(),
  ]
  for (const script of scripts) {
    await using s = await setUp(script)
    await s.text(POST).catch(() => {})
    expect([s.first.seen.length, s.second.seen.length]).toEqual([1, 0])
  }
})

test.each([302, 303, 307])('follows a %d after a POST like the global fetch', async (status) => {
  await using s = await setUp((_, response) => {
    response.writeHead(status, { location: `${s.second.url}/next` }).end()
  })
  const { url, redirected } = await fetch(s.first.url, POST)
  expect(await s.service.fetch('/', POST)).toMatchObject({ url, redirected })
  expect(s.second.seen[1]).toEqual(s.second.seen[0])
})

test('a network error names the service and its instances, and keeps its type and cause', async () => {
  const dead = `http://127.0.0.1:${await deadPort()}`
  await using s = await setUp(hangs, () => [dead])
  s.second.script = (_, response) => response.destroy()
  const error: unknown = await s.text(POST).catch((thrown: unknown) => thrown)
  expect(error).toBeInstanceOf(TypeError)
  expect(error).toMatchObject({
    message: `fetch failed: no instance of "orders" served the request; tried "first" at ${dead} (ECONNREFUSED), "second" at ${s.second.url} (UND_ERR_SOCKET).`,
    cause: { code: 'UND_ERR_SOCKET' },
  })
})
