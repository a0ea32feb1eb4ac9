import type { SentinelMetrics } from '@rollcall/protocol'
import { FakeClock, SentinelStandIn, until, type SentinelSecond } from '@rollcall/runtime/testing'
import { secondOf } from '@rollcall/sentinel'
import { expect, onTestFinished, test } from 'vitest'
import { LinkedShares } from '../../../testing/instances/linked-shares.ts'
import { createCommandPort } from '../../../testing/protocols/sentinel-harness.ts'
import { SentinelTraffic } from './sentinel-traffic.ts'
import { VIEWED_APPS } from './share.ts'

const ALL = { limit: 100 }

/** The nodes `a` and `b`, and one machine for each name in `callers`. */
async function setUp(...callers: string[]) {
  const clock = new FakeClock()
  const startMs = secondOf(clock.wallMs())
  const standIns = await Promise.all(callers.map(() => SentinelStandIn.open()))
  const port = createCommandPort()
  onTestFinished(async () => {
    port.close()
    await Promise.all(standIns.map((standIn) => standIn[Symbol.asyncDispose]()))
  })
  for (const standIn of standIns) standIn.now = () => clock.wallMs()
  const links = new LinkedShares()
  /** Who calls each machine, as each node sees it. An empty name: the machine is unhealthy. */
  const views = { a: callers, b: callers }
  const hostnames: string[] = []
  const create = (node: 'a' | 'b') => {
    const all = (app: string) =>
      standIns
        .map(({ id, ip, port: at }, index) => ({
          app,
          id,
          ip,
          port: at,
          hostname: hostnames[index] ?? '',
          reportsGateway: false,
          version: '1.8.8',
          registeredAtMs: 0,
          origin: { address: ip, machine: 'here' },
          node: views[node][index] ?? '',
        }))
        .filter((machine) => machine.node !== '')
    const own = (app: string) => all(app).filter((machine) => machine.node === node)
    return new SentinelTraffic({
      node,
      callers: { all, own },
      directory: { find: () => undefined },
      port,
      shares: links.add(node),
      clock,
    })
  }
  const machine = (index: number) => standIns[index] ?? expect.unreachable()
  /** Appends to the log of a machine. `at` is in seconds from the start of the test. */
  const log = (index: number, ...seconds: SentinelSecond[]) => {
    const standIn = machine(index)
    const added = seconds.map((second) => ({ ...second, at: startMs + 1_000 * second.at }))
    standIn.seconds = [...standIn.seconds, ...added]
    standIn.resources = [...new Set(standIn.seconds.map(({ resource }) => resource))]
  }
  /** The passed calls of all resources, as `[second, calls]`. */
  const passed = ({ resources }: SentinelMetrics) =>
    resources.flatMap(({ points }) => points.map((one) => [(one.at - startMs) / 1_000, one.passed]))
  return {
    a: create('a'),
    b: create('b'),
    clock,
    startMs,
    links,
    views,
    hostnames,
    machine,
    log,
    passed,
  }
}

const pay = (at: number, passed: number): SentinelSecond => ({ at, resource: '/pay', passed })

test('the first request to any node returns the sums of five minutes, with weighted times', async () => {
  const { a, b, log, startMs } = await setUp('a', 'b', 'b')
  log(0, pay(-303, 7), { ...pay(-200, 9), responseMs: 10, failed: 1 }, pay(-2, 7))
  log(1, { ...pay(-200, 2), ended: 1, responseMs: 110, blocked: 4 })
  log(2, { ...pay(-200, 0), blocked: 1 }, { ...pay(-3, 0), blocked: 2 })
  const metrics = await a.metrics('shop', ALL)
  const points = [
    { at: startMs - 200_000, passed: 11, blocked: 5, failed: 1, completed: 10, responseMs: 20 },
    { at: startMs - 3_000, passed: 0, blocked: 2, failed: 0, completed: 0, responseMs: 0 },
  ]
  expect(metrics).toEqual({
    app: 'shop',
    from: startMs - 302_000,
    to: startMs - 2_000,
    resources: [{ resource: '/pay', points }],
    total: 1,
    machines: 3,
    missing: [],
  })
  expect(await b.metrics('shop', ALL)).toEqual(metrics)
})

