import { hash } from 'node:crypto'
import { once } from 'node:events'
import { connect } from 'node:net'
import { gunzipSync } from 'node:zlib'
import { expect, test, vi } from 'vitest'
import { PAUSE_MS } from '../../../instances/names/name-waits.ts'
import { setUpConsulAgent } from '../../../testing/protocols/consul-agent-harness.ts'
import {
  recordingLog,
  setUpApp,
  soon,
  type Answer,
  type AppHarness,
} from '../../../testing/index.ts'
import { SHORT_SIZE_MAX } from './edition.ts'
import { ListCache, REST_MAX_MS } from './list-cache.ts'

const WEB = '/v1/health/service/web'
const COUNT = 150
const IDS = Array.from({ length: COUNT }, (_, at) => at)
const GZIP = { headers: { 'accept-encoding': 'gzip' } }

const indexOf = ({ headers }: Answer): number => Number(headers['x-consul-index'])
const hashOf = (answer: Answer): number => indexOf(answer) % 2 ** 22
const idsIn = ({ text }: Answer): string[] =>
  (JSON.parse(text) as { Service: { ID: string } }[]).map(({ Service }) => Service.ID)

/** Few instances make a long list, since each has 4 KB of text that needs escapes. */
function add(t: AppHarness, at: number, host: number = at % 10): void {
  const metadata = Object.fromEntries([0, 1, 2, 3].map((key) => [`k${key}`, '[ä",\\'.repeat(150)]))
  const place = { id: `i${at}`, zone: host < 5 ? 'z1' : 'z2' }
  t.register(place, { addresses: [`http://10.0.0.${host}:${1_000 + at}`], metadata })
}

/** Each look at the clock ends a slice. */
function slowDown(t: AppHarness): void {
  const monotonicMs = t.clock.monotonicMs.bind(t.clock)
  let passedMs = 0
  vi.spyOn(t.clock, 'monotonicMs').mockImplementation(() => monotonicMs() + (passedMs += 10))
}

test('a long list has the same text and hash on nodes with different histories', async () => {
  await using one = await setUpApp({ fronts: ['consul'] })
  await using other = await setUpApp({ fronts: ['consul'] })
  const paths = [WEB, `${WEB}?near=10.0.0.7`, '/v1/catalog/services', '/v1/catalog/nodes']
  for (const at of IDS) add(one, at)
  for (const at of [...IDS, COUNT].toReversed()) {
    add(other, at)
    if (at % 60 === 0) for (const path of paths) await other.ask(`GET ${path}`)
  }
  other.plane.cancel(other.ref({ id: `i${COUNT}` }))
  for (const path of paths) {
    const [first, second] = [await one.ask(`GET ${path}`), await other.ask(`GET ${path}`)]
    expect([path, hashOf(first), first.text === second.text]).toEqual([path, hashOf(second), true])
  }
  const before = await one.ask(`GET ${WEB}`)
  expect(before.text.length).toBeGreaterThan(SHORT_SIZE_MAX)
  const inOrder = IDS.map((at) => `${at % 10}i${at}`).sort()
  const ids = (hosts: RegExp) => inOrder.filter((id) => hosts.test(id)).map((id) => id.slice(1))
  expect(idsIn(before)).toEqual(ids(/^/))
  expect(idsIn(await one.ask(`GET ${WEB}?near=10.0.0.7`))).toEqual(
    [/^7/, /^[5689]/, /^[0-4]/].flatMap(ids),
  )
  add(one, 3, 4)
  expect(hashOf(await one.ask(`GET ${WEB}`))).not.toBe(hashOf(before))
})

test('the hash of a short list is that of its text, as on nodes of earlier releases', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  for (const at of IDS.slice(0, 40)) add(t, at)
  const answer = await t.ask(`GET ${WEB}`)
  expect(hashOf(answer)).toBe(Number.parseInt(hash('sha1', answer.bytes).slice(0, 8), 16) % 2 ** 22)
})

