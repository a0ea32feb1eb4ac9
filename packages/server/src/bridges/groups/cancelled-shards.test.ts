import { expect, test } from 'vitest'
import type { GroupSpec } from '../../catalog/index.ts'
import { ConnectedRecords, type FactsRequest } from '../../instances/index.ts'
import { setUpGroup } from '../../testing/catalog/group-harness.ts'

const ID = 'db-1'
const FIRST = { addresses: ['http://10.0.0.1:80'] }
const SECOND = { addresses: ['http://10.0.0.2:80'] }
/** Longer than the debounce of the group, and than the interval at which machines are read. */
const SETTLE_MS = 2_500
const LAPSE_MS = 95_000

type Harness = Awaited<ReturnType<typeof setUpGroup>>

/** A worker owns the shard that `appear` creates, and has saved the checkpoint "old". */
async function setUp(
  spec: Partial<GroupSpec> = {},
  appear = (t: Harness): unknown => t.instances.register({ id: ID }, FIRST),
) {
  const t = await setUpGroup({ source: { service: 'web' }, ...spec })
  let coordinator = t.coordinator('n1')
  await t.pass(1_500)
  const worker = await t.join('a')
  await appear(t)
  await t.pass(SETTLE_MS, worker)
  const [shard = ''] = t.assignmentOf(worker)?.shards.keys() ?? []
  const tokenOf = () => t.assignmentOf(worker)?.shards.get(shard)?.token
  const token = tokenOf() ?? 0
  const save = (text: string) =>
    t.groups.saveCheckpoint({ ...worker, shard, token, data: Buffer.from(text) })
  await save('old')
  return {
    ...t,
    worker,
    token,
    tokenOf,
    save,
    cancel: (zone?: string) => t.instances.plane.cancel(t.instances.ref({ id: ID, zone })),
    register: (facts: Partial<FactsRequest>, zone?: string) =>
      t.instances.register({ id: ID, zone }, facts),
    /** Returns the checkpoint after the worker has followed the next plans. */
    settled: async () => {
      await t.pass(SETTLE_MS, worker)
      const checkpoint = t.groups.get('g').checkpoints.get(shard)
      return checkpoint && atob(checkpoint.dataBase64)
    },
    /** Passes time while the worker renews its lease and releases nothing. */
    stopSlowly: async () => {
      await t.catalog.leases.keepAlive([worker.lease])
      await t.pass(1_500)
    },
    replaceCoordinator: async (meanwhile: () => void) => {
      await coordinator[Symbol.asyncDispose]()
      meanwhile()
      coordinator = t.coordinator('n2')
      await t.pass(SETTLE_MS, worker)
    },
    async [Symbol.asyncDispose]() {
      await coordinator[Symbol.asyncDispose]()
      await t.harness[Symbol.asyncDispose]()
    },
  }
}

test('a cancelled instance loses its checkpoint, and its successor keeps a new one', async () => {
  await using t = await setUp()
  t.cancel()
  expect(await t.settled()).toBeUndefined()
  t.register(SECOND)
  expect(await t.settled()).toBeUndefined()
  const token = t.tokenOf() ?? 0
  await t.groups.saveCheckpoint({ ...t.worker, shard: ID, token, data: Buffer.from('new') })
  t.instances.run(LAPSE_MS)
  expect([await t.settled(), t.tokenOf()]).toEqual(['new', undefined])
})

test('the last save for a cancelled instance does not reach a successor that registered meanwhile', async () => {
  await using t = await setUp()
  t.cancel()
  await t.stopSlowly()
  t.register(FIRST)
  await t.stopSlowly()
  await t.save('last')
  const seen: boolean[] = []
  t.groups.subscribe('g', () => {
    if (t.tokenOf() !== undefined) seen.push(t.groups.get('g').checkpoints.has(ID))
  })
  expect(await t.settled()).toBeUndefined()
  expect(new Set(seen)).toEqual(new Set([false]))
})

test('a first save that follows the cancel is deleted too', async () => {
  await using t = await setUp()
  await t.groups.deleteCheckpoint('g', ID)
  t.cancel()
  await t.stopSlowly()
  t.register(FIRST)
  await t.stopSlowly()
  await t.save('first')
  expect(await t.settled()).toBeUndefined()
  expect(t.tokenOf()).toBeGreaterThan(t.token)
})

test.each([
  { what: 'another address', before: FIRST, after: SECOND },
  { what: 'no port', before: FIRST, after: { addresses: ['unix:///run/db'] } },
  {
    what: 'another hostname',
    before: { ...FIRST, hostname: 'one' },
    after: { ...FIRST, hostname: 'two' },
  },
])('a successor with $what starts again, even if no plan saw a gap', async ({ before, after }) => {
  await using t = await setUp({}, (h) => h.instances.register({ id: ID }, before))
  t.cancel()
  t.register(after)
  expect(await t.settled()).toBeUndefined()
  expect(t.tokenOf()).toBeGreaterThan(t.token)
})

test.each([
  { what: 'another port', before: FIRST, after: { addresses: ['http://10.0.0.1:81'] } },
  {
    what: 'its hostname and another address',
    before: { ...FIRST, hostname: 'one' },
    after: { ...SECOND, hostname: 'one' },
  },
])('a program that restarts within the debounce with $what continues', async (row) => {
  await using t = await setUp({}, (h) => h.instances.register({ id: ID }, row.before))
  t.cancel()
  await t.pass(500, t.worker)
  t.register(row.after)
  expect([await t.settled(), t.tokenOf()]).toEqual(['old', t.token])
  t.instances.run(LAPSE_MS)
  expect(await t.settled()).toBe('old')
})