test('ranks resources by their calls on all nodes, and searches them', async () => {
  const { a, log } = await setUp('a', 'b')
  const calls = (resource: string, passed: number) => ({ at: -9, resource, passed })
  log(0, calls('left', 5), calls('GET_/Both', 4), calls('__total_inbound_traffic__', 9))
  log(1, calls('__proto__', 6), calls('GET_/Both', 4), calls('__cpu_usage__', 99))
  const names = async (query: object) => {
    const { resources, total } = await a.metrics('shop', { ...ALL, ...query })
    return [total, ...resources.map(({ resource }) => resource)]
  }
  expect(await names({})).toEqual([3, 'GET_/Both', '__proto__', 'left'])
  expect(await names({ limit: 1 })).toEqual([3, 'GET_/Both'])
  expect(await names({ search: ' both get| ' })).toEqual([1, 'GET_/Both'])
  expect(await names({ resource: 'GET|/Both' })).toEqual([1, 'GET_/Both'])
  expect(await names({ resource: 'lef' })).toEqual([0])
})

test('counts each line once, also if the machine writes a second late or in parts', async () => {
  const { a, clock, log, passed } = await setUp('a')
  log(0, pay(-9, 1), pay(-8, 2))
  await a.metrics('shop', ALL)
  await clock.advance(10_000)
  await a.metrics('shop', ALL)
  log(0, pay(-8, 20), pay(-7, 3))
  for (const _ of [1, 2]) {
    await clock.advance(1_000)
    expect(passed(await a.metrics('shop', ALL)).join(' ')).toBe('-9,1 -8,22 -7,3')
  }
})

test('reads a long log in pages', async () => {
  const { a, log, machine } = await setUp('a')
  const line = (n: number) => ({ at: Math.floor(n / 43) - 302, resource: `r${n % 43}`, passed: 1 })
  log(0, ...Array.from({ length: 43 * 300 }, (_, n) => line(n)))
  const { resources, missing } = await a.metrics('shop', ALL)
  const calls = resources.flatMap(({ points }) => points.map(({ passed }) => passed))
  expect([calls.length, new Set(calls), missing]).toEqual([43 * 300, new Set([1]), []])
  expect(machine(0).commands).toEqual(['clusterNode', 'metric', 'metric', 'metric'])
})

test('calls machines only for requests, once for many, and forgets the application', async () => {
  const { a, b, clock, log, machine, passed } = await setUp('a')
  log(0, pay(-9, 1))
  await Promise.all([a, b, a, b].map((node) => node.metrics('shop', ALL)))
  await b.metrics('shop', ALL)
  await clock.advance(VIEWED_APPS.forgetAfterMs)
  expect(machine(0).commands).toEqual(['clusterNode', 'metric'])
  machine(0).seconds = []
  expect(passed(await a.metrics('shop', ALL))).toEqual([])
})

test('has the same sums after a node is lost, and after it returns', async () => {
  const { a, clock, links, views, log, machine, passed } = await setUp('a', 'b')
  log(0, pay(-9, 1))
  log(1, pay(-9, 10))
  await a.metrics('shop', ALL)
  links.silent.add('b')
  expect(await a.metrics('shop', ALL)).toMatchObject({
    machines: 1,
    missing: [{ machine: machine(1).id, reason: 'The node b is not available.' }],
  })
  views.a = ['a', 'a']
  expect(passed(await a.metrics('shop', ALL))).toEqual([[-9, 11]])
  links.silent.clear()
  // Both nodes call the second machine, until the first has noticed the other.
  expect(passed(await a.metrics('shop', ALL))).toEqual([[-9, 11]])
  views.a = ['a', 'b']
  await clock.advance(1_000)
  const metrics = await a.metrics('shop', ALL)
  expect([passed(metrics), metrics.missing]).toEqual([[[-9, 11]], []])
})

