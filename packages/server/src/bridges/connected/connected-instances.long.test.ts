import { start } from '@rollcall/runtime'
import { expect, test, vi } from 'vitest'
import { setUpPlane, type PlaneSetUp } from '../../testing/instances/plane-harness.ts'
import { ConnectedInstances } from './connected-instances.ts'
import { TestConnection, WEB } from './testing/connection.ts'

const HOUR_MS = 3_600_000

function setUp(options?: PlaneSetUp) {
  const it = setUpPlane(options)
  const connected = new ConnectedInstances({ instances: it.plane, clock: it.clock })
  const lists: string[][] = []
  it.plane.subscribeAll(() => lists.push(it.ids()))
  return {
    ...it,
    connected,
    /** The ids after each visible change. */
    lists,
    connect: () => new TestConnection(connected),
    explain: () => it.plane.explain({ ...WEB, id: 'a' }).sentence.replaceAll(/20\S+Z/g, 'TIME'),
    /** Drops the record of an instance without a cancel. */
    lose: (id: string) => it.plane.core.drop(it.entry({ id }) ?? expect.unreachable()),
    /** Lets connections answer. */
    settle: () => it.clock.advance(0),
  }
}

const idsUpTo = (count: number) => Array.from({ length: count }, (_, at) => `i${at}`)

test('an instance lives without heartbeats, and ends when its connection closes', async () => {
  const it = setUp()
  const connection = it.connect().register(['a'])
  it.run(3 * HOUR_MS)
  expect(it.lists).toEqual([['a']])
  expect(it.explain()).toContain(
    `It is tied to its client's connection to node "n1", and is cancelled when that connection closes.`,
  )
  connection.close()
  expect(it.ids()).toEqual([])
  expect(it.explain()).toBe(
    'Instance "a" of "web" was cancelled at TIME, because its connection to node "n1" closed. It returns when its client registers it again.',
  )
  it.run(1_000)
  const { sentences } = await it.plane.lookBack({ ...WEB, at: it.clock.wallMs() })
  expect(sentences).toContain(
    '1 of them was cancelled because its connection to node "n1" closed: a.',
  )
})

test('explain tells a deregistration from a close', async () => {
  const it = setUp()
  await it.connect().register(['a']).cancel()
  expect(it.explain()).toContain('at TIME, by its client, on its connection to node "n1".')
})

test('protection holds no instance whose connection has closed', () => {
  const it = setUp()
  const connections = idsUpTo(40).map((id) => it.connect().register([id]))
  it.run(120_000)
  for (const connection of connections.slice(0, 20)) connection.close()
  for (const connection of connections.slice(20)) connection.close('reset')
  expect(it.ids()).toHaveLength(20)
  it.run(30_000)
  expect(it.plane.stats()).toMatchObject({ shown: 0, held: 0 })
})

test('a registration replaces those of its connection in the same service', () => {
  const it = setUp()
  const connection = it.connect().register(['a', 'b']).register(['x'], {}, 'db')
  connection.register(['b', 'c', 'c'])
  expect([it.ids(), it.ids({ service: 'db' })]).toEqual([['b', 'c'], ['x']])
  expect(it.events({ id: 'b' })).toEqual(['registered'])
  connection.close()
  expect(it.plane.stats().shown).toBe(0)
})

test('a batch that is refused changes nothing', () => {
  const it = setUp({ limits: { instancesMax: 3 } })
  const connection = it.connect().register(['a'])
  const instances = [
    { id: 'b', facts: { addresses: [] } },
    { id: 'c', facts: { addresses: ['http://10.0.0.1:99999'] } },
  ]
  expect(() => it.connected.register({ ...WEB, connection, instances })).toThrow('port 99999')
  expect(() => connection.register(['a', 'b', 'c', 'd'])).toThrow('limits.instancesMax')
  expect(() => connection.register(idsUpTo(1_001))).toThrow('registrations in one request')
  expect(() => connection.register(['b'], {}, 'infra.discovery')).toThrow('reserved')
  expect(it.lists).toEqual([['a']])
})

