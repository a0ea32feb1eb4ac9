import { gunzipSync } from 'node:zlib'
import { describe, expect, test, vi } from 'vitest'
import {
  accessText,
  as,
  memoryAudit,
  recordingLog,
  setUpApp,
  soon,
  type Answer,
  type AppHarness,
} from '../../../testing/index.ts'
import { UNPLACED_WAIT_MS } from '../blocking.ts'
import { BLIND_WAIT_MS } from './list-routes.ts'
import { REST_MAX_MS } from './list-cache.ts'
import { PAUSE_MS } from '../../../instances/names/name-waits.ts'

const WEB = 'GET /v1/health/service/web'
const at = (host: string) => ({ addresses: [`http://${host}:80`] })

const indexOf = ({ headers }: Answer): number => Number(headers['x-consul-index'])
const idsIn = ({ text }: Answer): string[] =>
  (JSON.parse(text) as { Service: { ID: string } }[]).map(({ Service }) => Service.ID)

/** Starts a blocking query, and resolves when it waits. */
async function block(t: AppHarness, line: string, index?: number) {
  const count = t.waiters.count
  const known = index ?? indexOf(await t.ask(line))
  const answer = t.ask(`${line}${line.includes('?') ? '&' : '?'}index=${known}&wait=1m`)
  await t.untilWaiting(count + 1)
  return { answer, index: known }
}

test('selects, orders and presents native instances', async () => {
  await using t = await setUpApp({ fronts: 'all' })
  t.register({ id: 'a' }, { ...at('10.0.0.2'), tags: ['v1', 'Blue'] })
  t.register({ id: 'b' }, { ...at('10.0.0.1'), tags: ['v1'], status: 'down' })
  t.register({ id: 'c', service: 'WEB', zone: 'z2' }, at('10.0.0.0'))
  t.register({ id: 'd', env: 'test' })
  t.register({ id: 'e', service: 'db' }, at('10.0.0.2'))
  t.plane.registerSelf(at('[fd00::9]'))
  const ids = async (query: string) => idsIn(await t.ask(`${WEB}?${query}`)).join('')
  expect(await ids('passing=false&stale=&dc=dc1')).toBe('cba')
  expect(await ids('passing')).toBe('ca')
  expect(await ids('tag=v1&tag=blue')).toBe('a')
  expect(await ids('filter=Checks.Status==critical')).toBe('b')
  expect(await ids('node-meta=rack:1')).toBe('')
  expect(await ids('near=_agent')).toBe('bac')
  expect(await ids('near=10.0.0.2')).toBe('abc')
  const read = async (path: string): Promise<unknown> => (await t.ask(`GET /v1/${path}`)).body
  expect(await read('catalog/services')).toEqual({ WEB: [], db: [], web: ['Blue', 'v1'] })
  expect(await read('catalog/services?filter=v1+in+ServiceTags')).toEqual({ web: ['Blue', 'v1'] })
  expect(await read('catalog/nodes')).toHaveLength(3)
  expect(await read('catalog/service/db')).toMatchObject([
    { ServiceAddress: '10.0.0.2', ServicePort: 80 },
  ])
  expect(await read('catalog/node/10.0.0.2')).toMatchObject({ Services: { a: {}, e: {} } })
  expect(await read('catalog/node/none')).toBeNull()
  expect(await read('health/node/10.0.0.2')).toHaveLength(3)
  expect(await read('health/state/critical')).toMatchObject([{ ServiceID: 'b' }])
  expect(await read('health/service/infra.discovery')).toEqual([])
  expect(await read('status/leader')).toBe('[fd00::9]:80')
  expect(await read('agent/members')).toMatchObject([{ Name: 'n1', Addr: 'fd00::9', Status: 1 }])
  expect(await read('agent/self')).toMatchObject({ Config: { Datacenter: 'dc1' } })
  const zipped = await t.ask(WEB, { headers: { 'accept-encoding': 'gzip' } })
  expect(gunzipSync(zipped.bytes).toString()).toBe((await t.ask(WEB)).text)

  for (const [line, words] of [
    [`${WEB}?dc=eu`, 'other data centres'],
    [`${WEB}?ns=team`, 'namespaces'],
    [`${WEB}?peer=eu`, 'peers'],
    [`${WEB}?filter=Nothing==1`, '"Nothing" is unknown'],
    ['GET /v1/health/state/up', 'The state must be'],
    ['GET /v1/health/connect/web', 'service mesh'],
    ['PUT /v1/acl/token', 'ACLs'],
    ['POST /v1/query', 'prepared queries'],
    ['PUT /v1/event/fire/a', 'events'],
    ['GET /v1/internal/ui/nodes?token=a', 'GET /v1/internal/ui;'],
  ] as const) {
    const { status, text } = await t.ask(line)
    expect([line, status, text]).toEqual([line, 400, expect.stringContaining(words)])
  }
})