test('sends a long list compressed, indented, and in order with other requests', async () => {
  const { log, lines } = recordingLog()
  await using t = await setUpApp({ fronts: ['consul'], log })
  for (const at of IDS) add(t, at, 1)
  const { text, body } = await t.ask(`GET ${WEB}`)
  expect(String(gunzipSync((await t.ask(`GET ${WEB}`, GZIP)).bytes)) === text).toBe(true)
  const pretty = await t.ask(`GET ${WEB}?pretty`, GZIP)
  expect(pretty.text === `${JSON.stringify(body, undefined, 4)}\n`).toBe(true)
  expect((await t.ask('GET /v1/catalog/node/10.0.0.1')).body).toMatchObject({
    Node: { Node: '10.0.0.1' },
    Services: Object.fromEntries(IDS.map((at) => [`i${at}`, { Port: 1_000 + at }])),
  })
  expect((await t.ask('GET /v1/catalog/node-services/10.0.0.1')).body['Services']).toHaveLength(
    COUNT,
  )

  const { port } = await t.listen()
  const get = (path: string, more = '') => `GET ${path} HTTP/1.1\r\nhost: n1.test\r\n${more}\r\n`
  const logged = lines.length
  for (const path of [WEB, `${WEB}?pretty`]) {
    const leaving = connect(port, '127.0.0.1')
    leaving.write(get(path))
    await once(leaving, 'data')
    leaving.destroy()
  }
  const socket = connect(port, '127.0.0.1')
  socket.write(get(WEB) + get(`${WEB}2`) + get(WEB, 'connection: close\r\n'))
  const all = String(Buffer.concat((await socket.toArray()) as Buffer[]))
  const bodies = all.split(/HTTP\/1\.1 200 [^]*?\r\n\r\n/)
  expect(bodies.map((one) => (one === text ? 'long' : one))).toEqual(['', 'long', '[]', 'long'])
  expect(all).toContain(`content-length: ${Buffer.byteLength(text)}\r\n`)
  expect(lines.slice(logged)).toEqual([])
})

test('requests share the updates of a list that never stops changing', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  t.registerMany(600)
  slowDown(t)
  const snapshot = vi.spyOn(t.plane, 'snapshot')
  const get = vi.spyOn(ListCache.prototype, 'get')
  const first = [1, 2, 3].map(() => t.ask(`GET ${WEB}`))
  await soon('three ask', () => get.mock.calls.length === 3)
  t.register({ id: 'new' })
  const second = [1, 2, 3].map(() => t.ask(`GET ${WEB}`))
  await soon('six ask', () => get.mock.calls.length === 6)
  const original = Object.getPrototypeOf(t.plane) as typeof t.plane
  snapshot.mockImplementation((key) => {
    queueMicrotask(() => t.register({ id: `later${snapshot.mock.calls.length}` }))
    return original.snapshot.call(t.plane, key)
  })
  const answers = await t.withTurns(Promise.all([...first, ...second]))
  const lengths = answers.map((answer) => idsIn(answer).length)
  expect([lengths[0], ...lengths.slice(3)]).toEqual([600, 601, 601, 601])
  expect(snapshot).toHaveBeenCalledTimes(2)
})

test('a blocking query gets a change that arrives during an update in slices', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  t.registerMany(1_200)
  const path = `GET ${WEB}?tag=blue`
  const answer = t.ask(`${path}&index=${indexOf(await t.ask(path))}`)
  await t.untilWaiting(1)
  slowDown(t)
  const snapshot = t.plane.snapshot.bind(t.plane)
  vi.spyOn(t.plane, 'snapshot').mockImplementationOnce((key) => {
    queueMicrotask(() => t.register({ id: 'late' }, { tags: ['blue'] }))
    return snapshot(key)
  })
  t.register({ id: 'unselected' })
  await t.clock.advance(PAUSE_MS + 2 * REST_MAX_MS)
  expect(idsIn(await answer)).toEqual(['late'])
})

test('lists many services of one agent', async () => {
  await using t = await setUpConsulAgent()
  const Meta = Object.fromEntries(
    [0, 1, 2, 3, 4, 5, 6, 7].map((key) => [`k${key}`, 'ä'.repeat(250)]),
  )
  const ids = IDS.slice(0, 40).map((at) => `i${at}`)
  for (const ID of ids)
    await t.ask('PUT /v1/agent/service/register', { body: { ID, Name: 'web', Meta } })
  const { text, body } = await t.ask('GET /v1/agent/services')
  expect(Object.keys(body).sort()).toEqual(ids.toSorted())
  expect(String(gunzipSync((await t.ask('GET /v1/agent/services', GZIP)).bytes)) === text).toBe(
    true,
  )
  expect((await t.ask('GET /v1/agent/health/service/name/web')).body).toHaveLength(ids.length)
})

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