test('connections that repeat one instance count against the limit of the node', () => {
  const it = setUp({ limits: { instancesMax: 2 } })
  it.connect().register(['a'])
  it.connect().register(['a']).register(['a'])
  expect(() => it.connect().register(['a'])).toThrow('limits.instancesMax')
})

test('the close of an old connection leaves what a new one has registered', () => {
  const it = setUp()
  const old = it.connect().register(['a'])
  const next = it.connect().register(['a'])
  old.close()
  it.run(60_000)
  expect(it.lists).not.toContainEqual([])
  next.close()
  expect(it.ids()).toEqual([])
})

test('a client that moves twice keeps its instance, unless it dies or has settled', () => {
  const it = setUp()
  const move = (id: string) => {
    it.connect().register([id]).close('reset')
    return it.connect().register([id])
  }
  it.connect().register(['new']).close('left')
  move('dead').close('lost')
  const settled = move('settled')
  move('moving').close('left')
  it.run(5_000)
  expect(it.ids()).toEqual(['settled', 'moving'])
  it.run(25_000)
  settled.close('left')
  expect(it.ids()).toEqual([])
})

test.each(['close', 'cancel'] as const)(
  'after a %s, another connection with the same instance takes it over without a gap',
  async (end) => {
    const it = setUp()
    const first = it.connect().register(['a'], { version: '1' })
    it.connect().register(['a'], { version: '2' })[end]()
    await it.settle()
    it.run(60_000)
    expect(it.lists).not.toContainEqual([])
    expect(it.shown()?.record.content.version).toBe('1')
    first.close()
    expect(it.ids()).toEqual([])
  },
)

test('a half-open connection delays the end by a second, and does not revive the instance', async () => {
  const it = setUp()
  it.connect().register(['a']).isHalfOpen = true
  it.connect().register(['a']).close()
  await it.clock.advance(1_000)
  expect(it.ids()).toEqual([])
  it.run(10_000)
  await it.settle()
  expect(it.ids()).toEqual([])
})

test('a cancel of an operator holds until a client registers again', async () => {
  const it = setUp({ limits: { tombstonesMax: 1 } })
  it.connect().register(['a'])
  const connection = it.connect().register(['a'])
  it.plane.cancel(it.ref())
  await it.settle()
  // Pushes out the tombstone.
  it.connect().register(['b']).close()
  it.run(10_000)
  await it.settle()
  expect(it.ids()).toEqual([])
  connection.register(['a'])
  it.run(60_000)
  expect(it.ids()).toEqual(['a'])
})

test('an instance that is missing for any other reason is registered again', async () => {
  const it = setUp()
  it.connect().register(['a'], { version: '1' })
  it.lose('a')
  expect(it.ids()).toEqual([])
  await it.settle()
  expect(it.shown()?.record.content.version).toBe('1')
})

test('a drain holds through a registration, a close and a new connection', () => {
  const it = setUp()
  const connection = it.connect().register(['a'])
  it.plane.set(it.ref(), { statusOverride: 'out_of_service' })
  connection.register(['a'], { version: '2' }).close()
  it.connect().register(['a'])
  expect(it.shown()?.record.override?.value).toBe('out_of_service')
})

test('a patch holds through reconnects and registrations, until the client deregisters', async () => {
  const it = setUp()
  const facts = { weight: 5, metadata: { from: 'client' } }
  it.connect().register(['a'], facts).close('reset')
  it.plane.set(it.ref(), { weight: 1, metadata: { by: 'operator' } })
  const next = it.connect().register(['a'], facts)
  const patched = { weight: 1, metadata: { from: 'client', by: 'operator' } }
  expect(it.shown()?.record.content).toMatchObject(patched)
  next.register(['a'], { weight: 5 })
  expect(it.shown()?.record.content).toMatchObject({ weight: 1, metadata: { by: 'operator' } })
  next.close()
  const last = it.connect().register(['a'], facts)
  expect(it.shown()?.record.content).toMatchObject(patched)
  await last.cancel()
  it.connect().register(['a'], facts)
  expect(it.shown()?.record.content).toMatchObject({ ...facts, clientValues: '' })
})