test('keeps the calls of a machine that stops, and does not repeat them if it returns', async () => {
  const { a, clock, views, log, passed } = await setUp('a')
  log(0, pay(-9, 1))
  for (const caller of ['a', '', 'a']) {
    views.a = views.b = [caller]
    await clock.advance(1_000)
    const metrics = await a.metrics('shop', ALL)
    expect([passed(metrics), metrics.machines]).toEqual([[[-9, 1]], caller.length])
  }
})

test.each([-1_200, -10, 10, 8 * 3_600])('corrects a clock that is off by %d s', async (seconds) => {
  const { a, clock, log, machine, passed } = await setUp('a', 'a')
  machine(1).now = () => clock.wallMs() + seconds * 1_000 + 300
  log(0, pay(-9, 1))
  log(1, pay(seconds - 9, 10))
  expect(passed(await a.metrics('shop', ALL))).toEqual([[-9, 11]])
})

test('follows a clock that jumps ahead, and reports one that has gone back', async () => {
  const { a, clock, log, machine, passed } = await setUp('a')
  log(0, pay(-9, 1))
  await a.metrics('shop', ALL)
  machine(0).now = () => clock.wallMs() + 100_000
  log(0, pay(100, 2))
  await clock.advance(5_000)
  await a.metrics('shop', ALL)
  await clock.advance(5_000)
  expect(passed(await a.metrics('shop', ALL)).join(' ')).toBe('-9,1 0,2')
  machine(0).now = () => clock.wallMs()
  for (const _ of [1, 2, 3]) await clock.advance(25_000).then(() => a.metrics('shop', ALL))
  const metrics = await a.metrics('shop', ALL)
  expect(passed(metrics).join(' ')).toBe('-9,1 0,2')
  expect(metrics.missing[0]?.reason).toMatch(/clock has jumped/)
})

test('reads the answers of all versions, and names the machines that answer something else', async () => {
  const { a, machine, passed, startMs } = await setUp(...Array<string>(8).fill('a'))
  const at = startMs - 9_000
  const answers: [number, string, string?][] = [
    [200, 'No metrics'],
    [200, `${at}|/pay|1|0|1|0|5\r\n`],
    [200, `${at}|/pay|2|0|2|0|5|0\n`],
    [200, `${at}|/pay|4|0|4|0|5|0|0|1\n${at}|/pay|8\n`, 'some lines of its metrics are unreadable'],
    [200, '<html>', "the answer is not in Sentinel's format"],
    [400, 'Error when retrieving metrics', 'the answer has status 400'],
  ]
  const expected = answers.flatMap(([status, body, reason], index) => {
    machine(index).script = (name) => (name === 'metric' ? [status, body] : undefined)
    return reason ? [{ machine: machine(index).id, reason }] : []
  })
  machine(6).behavior = 'garbage'
  machine(7).behavior = 'flood'
  const metrics = await a.metrics('shop', ALL)
  expect([passed(metrics), metrics.machines, metrics.missing.length]).toEqual([[[-9, 7]], 3, 5])
  expect(metrics.missing).toEqual(expect.arrayContaining(expected))
})

test('names a machine that garbles names, and keeps its calls', async () => {
  const { a, log, machine, passed } = await setUp('a')
  machine(0).resources = ['/??']
  log(0, { ...pay(-9, 1), resource: '/??' })
  const missing = [{ machine: machine(0).id, reason: expect.stringContaining('garbles') }]
  const metrics = await a.metrics('shop', ALL)
  expect([passed(metrics), metrics.missing]).toEqual([[[-9, 1]], missing])
  expect(await a.resources('shop', ALL)).toMatchObject({ total: 1, missing })
})

