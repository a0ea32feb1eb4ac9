import { start } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { FakeHeap } from '../../testing/fake-heap.ts'
import { recordingLog } from '../../testing/observers/recording-log.ts'
import { GROWTHS } from './marks.ts'
import { MemoryRoom } from './memory-room.ts'
import { WorkingMemory } from './working-memory.ts'

const MIB = 1_024 ** 2

const NO_CONTENTS = {
  keys: 0,
  keyBytes: 0,
  largeValueBytes: 0,
  historyBytes: 0,
  resourceBytes: 0,
  sentinelBytes: 0,
  holders: 0,
  coordinationBytes: 0,
}

interface Other {
  readonly state: 'alive' | 'lost' | 'removed'
  readonly isStopped?: boolean
  readonly metadata: Readonly<Record<string, string>>
}

const running = (limitMib: number, memoryFull?: string): Other => ({
  state: 'alive',
  metadata: { memoryLimit: String(limitMib * MIB), ...(memoryFull && { memoryFull }) },
})

/** A node with a limit of 100 MiB. */
function setUp({ isShared = true, machineMib = 100 } = {}) {
  const [heap, clock, { log, lines }] = [new FakeHeap(), new FakeClock(), recordingLog()]
  const others = new Map<string, Other>()
  const workingMemory = new WorkingMemory(100 * MIB)
  // Without room in the reserves, each mark refuses its kind.
  const contents = { ...NO_CONTENTS, holders: 10_000 }
  const usage = {
    isReloading: false,
    isBehind: false,
    contents: () => contents,
    holdersOf: (principal: string) => (principal === 'leaking' ? contents.holders : 0),
  }
  const room = new MemoryRoom({
    heap,
    workingMemory,
    instances: {
      place: { node: 'n1', env: 'default', zone: 'z1', sites: 'all' },
      metadataOfNode: (node) => others.get(node)?.metadata ?? {},
    },
    machineLimitBytes: machineMib * MIB,
    instanceCounts: { total: 0 },
    catalog: { isShared, usage },
    cluster: { members: () => [...others].map(([id, other]) => ({ id, ...other })) },
    onRefusal: () => {},
    clock,
    log,
  })
  const announced: (string | undefined)[] = []
  room.metadataChanges.add(() => announced.push(room.metadata['memoryFull']))
  const refusedAfter = async (ms: number) => {
    await clock.advance(ms)
    return GROWTHS.filter((growth) => room.refuses(growth))
  }
  const refusedAt = (liveMib: number) => {
    heap.liveBytes = liveMib * MIB
    return refusedAfter(3_000)
  }
  const parts = { heap, room, workingMemory, others, lines, announced, refusedAfter, refusedAt }
  return Object.assign(start(room), parts, { contents, usage })
}

test('warns first, and then refuses data, leases and instances in this order', async () => {
  await using t = setUp()
  expect(await t.refusedAt(39)).toEqual([])
  expect(t.lines).toEqual([])
  expect(await t.refusedAt(41)).toEqual([])
  expect(t.lines).toEqual([expect.stringMatching(/^warn: memory is running out.*reached 40 %/)])
  expect(await t.refusedAt(51)).toEqual(['data'])
  expect(await t.refusedAt(66)).toEqual(['data', 'leases'])
  expect(await t.refusedAt(76)).toEqual(['data', 'leases', 'instances'])
  expect(t.announced).toEqual(['data', 'leases', 'instances'])
})

test('working memory causes no refusal, and hides no leak', async () => {
  await using t = setUp()
  t.workingMemory.add('waiters', { heldBytes: 30 * MIB, release() {} })
  expect(await t.refusedAt(79)).toEqual([])
  expect([t.room.liveBytes, t.room.storedBytes]).toEqual([79 * MIB, 49 * MIB])
  expect(await t.refusedAt(82)).toEqual(['data'])
})

test('working memory that is freed during a collection does not count as stored data', async () => {
  await using t = setUp()
  const holder = { heldBytes: 40 * MIB, release() {} }
  t.workingMemory.add('unreadAnswers', holder)
  await t.refusedAt(60)
  t.heap.startCollection()
  await t.refusedAfter(100)
  holder.heldBytes = 0
  t.heap.startCollection()
  t.heap.collectByItself()
  t.heap.startCollection()
  expect(await t.refusedAfter(1_000)).toEqual([])
})

test('an earlier peak of working memory hides no stored data', async () => {
  await using t = setUp()
  const holder = { heldBytes: 40 * MIB, release() {} }
  t.workingMemory.add('unreadAnswers', holder)
  await t.refusedAt(60)
  holder.heldBytes = 0
  expect(await t.refusedAt(55)).toEqual(['data'])
})

test('growing data displaces working memory, although no mark is near', async () => {
  await using t = setUp()
  const released: number[] = []
  t.workingMemory.add('cachedAnswers', { heldBytes: 60 * MIB, release: (n) => released.push(n) })
  await t.refusedAt(70)
  expect(released).toEqual([])
  await t.refusedAt(90)
  expect(released.at(-1)).toBeCloseTo(5 * MIB)
})