test('an expired instance keeps its checkpoint until it is cancelled', async () => {
  await using t = await setUp()
  t.instances.run(LAPSE_MS)
  expect([await t.settled(), t.tokenOf()]).toEqual(['old', undefined])
  t.cancel()
  expect(await t.settled()).toBeUndefined()
})

test('a later cancel in another env leaves the checkpoint of an expired instance', async () => {
  await using t = await setUp()
  const { plane, ref, register, run } = t.instances
  run(LAPSE_MS)
  register({ id: ID, env: 'other' })
  plane.cancel(ref({ id: ID, env: 'other' }))
  expect([await t.settled(), t.tokenOf()]).toEqual(['old', undefined])
  expect(plane.cancels.has({ env: 'unknown', service: 'web', id: ID })).toBe(false)
  expect(plane.cancels.successorOf({ env: 'unknown', service: 'web' }, ID)).toBeUndefined()
})

test('a new coordinator finds a cancel that no coordinator has seen', async () => {
  await using t = await setUp()
  await t.replaceCoordinator(() => t.cancel())
  expect(await t.settled()).toBeUndefined()
})

test('a cancel deletes nothing while the node may lack a later registration', async () => {
  await using t = await setUp()
  const { completeness, time } = t.instances.plane.core
  t.instances.run(LAPSE_MS)
  await t.settled()
  completeness.startOver(time.lastMs)
  t.cancel()
  expect(await t.settled()).toBe('old')
  completeness.complete()
  expect(await t.settled()).toBeUndefined()
})

test('in a new registry, a cancel counts before the list of instances is complete', async () => {
  await using t = await setUp()
  const { completeness, time } = t.instances.plane.core
  completeness.startOver(time.lastMs)
  completeness.hasBegunEmpty = true
  t.cancel()
  expect([await t.settled(), t.tokenOf()]).toEqual([undefined, undefined])
})

test('a drain, a failed check and cancels of other instances leave the checkpoint', async () => {
  await using t = await setUp()
  const { plane, ref, register } = t.instances
  t.register({ ...FIRST, status: 'down' })
  plane.set(ref({ id: ID }), { statusOverride: 'out_of_service' })
  for (const place of [{ service: 'other' }, { env: 'other' }, { zone: 'other' }]) {
    register({ id: ID, ...place }, SECOND)
    plane.cancel(ref({ id: ID, ...place }))
  }
  expect([await t.settled(), t.tokenOf()]).toEqual(['old', t.token])
  t.instances.run(LAPSE_MS)
  expect([await t.settled(), t.tokenOf()]).toEqual(['old', undefined])
})

test.each([
  { end: 'closes', principal: undefined, checkpoint: 'old' },
  { end: 'deregisters it', principal: 'anyone', checkpoint: undefined },
])('if the connection of an instance $end, its checkpoint is $checkpoint', async (row) => {
  await using t = await setUp()
  const records = new ConnectedRecords(t.instances.plane.core)
  const tenancy = records.prepare({ ref: t.instances.ref({ id: ID }), facts: FIRST })
  records.write(tenancy)
  records.release(tenancy, row.principal)
  expect([await t.settled(), t.tokenOf()]).toEqual([row.checkpoint, undefined])
})

test.each(['dead', 'offline'])(
  'a machine that is %s keeps its checkpoint until it is removed',
  async (status) => {
    await using t = await setUp({ source: { machines: 'pool' } }, (h) =>
      h.catalog.machines.register(ID, {}),
    )
    await t.catalog.machines.merge(ID, { status })
    expect([await t.settled(), t.tokenOf()]).toEqual(['old', undefined])
    await t.catalog.machines.remove(ID)
    expect(await t.settled()).toBeUndefined()
  },
)

test('a machine whose agent has cancelled it loses its checkpoint only when it is dead', async () => {
  await using t = await setUp({ source: { machines: 'pool' } }, (h) =>
    h.catalog.machines.register(ID, {}),
  )
  const place = { env: 'prod', service: 'infra.machine', id: ID }
  t.instances.register(place)
  t.instances.plane.cancel(t.instances.ref(place))
  expect([await t.settled(), t.tokenOf()]).toEqual(['old', t.token])
  await t.catalog.machines.merge(ID, { status: 'dead' })
  expect(await t.settled()).toBeUndefined()
})

test.each([
  { state: 'healthy', silentMs: 0 },
  { state: 'unhealthy', silentMs: LAPSE_MS },
])('a Sentinel machine that is removed while $state keeps its checkpoint', async ({ silentMs }) => {
  const client = { hostname: 'h', appType: 0, version: '1.8.9' }
  const address = { ip: '10.0.0.1', port: 8_719 }
  await using t = await setUp({ source: { sentinel: '*' } }, (h) =>
    h.sentinel.beat({ app: 'shop', ...address, ...client }),
  )
  await t.catalog.sentinel.put({ app: 'shop', id: '10.0.0.1:8719' }, client)
  t.instances.run(silentMs)
  expect(await t.settled()).toBe('old')
  await t.sentinel.remove('shop', address)
  t.skip(60_000)
  expect(await t.settled()).toBe('old')
})