test('a client that the node has sent away has 25 s to register again', () => {
  const it = setUp()
  it.connect().register(['a', 'b']).close('reset')
  it.run(24_000)
  it.connect().register(['a'])
  expect(it.ids()).toEqual(['a', 'b'])
  it.run(6_000)
  expect(it.ids()).toEqual(['a'])
})

test('a close after a long stall gives the client time to register elsewhere', () => {
  const it = setUp()
  const [early, late] = [it.connect().register(['a']), it.connect().register(['b'])]
  it.stall(60_000)
  early.close()
  it.run(20_000)
  late.close()
  expect(it.ids()).toEqual(['a'])
  it.run(15_000)
  expect(it.ids()).toEqual([])
})

test('a node that stops cancels nothing', async () => {
  const it = setUp()
  const connection = it.connect().register(['a'])
  await start(it.connected)[Symbol.asyncDispose]()
  connection.close()
  expect(it.ids()).toEqual(['a'])
})

test('without instances there is no timer', () => {
  const it = setUp()
  it.connect().register(['a']).close()
  it.run(5_000)
  const after = vi.spyOn(it.clock, 'after')
  it.run(60_000)
  expect(after).not.toHaveBeenCalled()
})

test('listens to the plane only while it has instances, and not after a stop', async () => {
  const it = setUp()
  const subscribeAll = it.plane.subscribeAll.bind(it.plane)
  let listeners = 0
  vi.spyOn(it.plane, 'subscribeAll').mockImplementation((listener) => {
    const unsubscribe = subscribeAll(listener)
    listeners += 1
    return () => {
      listeners -= 1
      unsubscribe()
    }
  })
  const connection = it.connect().register(['a', 'b'])
  expect(listeners).toBe(1)
  connection.close()
  it.run(5_000)
  expect(listeners).toBe(0)
  it.connect().register(['a'])
  expect(listeners).toBe(1)
  await start(it.connected)[Symbol.asyncDispose]()
  it.connect().register(['b'])
  expect(listeners).toBe(0)
})

/** Each reading of the clock takes a whole slice, and the next slice runs when the test says so. */
function setUpSlices() {
  const it = setUpPlane()
  const turns: (() => void)[] = []
  let workedMs = 0
  const clock = {
    wallMs: () => it.clock.wallMs(),
    sleep: () => expect.unreachable(),
    monotonicMs: () => (workedMs += 10),
    after: (ms: number, act: () => void) =>
      ms > 0 ? it.clock.after(ms, act) : (turns.push(act), () => {}),
  }
  const connected = new ConnectedInstances({ instances: it.plane, clock })
  return { it, turns, connect: () => new TestConnection(connected) }
}

test('a close during a long sweep does not wait for all of it', () => {
  const { it, turns, connect } = setUpSlices()
  connect().register(idsUpTo(640))
  const last = connect().register(['a'])
  it.run(5_000)
  last.close()
  expect(turns).toHaveLength(1)
  let count = 0
  for (; it.shown() && turns.length > 0; count += 1) turns.shift()?.()
  // A slice has 64 visits, and the sweep has queued 256.
  expect(count).toBe(4)
})

test('a sweep and a close work in slices', () => {
  const { it, turns, connect } = setUpSlices()
  const connection = connect()
  const renewed = () => idsUpTo(640).filter((id) => it.entry({ id })?.renewalGapMs !== 0).length
  const finish = () => {
    while (turns.length > 0) turns.shift()?.()
  }
  connection.register(idsUpTo(640))
  it.run(5_000)
  expect(renewed()).toBe(64)
  finish()
  expect(renewed()).toBe(640)
  connection.close()
  expect(it.ids()).toHaveLength(640 - 64)
  finish()
  expect(it.ids()).toEqual([])
})