test('garbage causes a collection, and no refusal', async () => {
  await using t = setUp()
  t.heap.garbageBytes = 70 * MIB
  expect(await t.refusedAt(20)).toEqual([])
  expect([t.heap.collections, t.room.liveBytes, t.lines]).toEqual([1, 20 * MIB, []])
})

test('buffers that are freed shortly after a collection cause no refusal', async () => {
  await using t = setUp()
  await t.refusedAt(20)
  t.heap.collectByItself(60 * MIB)
  expect(await t.refusedAfter(100)).toEqual([])
})

test('a node with room asks for no collection, and learns from those of V8', async () => {
  await using t = setUp()
  await t.refusedAt(20)
  t.heap.collectByItself()
  t.heap.garbageBytes = 15 * MIB
  await t.refusedAfter(60_000)
  expect([t.heap.collections, t.room.liveBytes]).toEqual([0, 20 * MIB])
})

test('waits for a running collection, which another request would finish in one pause', async () => {
  await using t = setUp()
  t.heap.startCollection()
  t.heap.liveBytes = 55 * MIB
  expect(await t.refusedAfter(2_500)).toEqual([])
  expect([t.heap.collections, t.heap.pauses]).toEqual([0, 0])
  t.heap.collectByItself()
  expect(await t.refusedAfter(200)).toEqual(['data'])
})

test.for([
  ['could reach a mark', 35, 0, 1],
  ['could fill the node', 25, 45, 1],
  ['does no harm', 25, 0, 0],
] as const)(
  'an overdue collection whose garbage %s causes no refusal',
  async ([, garbageMib, workingMib, pauses]) => {
    await using t = setUp()
    t.workingMemory.add('waiters', { heldBytes: workingMib * MIB, release() {} })
    await t.refusedAt(20 + workingMib)
    t.heap.startCollection()
    t.heap.garbageBytes = garbageMib * MIB
    await t.refusedAfter(3_500)
    t.heap.collectByItself(t.heap.garbageBytes)
    expect(await t.refusedAfter(200)).toEqual([])
    expect([t.heap.pauses, t.announced]).toEqual([pauses, []])
  },
)

test('requests no routine collection right after one that V8 has started', async () => {
  await using t = setUp()
  t.heap.liveBytes = 41 * MIB
  t.heap.collectByItself()
  await t.refusedAfter(1_900)
  expect(t.heap.collections).toBe(0)
  await t.refusedAfter(300)
  expect(t.heap.collections).toBe(1)
})

test('a fast leak is refused without waiting for the rest between collections', async () => {
  await using t = setUp()
  t.heap.liveBytes = 41 * MIB
  await t.refusedAfter(300)
  t.heap.liveBytes = 52 * MIB
  expect(await t.refusedAfter(300)).toEqual(['data'])
})

test('an idle node recovers after deletes, once it is clearly below the mark', async () => {
  await using t = setUp()
  await t.refusedAt(52)
  t.heap.garbageBytes = 4 * MIB
  expect(await t.refusedAt(48)).toEqual(['data'])
  t.heap.garbageBytes = 28 * MIB
  expect(await t.refusedAt(20)).toEqual([])
  expect(t.announced).toEqual(['data', undefined])
  expect(t.lines.at(-1)).toContain('info: the node has enough memory again')
})

test('the fullest node decides, and the refusal names it', async () => {
  await using t = setUp()
  t.others.set('old', { state: 'alive', metadata: { calls: 'current' } })
  t.others.set('n2', running(64, 'leases')).set('n3', running(80, 'data'))
  expect(await t.refusedAt(10)).toEqual(['data', 'leases'])
  expect(() => t.room.check('data')).toThrow(/node n2 has reached 65 % .* of 64 MiB/)
  // Otherwise two nodes would keep each other full.
  expect(t.announced).toEqual([])
  t.others.set('n2', running(64)).set('n3', running(80))
  expect(await t.refusedAt(10)).toEqual([])
})

test('a node with a separate catalog decides only when it takes no instances', async () => {
  await using t = setUp({ isShared: false })
  t.others.set('n2', running(64, 'leases'))
  expect(await t.refusedAt(10)).toEqual([])
  t.others.set('n2', running(64, 'instances'))
  expect(await t.refusedAt(10)).toContain('instances')
})

test.for<Other>([
  { state: 'removed', metadata: {} },
  { state: 'alive', metadata: { calls: 'current' } },
  running(100),
])('the limit of a stopped node holds until it is %j', async (later) => {
  await using t = setUp()
  t.others.set('n2', running(60))
  expect(await t.refusedAt(31)).toEqual([])
  t.others.set('n2', { state: 'removed', isStopped: true, metadata: {} })
  expect(await t.refusedAt(31)).toEqual(['data'])
  expect(t.room.fullest.node).toBe('n2')
  t.others.set('n2', later)
  expect(await t.refusedAt(31)).toEqual([])
})