test('waits once for a machine that hangs', async () => {
  const { a, clock, log, machine, passed } = await setUp('a', 'a')
  machine(1).behavior = 'hang'
  log(0, pay(-9, 1))
  const first = a.metrics('shop', ALL)
  await until('the hanging call', () => machine(1).commands[0])
  await clock.advance(1_000)
  await first
  // The clock stands still, so a request that waited again would never end.
  const metrics = await until('the other machine', async () => {
    const answer = await a.metrics('shop', ALL)
    return answer.machines === 1 ? answer : undefined
  })
  expect(passed(metrics)).toEqual([[-9, 1]])
  expect(metrics.missing).toEqual([{ machine: machine(1).id, reason: 'it has not answered yet' }])
  expect(machine(1).commands).toEqual(['clusterNode'])
})

test('a machine with too many resources leaves room for the others', async () => {
  const { a, clock, views, log, machine, passed } = await setUp('a', '')
  const names = Array.from({ length: 2_500 }, (_, n) => String(n).padEnd(1_000, 'x'))
  log(0, ...names.map((resource) => ({ at: -9, resource, passed: 1 })))
  log(1, pay(-9, 10))
  await Promise.all([a.metrics('shop', ALL), a.resources('shop', ALL)])
  views.a = views.b = ['a', 'a']
  await clock.advance(1_000)
  const missing = [{ machine: machine(0).id, reason: expect.stringMatching(/limit/) as string }]
  const metrics = await a.metrics('shop', { limit: 1 })
  expect([passed(metrics), metrics.missing]).toEqual([[[-9, 10]], missing])
  expect(await a.resources('shop', ALL)).toMatchObject({ total: 1, missing })
})

test('lists and searches the resources of all machines', async () => {
  const { a, b, clock, views, machine } = await setUp('a', 'b', 'b', 'b')
  machine(0).resources = ['/pay', 'GET|/Cart']
  machine(1).resources = ['/pay', '__proto__']
  machine(2).resources = ['/pay']
  machine(3).script = () => [200, '[null]']
  const all = await a.resources('shop', { limit: 2 })
  expect(all).toEqual({
    app: 'shop',
    resources: [
      { resource: '/pay', machines: 3 },
      { resource: 'GET|/Cart', machines: 1 },
    ],
    total: 3,
    missing: [{ machine: machine(3).id, reason: "the answer is not in Sentinel's format" }],
  })
  expect(await b.resources('shop', { limit: 2 })).toEqual(all)
  expect(await a.resources('shop', { ...ALL, search: 'cart get|' })).toMatchObject({ total: 1 })
  machine(0).resources = ['/pay']
  views.a = views.b = ['a', '', 'b', '']
  await clock.advance(5_000)
  const { resources } = await a.resources('shop', ALL)
  expect(resources).toEqual([{ resource: '/pay', machines: 2 }])
})

/** The three seconds from which the rates are computed at the start of a test. */
const steady = (second: Omit<SentinelSecond, 'at'>) => [-5, -4, -3].map((at) => ({ ...second, at }))

test('any node has the current activity of all machines, and of each', async () => {
  const { a, b, log, machine } = await setUp('a', 'b', 'b')
  log(0, pay(-6, 500), ...steady({ ...pay(0, 10), responseMs: 100 }), pay(-2, 500))
  log(1, ...steady({ resource: '/cart', passed: 50 }))
  log(1, ...steady({ ...pay(0, 30), blocked: 5, responseMs: 20 }))
  const sum = {
    resource: '/pay',
    passedQps: 40,
    blockedQps: 5,
    responseMs: 40,
    minutePassed: 1_120,
  }
  const all = await a.activity('shop', ALL)
  expect(all).toMatchObject({ resources: [sum, { passedQps: 50 }], machines: 3, missing: [] })
  expect(await b.activity('shop', ALL)).toEqual(all)
  expect(await a.activity('shop', { limit: 1, sort: 'passedQps' })).toMatchObject({
    resources: [{ resource: '/cart' }],
    total: 2,
  })
  expect(await a.activity('shop', { ...ALL, resource: '/pay' })).toMatchObject({
    resources: [sum],
    byMachine: [
      { machine: machine(1).id, passedQps: 30 },
      { machine: machine(0).id, passedQps: 10 },
      { machine: machine(2).id, passedQps: 0 },
    ],
  })
  expect(machine(0).commands).toEqual(['clusterNode', 'metric'])
})