test('a request reports the instances that it has registered, changed and cancelled', async () => {
  const it = setUp()
  const request = { ...WEB, connection: it.connect() }
  const change = async (...ids: string[]) => {
    const instances = ids.map((id) => ({ id, facts: { addresses: [] } }))
    const { registered, cancelled } = await it.connected.register({ ...request, instances })
    return [registered, cancelled].map((keys) => keys.map(({ id }) => id))
  }
  expect(await change('a', 'b')).toEqual([['a', 'b'], []])
  expect(await change('b', 'c')).toEqual([['c'], ['a']])
  it.connect().register(['b'])
  expect(it.connected.heldBy(request)).toMatchObject([{ id: 'c' }])
  expect(await it.connected.cancel(request)).toMatchObject([{ id: 'c' }])
  expect(it.ids()).toEqual(['b'])
  // Without a cancel, the answer does not wait for another node.
  expect(it.connected.cancel(request)).toEqual([])
})

test('a request may have 1,000 instances', () => {
  const it = setUp()
  it.connect().register(idsUpTo(1_000))
  expect(it.ids()).toHaveLength(1_000)
})

test('instances that a connection has cancelled no longer count against the limit', () => {
  const it = setUp({ limits: { instancesMax: 2 } })
  const connection = it.connect().register(['a', 'b'])
  void connection.cancel()
  it.connect().register(['c'])
  it.connect().register(['c'])
  expect(() => connection.register(['c'])).toThrow('limits.instancesMax')
  connection.register([]).close()
  expect(() => it.connect().register(['c'])).toThrow('limits.instancesMax')
})

test('a deregistration records its principal, and ends an override of its own protocol', async () => {
  const it = setUp()
  const connection = it.connect().register(['a'])
  it.plane.set(it.ref(), { statusOverride: 'out_of_service', protocol: 'nacos' })
  await it.connected.cancel({ ...WEB, connection, protocol: 'nacos', principal: 'pay' })
  expect(it.record()?.life?.principal).toBe('pay')
  expect(it.record()?.override?.value).toBeNull()
})

test('a client that registers again on its new connection is still moving', () => {
  const it = setUp()
  it.run(60_000)
  it.connect().register(['a']).close('reset')
  it.connect().register(['a']).register(['a']).close('left')
  it.run(24_000)
  expect(it.ids()).toEqual(['a'])
  it.run(1_000)
  expect(it.ids()).toEqual([])
})

test.each([
  [14_000, ['a']],
  [15_000, []],
])('a close %d ms after a long stall leaves %j', (afterMs, ids) => {
  const it = setUp()
  const connection = it.connect().register(['a'])
  it.stall(60_000)
  it.run(afterMs)
  connection.close()
  expect(it.ids()).toEqual(ids)
})

test('a closed connection takes over no instance, and registers none again', async () => {
  const it = setUp()
  it.connect().register(['a', 'b']).close('reset')
  it.connect().register(['a']).close()
  expect(it.ids()).toEqual(['b'])
  it.lose('b')
  await it.settle()
  expect(it.ids()).toEqual([])
})

/** Lets the test answer for a connection, and returns a function for each question so far. */
function questionsTo(connection: TestConnection): ((isAlive: boolean) => void)[] {
  const questions: ((isAlive: boolean) => void)[] = []
  connection.answers = () => new Promise((resolve) => void questions.push(resolve))
  return questions
}

type Meanwhile = (it: ReturnType<typeof setUp>, connection: TestConnection) => unknown