test('a restore must fit beside what is live, on the smallest node', async () => {
  await using t = setUp()
  await t.refusedAt(20)
  t.heap.garbageBytes = 15 * MIB
  await t.room.checkRestore(65 * MIB)
  t.others.set('n2', running(80))
  await t.refusedAt(20)
  await expect(t.room.checkRestore(65 * MIB)).rejects.toMatchObject({
    code: 'engine_full',
    message: expect.stringMatching(/content; give the nodes more memory\.$/),
    details: { reason: 'memory', node: 'n2', neededBytes: 65 * MIB, freeBytes: 48 * MIB },
  })
})

test('the refusal of a restore advises deleting if that would make room', async () => {
  await using t = setUp()
  await t.refusedAt(35)
  Object.assign(t.contents, { keyBytes: 10 * MIB, resourceBytes: 5 * MIB })
  await expect(t.room.checkRestore(65 * MIB)).rejects.toThrow('delete keys or resources first')
})

test('leases and locks are refused only once they have used up their reserves', async () => {
  await using t = setUp()
  const holderOf = (principal: string) => () =>
    t.room.check('leases', () => ({ kind: 'holder', principals: ['other', principal] }))
  const lock = () => t.room.check('leases', () => ({ kind: 'coordination' }))
  Object.assign(t.contents, { holders: 4_095, coordinationBytes: 4 * MIB - 1 })
  expect(await t.refusedAt(90)).toEqual(['data', 'instances'])
  expect(holderOf('leaking')).not.toThrow()

  t.contents.holders += 1
  expect(t.room.refuses('leases')).toBe(true)
  expect(holderOf('leaking')).toThrow('new leases, sessions or locks')
  expect(holderOf('modest')).not.toThrow()
  expect(lock).not.toThrow()

  Object.assign(t.contents, { holders: 0, coordinationBytes: 4 * MIB })
  expect(t.room.refuses('leases')).toBe(true)
  expect(lock).toThrow('new leases, sessions or locks')
})

test('the nodes of a catalog divide the reserve for keys, which a recovery refills', async () => {
  await using t = setUp()
  const write = (name: string) => () => {
    const keys = [{ name, bytes: MIB, currentBytes: () => 0 }]
    return t.room.check('data', () => ({ kind: 'keys', principal: 'pay', keys }))
  }
  t.others.set('n2', running(100))
  await t.refusedAt(55)
  expect(write('a')).not.toThrow()
  await t.refusedAt(70)
  expect(write('b')).toThrow('new keys')
  t.others.clear()
  await t.refusedAt(20)
  await t.refusedAt(55)
  for (const name of ['b', 'c']) expect(write(name)).not.toThrow()
  expect(write('d')).toThrow('new keys')
})

test.for([
  [1_000, ['data']],
  [130, ['data', 'leases']],
  [100, ['data', 'leases', 'instances']],
] as const)(
  'large values stop leases and instances only if they fill a machine of %d MiB',
  async ([machineMib, refused]) => {
    await using t = setUp({ machineMib })
    t.contents.largeValueBytes = 70 * MIB
    expect(await t.refusedAt(90)).toEqual(refused)
    expect(await t.refusedAt(146)).toContain('instances')
  },
)

test('large values that were deleted do not count as heap until they are collected', async () => {
  await using t = setUp({ machineMib: 1_000 })
  t.contents.largeValueBytes = 70 * MIB
  await t.refusedAt(90)
  t.contents.largeValueBytes = 0
  t.heap.garbageBytes = 70 * MIB
  expect(await t.refusedAt(20)).toEqual([])
  expect(t.announced).toEqual(['data', undefined])
})

test.for([
  [1_000, false],
  [100, true],
] as const)(
  'large values leave the heap to the readers, if the machine has room: %i MiB',
  async ([machineMib, areEnded]) => {
    await using t = setUp({ machineMib })
    const released: number[] = []
    t.workingMemory.add('waiters', { heldBytes: 20 * MIB, release: (n) => released.push(n) })
    t.contents.largeValueBytes = 70 * MIB
    await t.refusedAt(110)
    t.contents.largeValueBytes = 0
    t.heap.garbageBytes = 70 * MIB
    await t.refusedAt(40)
    expect(released.length > 0).toBe(areEnded)
  },
)

test('a second view of the catalog does not make the node full', async () => {
  await using t = setUp()
  await t.refusedAt(48)
  t.usage.isReloading = true
  expect(await t.refusedAt(78)).toEqual([])
  t.usage.isReloading = false
  t.heap.garbageBytes = 30 * MIB
  await t.refusedAt(48)
  expect(t.announced).toEqual([])
  expect(await t.refusedAt(51)).toEqual(['data'])
})

test('a node that is still full after it has loaded a new view announces that', async () => {
  await using t = setUp()
  t.usage.isReloading = true
  await t.refusedAt(55)
  t.usage.isReloading = false
  expect(await t.refusedAt(55)).toEqual(['data'])
})