test('the activity of one machine calls only that machine, and follows its clock', async () => {
  const { a, clock, log, machine } = await setUp('b', 'b')
  machine(0).now = () => clock.wallMs() + 3_600_000
  log(0, pay(3_597, 30), pay(3_598, 60))
  const read = (id: string) => a.activity('shop', { ...ALL, machine: id })
  for (const passedQps of [10, 30]) {
    expect(await read(machine(0).id)).toMatchObject({ resources: [{ passedQps }], missing: [] })
    await clock.advance(1_000)
  }
  expect(machine(1).commands).toEqual([])
  await expect(read('nobody')).rejects.toMatchObject({ code: 'instance_not_found' })
})

test('a machine that refuses the tree is missing only from the tree', async () => {
  const { a, log, machine } = await setUp('a', 'b', 'b')
  for (const index of [0, 1, 2]) log(index, ...steady(pay(0, 10)))
  machine(2).script = (name) => (name === 'jsonTree' ? [403, ''] : undefined)
  expect(await a.activity('shop', { ...ALL, view: 'tree', search: 'pay' })).toMatchObject({
    resources: [0, 1].map((depth) => ({ depth, passedQps: 20 })),
    missing: [{ machine: machine(2).id, reason: expect.stringContaining('refuses /jsonTree') }],
  })
  expect(await a.activity('shop', ALL)).toMatchObject({
    resources: [{ passedQps: 30 }],
    missing: [],
  })
})

test('the activity counts a machine once during a handover, and not after it has failed', async () => {
  const { a, clock, links, views, log, machine } = await setUp('a', 'b')
  log(0, pay(-9, 1))
  log(1, pay(-9, 10))
  const read = async () => {
    await clock.advance(5_000)
    const { resources, missing } = await a.activity('shop', ALL)
    return [resources[0]?.minutePassed, ...missing.map(({ reason }) => reason)]
  }
  views.b = ['b', 'b']
  expect(await read()).toEqual([1, 'another node is taking it over'])
  views.b = ['a', 'b']
  expect(await read()).toEqual([11])
  machine(1).script = (name) => (name === 'metric' ? [400, ''] : undefined)
  expect(await read()).toEqual([11, expect.stringContaining('rates may be too low')])
  machine(1).script = () => [200, '<html>']
  expect(await read()).toEqual([1, "the answer is not in Sentinel's format"])
  links.silent.add('b')
  expect(await read()).toEqual([1, 'The node b is not available.'])
})

test('machines with 6,000 resources each are complete, and are read less often', async () => {
  const { a, clock, machine } = await setUp('a', 'a', 'a', 'a')
  const resources = Array.from({ length: 6_000 }, (_, at) => `/orders/${at}`)
  for (const index of [0, 1, 2, 3]) machine(index).resources = resources
  expect(await a.activity('shop', ALL)).toMatchObject({ total: 6_000, machines: 4, missing: [] })
  await clock.advance(1_000)
  await a.activity('shop', ALL)
  expect(machine(0).commands).toEqual(['clusterNode', 'metric'])
})

test('a process that reports the log of its neighbour is named, and has its own rates', async () => {
  const { a, clock, startMs, hostnames, log, machine } = await setUp('a', 'b')
  hostnames.push('web-1', 'web-1')
  for (const index of [0, 1]) log(index, ...steady(pay(0, 2)))
  const own = JSON.stringify([{ resource: '/pay', oneMinutePass: 1_200, timestamp: startMs }])
  machine(1).script = (name) => (name === 'metric' ? undefined : [200, own])
  const missing = [{ machine: machine(1).id, sharedLog: true }]
  expect(await a.activity('shop', ALL)).toMatchObject({ resources: [{ passedQps: 22 }], missing })
  expect(await a.metrics('shop', ALL)).toMatchObject({ missing })
  machine(1).script = () => undefined
  await clock.advance(5_000)
  expect(await a.activity('shop', ALL)).toMatchObject({ missing: [] })
  expect(await a.metrics('shop', ALL)).toMatchObject({ missing: [] })
})