test('offers the loopback address of a native instance only on its machine', async () => {
  await using t = await setUpApp({ fronts: ['consul'], trustedProxies: ['127.0.0.1'] })
  const metadata = { 'rollcall.machine': 'other' }
  t.register({ id: 'a' }, { addresses: ['http://127.0.0.1:80', 'http://10.0.0.7:81'], metadata })
  t.register({ id: 'b' }, { ...at('127.0.0.1'), metadata })
  t.register({ service: 'infra.machine', id: 'other' }, { metadata: { addresses: '10.0.0.7' } })
  const from = (address: string) => t.ask(WEB, { headers: { 'x-forwarded-for': address } })
  expect((await from('10.0.0.8')).body).toMatchObject([{ Service: { ID: 'a', Port: 81 } }])
  expect(idsIn(await from('10.0.0.7'))).toEqual(['a', 'b'])
})

describe('a blocking query', () => {
  test('ends for a change of its own list only, and keeps its filter', async () => {
    await using t = await setUpApp({ fronts: ['consul'] })
    const first = await block(t, `${WEB}?tag=v1`)
    t.register({ service: 'db' }, { tags: ['v1'] })
    t.register({ id: 'other' })
    await t.clock.advance(PAUSE_MS)
    expect(t.waiters.count).toBe(1)
    t.register({ service: 'Web' }, { tags: ['v1'] })
    await t.clock.advance(PAUSE_MS)
    expect(idsIn(await first.answer)).toEqual(['a'])

    const second = await block(t, `${WEB}?tag=v1`, indexOf(await first.answer))
    t.renew({ service: 'Web' })
    t.register({ service: 'Web' }, { tags: ['v1'] })
    await t.clock.advance(60_000)
    expect(indexOf(await second.answer)).toBe(second.index)

    const third = await block(t, `${WEB}?tag=v1`, second.index)
    t.plane.cancel(t.ref({ service: 'Web' }))
    await t.clock.advance(PAUSE_MS)
    expect(idsIn(await third.answer)).toEqual([])
    expect(indexOf(await third.answer)).toBeGreaterThan(second.index)
  })

  test('ends for a change that only its own caller is offered', async () => {
    await using t = await setUpApp({ fronts: ['consul'], trustedProxies: ['127.0.0.1'] })
    const local = { ...at('127.0.0.1'), metadata: { 'rollcall.machine': 'other' } }
    const place = (addresses: string) =>
      t.register({ service: 'infra.machine', id: 'other' }, { metadata: { addresses } })
    place('10.0.0.7')
    t.register({ id: 'a' }, local)
    const from = (address: string, query = '') =>
      t.ask(WEB + query, { headers: { 'x-forwarded-for': address } })
    const wait = async (address: string) => from(address, `?index=${indexOf(await from(address))}`)
    const far = wait('10.0.0.8')
    await t.untilWaiting(1)
    const near = wait('10.0.0.7')
    await t.untilWaiting(2)
    t.register({ id: 'b' }, local)
    await t.clock.advance(PAUSE_MS)
    expect([idsIn(await near), t.waiters.count]).toEqual([['a', 'b'], 1])
    t.waiters.drain()
    await far
  })

  test('on a busy node gets only the newest of several states', async () => {
    await using t = await setUpApp({ fronts: ['consul'] })
    const { answer } = await block(t, WEB)
    const due: (() => void)[] = []
    const after = t.clock.after.bind(t.clock)
    using _busy = vi.spyOn(t.options.order, 'waiting', 'get').mockReturnValue(1)
    using _late = vi
      .spyOn(t.clock, 'after')
      .mockImplementation((ms, act, kind) =>
        kind === 'spare' ? (due.push(act), () => {}) : after(ms, act, kind),
      )
    for (const id of ['a', 'b', 'c']) {
      t.register({ id })
      await t.clock.advance(PAUSE_MS)
    }
    expect([t.waiters.count, due.length]).toEqual([1, 1])
    for (const act of due) act()
    expect(idsIn(await answer)).toEqual(['a', 'b', 'c'])
  })

  test('of all services ends for a registration, and of all checks for a status', async () => {
    await using t = await setUpApp({ fronts: ['consul'] })
    t.register()
    const services = await block(t, 'GET /v1/catalog/services')
    const checks = await block(t, 'GET /v1/health/state/any')
    t.register({}, { status: 'down' })
    await t.clock.advance(PAUSE_MS)
    expect((await checks.answer).text).toContain('critical')
    expect(t.waiters.count).toBe(1)
    t.register({}, at('10.0.0.2'))
    await t.clock.advance(PAUSE_MS)
    expect(indexOf(await services.answer)).toBeGreaterThan(services.index)
  })

  test('lets a list rest after a slow update, which a plain read does not', async () => {
    await using t = await setUpApp({ fronts: ['consul'] })
    t.register()
    const snapshot = t.plane.snapshot.bind(t.plane)
    vi.spyOn(t.plane, 'snapshot').mockImplementation((key) => {
      t.clock.stall(200)
      return snapshot(key)
    })
    const index = indexOf(await t.ask(WEB))
    t.register({ id: 'b' })
    expect(idsIn(await t.ask(WEB))).toEqual(['a', 'b'])
    t.register({ id: 'c' })
    const timers = t.clock.pending
    const answer = t.ask(`${WEB}?index=${index}`)
    await soon('it rests', () => t.clock.pending > timers)
    t.register({ id: 'd' })
    await t.clock.advance(REST_MAX_MS)
    expect(idsIn(await answer)).toEqual(['a', 'b', 'c', 'd'])
  })

  test('sees a change that thousands of others have followed', async () => {
    await using t = await setUpApp({ fronts: ['consul'] })
    t.register()
    await t.ask('GET /v1/catalog/services')
    t.plane.cancel(t.ref())
    for (let weight = 0; weight < 4_200; weight += 1)
      t.register({ service: 'db' }, { weight: weight % 2 })
    expect((await t.ask('GET /v1/catalog/services')).body).toEqual({ db: [] })
  })

  test('waits on another node with the same list, and does not spin between nodes that differ', async () => {
    await using one = await setUpApp({ fronts: ['consul'] })
    await using other = await setUpApp({ fronts: ['consul'] })
    for (const t of [one, other]) t.register()
    await one.clock.advance(30_000)
    const same = await block(other, WEB, indexOf(await one.ask(WEB)))
    other.register({ id: 'b' })
    await other.clock.advance(PAUSE_MS)
    let index = indexOf(await same.answer)
    expect(index).toBeGreaterThan(same.index)
    for (const t of [one, other, one]) {
      const { answer } = await block(t, WEB, index)
      await t.clock.advance(UNPLACED_WAIT_MS)
      expect(idsIn(await answer)).toEqual(t.ids())
      expect(indexOf(await answer)).toBeGreaterThan(index)
      index = indexOf(await answer)
    }
  })

  test('gets no older list from a node that receives the change a moment later', async () => {
    await using ahead = await setUpApp({ fronts: ['consul'] })
    await using behind = await setUpApp({ fronts: ['consul'] })
    await behind.ask(WEB)
    ahead.register()
    const { answer, index } = await block(behind, WEB, indexOf(await ahead.ask(WEB)))
    behind.register()
    await behind.clock.advance(UNPLACED_WAIT_MS)
    await behind.untilWaiting(1)
    await behind.clock.advance(60_000)
    expect(indexOf(await answer)).toBe(index)
  })
})