test.each<[string, Meanwhile, version: string | undefined]>([
  ['nothing happens', () => {}, '1'],
  ['the client deregisters', (_, connection) => connection.cancel(), undefined],
  ['the node sends the client away', (_, connection) => connection.close('reset'), undefined],
  ['the node stops', (it) => start(it.connected)[Symbol.asyncDispose](), undefined],
  ['another client registers it', (it) => it.register({}, { version: '2' }), '2'],
])('asks once for a missing instance; before the answer, %s', async (_, meanwhile, version) => {
  const it = setUp()
  const connection = it.connect().register(['a'], { version: '1' })
  const questions = questionsTo(connection)
  it.lose('a')
  await it.settle()
  it.run(10_000)
  expect(questions).toHaveLength(1)
  await meanwhile(it, connection)
  questions[0]?.(true)
  await it.settle()
  expect(it.shown()?.record.content.version).toBe(version)
})

test('does not ask a connection whose instance another client has', async () => {
  const it = setUp()
  const questions = questionsTo(it.connect().register(['a']))
  const between = it.connect().register(['a'])
  it.connect().register(['a'])
  between.close()
  it.run(10_000)
  await it.settle()
  expect(questions).toEqual([])
})

test('a missing instance returns when a full node has room again', async () => {
  const it = setUp({ limits: { instancesMax: 1 } })
  it.connect().register(['a'])
  it.lose('a')
  it.register({ id: 'b' })
  await it.settle()
  expect(it.ids()).toEqual(['b'])
  it.plane.cancel(it.ref({ id: 'b' }))
  it.run(5_000)
  await it.settle()
  expect(it.ids()).toEqual(['a'])
})

test.for<[string, Meanwhile, boolean, version: string | undefined]>([
  ['it closes', () => {}, false, undefined],
  ['a third has registered', (_, third) => third.register(['a'], { version: '3' }), true, '3'],
  ['the node has stopped', (it) => start(it.connected)[Symbol.asyncDispose](), true, '2'],
])('an earlier connection does not take over if %s', async ([, meanwhile, isAlive, version]) => {
  const it = setUp()
  const questions = questionsTo(it.connect().register(['a'], { version: '1' }))
  it.connect().register(['a'], { version: '2' }).close()
  await meanwhile(it, it.connect())
  questions[0]?.(isAlive)
  await it.settle()
  expect(it.shown()?.record.content.version).toBe(version)
})

test('its timers do not keep the process alive', () => {
  const it = setUp()
  const { pending } = it.clock
  it.connect().register(['a']).isHalfOpen = true
  expect(it.clock.pending).toBe(pending)
  it.run(5_000)
  it.connect().register(['a']).close()
  expect(it.clock.pending).toBe(pending)
})

test('a client that repeats its registration on the same connection has not moved', () => {
  const it = setUp()
  it.connect().register(['a']).register(['a']).close('left')
  expect(it.ids()).toEqual([])
})

test('a deregistration is answered only after its cancel has been sent', async () => {
  const it = setUp()
  let ship = () => {}
  vi.spyOn(it.plane, 'shipped').mockReturnValue(new Promise((resolve) => (ship = resolve)))
  let isAnswered = false
  void Promise.resolve(it.connect().register(['a']).cancel()).then(() => (isAnswered = true))
  await it.settle()
  expect(isAnswered).toBe(false)
  ship()
  await it.settle()
  expect(isAnswered).toBe(true)
})

test('the hold of a closed connection ends at the next sweep after its client has moved', () => {
  const it = setUp({ limits: { instancesMax: 2 } })
  it.connect().register(['a']).close('reset')
  it.connect().register(['a'])
  it.run(5_000)
  it.connect().register(['b'])
  expect(it.ids()).toEqual(['a', 'b'])
})

test('a node without connections can cancel nothing, and can stop', async () => {
  const it = setUp()
  expect(it.connect().cancel()).toEqual([])
  await expect(start(it.connected)[Symbol.asyncDispose]()).resolves.toBeUndefined()
})