test('a node that may lack instances makes no client drop them', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  t.register()
  t.plane.core.completeness.startOver(t.plane.core.time.nowMs())
  expect(idsIn(await t.ask(WEB))).toEqual(['a'])
  for (const line of [`${WEB}?index=5`, `${WEB}2`, 'GET /v1/catalog/services']) {
    expect([line, (await t.ask(line)).status]).toEqual([line, 500])
  }
})

describe('with an access file', () => {
  const reads = (prefix: string) => [{ area: 'services', prefix, may: 'read' } as const]
  const access = accessText({ 'secret-all': reads(''), 'secret-web': reads('web') })

  test('a caller sees only what it may read, and without a token nothing', async () => {
    const auditLog = memoryAudit()
    await using t = await setUpApp({ fronts: ['consul'], access, auditLog })
    for (const service of ['web', 'WEB', 'db']) t.register({ service, id: service })
    t.plane.registerSelf(at('10.0.0.9'))
    for (const line of [WEB, 'GET /v1/catalog/services', 'GET /v1/health/state/any']) {
      expect((await t.ask(line, as('secret-all'))).text).toContain('WEB')
      const { text } = await t.ask(line, as('secret-web'))
      expect([text.includes('web'), /WEB|db/.test(text)]).toEqual([true, false])
    }
    expect(auditLog.lines).toEqual([])
    expect((await t.ask('GET /v1/health/service/db', as('secret-web'))).status).toBe(403)
    expect((await t.ask('GET /v1/status/leader')).body).toBe('leader.invalid:8300')
    const blind = await t.ask('GET /v1/catalog/services')
    expect([blind.body, indexOf(blind)]).toEqual([{}, 1])
    for (const line of [WEB, 'GET /v1/status/leader?token=a', 'GET /v1/catalog/services?token=a']) {
      const { status, text } = await t.ask(line)
      expect([status, text]).toEqual([403, expect.stringMatching(/^Permission denied/)])
    }
    const timers = t.clock.pending
    const held = t.ask('GET /v1/catalog/services?index=1&wait=5m')
    await soon('it waits', () => t.clock.pending > timers)
    expect(t.waiters.count).toBe(0)
    await t.clock.advance(BLIND_WAIT_MS)
    expect((await held).body).toEqual({})
  })

  test('a token in the query is written nowhere, and ends with its rights', async () => {
    const [auditLog, { log, lines }] = [memoryAudit(), recordingLog()]
    await using t = await setUpApp({ fronts: 'all', access, auditLog, log })
    t.register()
    const { url } = await t.listen()
    const texts: string[] = []
    const send = async (line: string, token: string): Promise<number> => {
      const [method = '', path = ''] = line.split(' ')
      const answer = await fetch(`${url}${path}${path.includes('?') ? '&' : '?'}token=${token}`, {
        method,
      })
      texts.push(await answer.text(), JSON.stringify([...answer.headers]))
      return answer.status
    }
    const odd = [
      'GET /v1/none',
      'GET /v1/health/service/%zz',
      `${WEB}?filter=(`,
      `${WEB}?wait=x`,
      'GET /none',
    ]
    for (const line of [...t.routes.filter((route) => /^(GET|PUT) \/v1\//.test(route)), ...odd]) {
      for (const token of ['secret-web', 'secret-wrong']) await send(line, token)
    }
    expect([await send(WEB, 'secret-web'), await send(WEB, 'secret-web')]).toEqual([200, 200])
    t.accessFile?.write(accessText({ 'secret-web': reads('db') }))
    expect(await send(WEB, 'secret-web')).toBe(403)
    expect(Math.min(lines.length, auditLog.lines.length)).toBeGreaterThan(3)
    const written = JSON.stringify([texts, lines, auditLog.lines, await t.metrics.text()])
    expect(written).not.toMatch(/secret-wrong|=secret/)
  })
})

test('logs a client that watches the services without a token, and no other reader', async () => {
  const { log, lines } = recordingLog()
  await using t = await setUpApp({ fronts: ['consul'], token: 'root-token', log })
  const list = 'GET /v1/catalog/services'
  const watch = async (): Promise<void> => {
    const timers = t.clock.pending
    const held = t.ask(`${list}?index=1&wait=1s`, { headers: { 'user-agent': 'traefik' } })
    await soon('it waits', () => t.clock.pending > timers)
    await t.clock.advance(BLIND_WAIT_MS)
    expect((await held).status).toBe(200)
  }
  await t.ask(list)
  t.register()
  expect((await t.ask(`${list}?index=1`, as('root-token'))).text).toContain('web')
  expect(lines).toEqual([])
  for (const _ of [1, 2]) await watch()
  expect(lines).toEqual([
    expect.stringMatching(/^warn: a Consul client watches.*"anonymous".*127.0.0.1.*"traefik"/),
  ])
})
