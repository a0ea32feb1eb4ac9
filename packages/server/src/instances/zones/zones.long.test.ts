import { appendFile, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { silentLog } from '@rollcall/runtime'
import { expect, onTestFinished, test } from 'vitest'
import {
  testNodes,
  type Machine,
  type TestNode,
} from '../../testing/instances/replication-harness.ts'
import { FIRST_ANSWER_MS, ZONES_MAX } from './constants.ts'
import { ZoneFile } from './zone-file.ts'

const WEB = { env: 'default', service: 'web' }
const FACTS = { addresses: ['http://10.0.0.1:80'], ttlMs: 3_600_000 }
const WEST = { zone: 'west' }

/** Two zones of two nodes. Only e1 is configured with a node of the other zone. */
function setUp(ofEast: Machine = {}) {
  const it = testNodes()
  const east = { zone: 'east', zoneHideAfterMs: 60_000, ...ofEast }
  const [e1, e2] = [it.start('e1', ['e2', 'w1'], east), it.start('e2', ['e1'], east)]
  const [w1, w2] = [it.start('w1', ['w2'], WEST), it.start('w2', ['w1'], WEST)]
  it.run(100_000)
  const cut = () => {
    for (const one of ['e1', 'e2']) for (const other of ['w1', 'w2']) it.links.cut(other, one)
  }
  const settle = async <T>(promise: Promise<T>) => {
    promise.catch(() => {})
    for (let step = 0; step < 400; step += 1) {
      it.run(10)
      await Promise.resolve()
    }
    return promise
  }
  return { ...it, east, e1, e2, w1, w2, cut, settle }
}

function put({ plane }: TestNode, id: string, more = {}) {
  plane.register({ ref: { ...WEB, id, ...more }, facts: FACTS })
}

function shown({ plane }: TestNode, service = 'web') {
  const { instances } = plane.snapshot({ ...WEB, service })
  return Array.from(
    instances,
    ({ zone, id, homeZone }) => `${zone}/${id} ${homeZone?.state ?? 'own'}`,
  )
}

const viewsOf = ({ replicator }: TestNode) => replicator.zones.views()

test('a node whose only peer is in another zone serves its lists at once', () => {
  const { start, run } = testNodes()
  start('w1', [], WEST)
  const alone = start('e1', ['w1'], { zone: 'east' })
  const waiting = start('n1', ['w1', 'n2'], { zone: 'north' })
  run(10_000)
  expect([alone.plane.gapToPeers, waiting.plane.gapToPeers]).toEqual([undefined, 'starting'])
})

test('one address links two zones, and each change crosses once', () => {
  const { e1, e2, w1, w2, run, sent } = setUp()
  sent.length = 0
  put(w2, 'a')
  put(e2, 'b')
  run(50)
  for (const node of [e1, e2]) expect(shown(node)).toEqual(['east/b own', 'west/a reachable'])
  for (const node of [w1, w2]) expect(shown(node)).toEqual(['west/a own', 'east/b reachable'])
  for (const node of [w1, w2]) node.plane.renew({ ...WEB, id: 'a' })
  run(5_000)
  const crossed = sent.filter(({ from, to }) => from[0] !== to[0]).map(({ message }) => message)
  expect(new Set(crossed.map(({ kind }) => kind))).toEqual(new Set(['zone-page', 'zone-next']))
  expect(crossed.flatMap((message) => ('copies' in message ? message.copies : []))).toHaveLength(2)
})

test('a late copy of a page does not undo the pages after it', () => {
  const { e1, e2, w1, links, run, sent } = setUp()
  const ways = ['w1', 'w2'].flatMap((from) => ['e1', 'e2'].map((to) => [from, to] as const))
  for (const [from, to] of ways) links.slow(from, to, 4_000)
  sent.length = 0
  put(w1, 'a')
  run(50)
  links.healAll()
  run(2_500)
  const hasCopy = sent.filter(
    ({ from, to, message }) =>
      from[0] !== to[0] && 'copies' in message && message.copies.length > 0,
  )
  // The follower has asked again, and the first copy is still on its way.
  expect(hasCopy).toHaveLength(2)
  expect(shown(e1)).toEqual(['west/a reachable'])
  w1.plane.cancel({ ...WEB, id: 'a' })
  run(100)
  for (let step = 0; step < 40; step += 1) {
    for (const node of [e1, e2]) expect(shown(node)).toEqual([])
    run(50)
  }
})

test('the refusal of a write without a zone names the zone of the instance at the other site', async () => {
  const { e1, w1, run } = setUp()
  const ref = { ...WEB, id: 'a' }
  w1.register('a', 'of west')
  run(50)

  const advice = 'belongs to another site, and has the zone "west"'
  await expect(e1.plane.setAnywhere(ref, { weight: 2 })).rejects.toThrow(advice)
  await expect(e1.plane.cancelAnywhere(ref)).rejects.toThrow(advice)
  const local = e1.plane.setAnywhere({ ...ref, zone: 'west' }, { weight: 2 }, { local: true })
  await expect(local).rejects.toThrow('has no instance "a"')

  w1.plane.cancel(ref)
  run(50)
  await expect(e1.plane.cancelAnywhere(ref)).rejects.toThrow('has no instance "a"')
})

test('a write without a zone never changes an instance of another site, but a read finds it', async () => {
  const { e1, w1, run } = setUp()
  const ref = { ...WEB, id: 'a' }
  w1.register('a', 'of west')
  run(50)
  expect(e1.plane.instance(ref).instance.zone).toBe('west')
  expect(e1.plane.renewLive(ref)).toBeUndefined()
  await expect(e1.plane.setAnywhere(ref, { weight: 2 })).rejects.toMatchObject({
    code: 'instance_not_found',
  })
  await expect(e1.plane.cancelAnywhere(ref)).rejects.toMatchObject({ code: 'instance_not_found' })
  e1.register('a', 'of east')
  run(50)
  expect([e1.plane.renewLive(ref), w1.plane.renewLive(ref)]).toEqual(['e1', 'w1'])
  expect(w1.plane.instance(ref).instance.record.content.version).toBe('of west')
  expect(Array.from(e1.plane.snapshot(WEB).own, ({ zone }) => zone)).toEqual(['east'])
})

test('every node of both zones names the principal of a forwarded write', async () => {
  const { e1, e2, w1, w2, run, settle } = setUp()
  const ref = { ...WEB, ...WEST, id: 'a' }
  const nodes = [e1, e2, w1, w2]
  const received: unknown[] = []
  for (const { plane } of nodes)
    plane.core.zoneWrites.add(({ from, principal }) => received.push([from, principal]))
  put(w1, 'a')
  run(50)
  await settle(e2.plane.setAnywhere(ref, { weight: 7 }, { principal: 'wanda' }))
  await settle(e2.plane.setAnywhere(ref, { statusOverride: 'down' }, { principal: 'dora' }))
  for (const { plane } of nodes) {
    const { sentence, history } = plane.explain(ref)
    expect(sentence).toContain('principal "dora" has overridden')
    expect(history.at(-1)?.detail).toBe('down by principal "dora"')
  }
  await settle(e2.plane.cancelAnywhere(ref, undefined, { principal: 'carl' }))
  for (const { plane } of nodes) expect(plane.explain(ref).sentence).toContain('principal "carl"')
  expect(received).toEqual(['wanda', 'dora', 'carl'].map((principal) => ['east e2', principal]))
})

test('another site takes over a drain, and repeats it against an undrain in transit', async () => {
  const { e2, w1, run, cut, settle } = setUp()
  const ref = { ...WEB, ...WEST, id: 'a' }
  const drain = { statusOverride: 'out_of_service' } as const
  const override = () => w1.plane.instance(ref).instance.record.override
  put(w1, 'a')
  w1.plane.set(ref, { ...drain, protocol: 'eureka' })
  run(50)
  await settle(e2.plane.setAnywhere(ref, drain, { principal: 'dora' }))
  expect(override()?.principal).toBe('dora')

  w1.plane.set(ref, { statusOverride: null })
  e2.plane.core.stamps.observe(w1.plane.core.stamps.next().at)
  await settle(e2.plane.setAnywhere(ref, drain))
  run(200)
  expect(override()?.value).toBe('out_of_service')

  cut()
  run(10_000)
  await expect(e2.plane.setAnywhere(ref, drain)).resolves.toBeDefined()
})

test('a patch or a cancel with a zone goes to the site that holds the instance', async () => {
  const { e2, w1, w2, run, cut, settle } = setUp()
  const ref = { ...WEB, ...WEST, id: 'a' }
  for (const id of ['a', 'b']) put(w1, id)
  run(50)
  const patched = await settle(e2.plane.setAnywhere(ref, { weight: 7, statusOverride: 'down' }))
  for (const { record } of [
    patched,
    w1.plane.instance(ref).instance,
    w2.plane.instance(ref).instance,
  ]) {
    expect([record.content.weight, record.override?.value]).toEqual([7, 'down'])
  }
  await settle(e2.plane.cancelAnywhere(ref))
  expect([e2.ids(), w1.ids(), w2.ids()]).toEqual([['b'], ['b'], ['b']])
  cut()
  run(10_000)
  await expect(e2.plane.cancelAnywhere({ ...ref, id: 'b' })).rejects.toMatchObject({
    code: 'unavailable',
  })
})

test('an instance whose client moves to another site is listed once, and without a gap', () => {
  const { e1, w1, run } = setUp()
  w1.register('a')
  const removed: string[] = []
  w1.plane.subscribe(WEB, ({ changed }) => {
    for (const entry of changed.keys()) if (!entry.isShown()) removed.push(entry.id)
  })
  run(50)
  put(e1, 'a', WEST)
  run(50)
  expect([shown(e1), shown(w1)]).toEqual([['west/a own'], ['west/a own']])
  run(95_000)
  expect([shown(e1), shown(w1), removed]).toEqual([['west/a own'], ['west/a reachable'], []])
})

test('a site that holds one id in two zones has a separate copy of each at the other site', () => {
  const { start, run } = testNodes()
  const [west, east] = [start('w1', [], WEST), start('e1', ['w1'], { zone: 'east' })]
  run(10_000)
  for (const zone of ['rack-1', 'rack-2']) put(west, 'a', { zone })
  run(50)
  expect(shown(east).sort()).toEqual(['rack-1/a reachable', 'rack-2/a reachable'])

  west.plane.cancel({ ...WEB, id: 'a', zone: 'rack-2' })
  run(50)

  expect(shown(east)).toEqual(['rack-1/a reachable'])
})

test('an instance that two other sites hold stays listed when one of them cancels it', () => {
  const { start, run } = testNodes()
  const [west, north] = [start('w1', [], WEST), start('n1', [], { zone: 'north' })]
  const east = start('e1', ['w1', 'n1'], { zone: 'east' })
  run(10_000)
  for (const site of [west, north]) {
    put(site, 'a', WEST)
    run(50)
  }

  north.plane.cancel({ ...WEB, id: 'a', ...WEST })
  run(50)

  expect(shown(east)).toEqual(['west/a reachable'])
})

test('the instances of an unreachable zone are marked, hidden after the limit, and return without the ended ones', () => {
  const { e1, e2, w1, run, cut, links } = setUp()
  for (const id of ['a', 'b']) put(w1, id)
  run(50)
  cut()
  w1.plane.cancel({ ...WEB, id: 'b' })
  run(55_000)
  expect(shown(e2)).toEqual(['west/a unreachable', 'west/b unreachable'])
  expect(e1.plane.snapshot(WEB).protected).toBeNull()
  expect(viewsOf(e1)).toMatchObject([{ zone: 'west', state: 'unreachable', instances: 2 }])
  run(6_000)
  expect([shown(e1), shown(e2)]).toEqual([[], []])
  expect(e1.plane.explain({ ...WEB, id: 'a' }).sentence).toContain(
    'is hidden: site "west" has been unreachable since',
  )
  links.healAll()
  run(4_000)
  for (const node of [e1, e2]) expect(shown(node)).toEqual(['west/a reachable'])
  const { verdict, history } = e1.plane.explain({ ...WEB, id: 'b' })
  expect([verdict, ...history.map(({ event }) => event)]).toEqual([
    'cancelled',
    'registered',
    'held',
    'hidden',
  ])
})

test.for(['e1', 'e2', 'w1', 'w2'] as const)(
  'changes keep crossing after the loss of %s',
  (lost) => {
    const it = setUp()
    const [reader, writer] = [lost === 'e1' ? it.e2 : it.e1, lost === 'w1' ? it.w2 : it.w1]
    for (let at = 0; at < 2_500; at += 1) put(writer, `i${at}`)
    it.run(12)
    it[lost].process.kill()
    it.run(3_000)
    expect(reader.ids()).toHaveLength(2_500)
  },
)

test('a zone that restarts empty removes nothing until its clients had time to register again', () => {
  const { e1, e2, w1, w2, run, start } = setUp()
  for (const id of ['a', 'b']) put(w1, id)
  run(50)
  for (const { process } of [w1, w2]) process.kill()
  const again = start('w1', [], WEST)
  run(30_000)
  put(again, 'a')
  expect(shown(e1)).toEqual(['west/a reachable', 'west/b reachable'])
  run(65_000)
  expect([e1.ids(), e2.ids()]).toEqual([['a'], ['a']])
})

test('a node that restarts during a cut gets the copy from a peer, or from its disk', async () => {
  const { e1, e2, w1, east, run, cut, start } = setUp()
  const folder = await mkdtemp(join(tmpdir(), 'rollcall-zones-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  const fileOf = ({ replicator, process }: TestNode) =>
    new ZoneFile({ folder, zones: replicator.zones, clock: process.clock, log: silentLog })
  put(w1, 'a')
  run(50)
  cut()
  run(20_000)
  e2.process.kill()
  const second = start('e2', ['e1'], east)
  run(10_000)
  expect(shown(second)).toEqual(['west/a unreachable'])

  const file = fileOf(e1)
  await file.read()
  await file.run(AbortSignal.abort())
  await appendFile(join(folder, 'zones.ndjson'), '[["zone-page","we')
  for (const { process } of [e1, second]) process.kill()
  run(10_000)
  const first = start('e1', [], east)
  await fileOf(first).read()
  run(15_000)
  expect(shown(first)).toEqual(['west/a unreachable'])
  run(6_000)
  expect(shown(first)).toEqual([])
})

test('a zone is removed on all nodes once it has stopped, and returns when it starts again', () => {
  const { e1, e2, w1, w2, run, start } = setUp()
  put(w1, 'a')
  run(50)
  expect(() => e2.replicator.zones.remove('west')).toThrow('has running nodes')
  for (const { process } of [w1, w2]) process.kill()
  run(500)
  e2.replicator.zones.remove('west')
  run(20_000)
  for (const node of [e1, e2]) expect([shown(node), viewsOf(node)]).toEqual([[], []])
  put(start('w1', [], WEST), 'b')
  run(8_000)
  for (const node of [e1, e2]) expect(shown(node)).toEqual(['west/b reachable'])
})

test('at the limit of zones, a new zone takes the place of a removed one', () => {
  const { e1, e2, run, start } = setUp()
  for (let at = 1; at < ZONES_MAX; at += 1) e1.replicator.zones.learn({ zone: `z${at}`, epoch: 0 })
  run(2_000)
  put(start('n1', ['e1'], { zone: 'north' }), 'a')
  run(10_000)
  expect(shown(e1)).toEqual([])
  e2.replicator.zones.remove('z7')
  run(10_000)
  for (const node of [e1, e2]) expect(shown(node)).toEqual(['north/a reachable'])
})

test('only selected services cross, and of the others a node knows where they are', () => {
  const { e1, e2, w1, run, sent } = setUp({ zoneServices: ['west=pay-*', 'west=db', '*='] })
  for (const service of ['web', 'pay-eu', 'db']) put(w1, `of-${service}`, { service })
  run(50)
  for (const node of [e1, e2]) {
    expect(['web', 'pay-eu', 'db'].map((service) => shown(node, service).length)).toEqual([0, 1, 1])
    expect(node.plane.explain(WEB).sentence).toMatch(/in site "west" \(.*http:\/\/w2.test:7400/)
  }
  expect(JSON.stringify(sent.filter(({ to }) => to.startsWith('e')))).not.toContain('of-web')
  w1.plane.cancel({ ...WEB, id: 'of-web' })
  run(50)
  expect([e1.plane.zonesWith(WEB), e2.plane.zonesWith(WEB)]).toEqual([[], []])
})

test('a zone passes nothing on to a third zone', () => {
  const { e1, w1, run, start } = setUp()
  const north = start('n1', ['w2'], { zone: 'north' })
  put(e1, 'e')
  put(w1, 'w')
  put(north, 'n')
  run(10_000)
  expect([e1.ids(), w1.ids(), north.ids()]).toEqual([
    ['e', 'w'],
    ['e', 'n', 'w'],
    ['n', 'w'],
  ])
})

test('a zone begins to copy when its last node is upgraded, and older nodes get no message of zones', () => {
  const { start, run, sent } = testNodes()
  const old = start('e2', ['e1'], { version: 2 })
  const e1 = start('e1', ['e2', 'w1'])
  put(start('w1', [], WEST), 'a')
  run(10_000)
  expect([e1.ids(), viewsOf(e1)[0]?.state]).toEqual([[], 'waiting_for_upgrade'])
  expect(sent.filter(({ to, message }) => to === 'e2' && message.kind.startsWith('zone'))).toEqual(
    [],
  )
  old.process.kill()
  const upgraded = start('e2', ['e1'])
  run(10_000)
  expect([e1.ids(), upgraded.ids()]).toEqual([['a'], ['a']])
})

test('the clocks of two zones may differ by hours', () => {
  const { e1, w1, run } = setUp({ skewMs: 5 * 3_600_000 })
  put(e1, 'e')
  put(w1, 'w')
  run(20_000)
  for (const node of [e1, w1])
    expect([node.replicator.state.ready, node.ids()]).toEqual([true, ['e', 'w']])
})

test('a node warns once if a linked zone never answers, and not if it does', () => {
  const warnings = ({ logged }: TestNode) =>
    logged.filter((line) => line.includes('never answered'))
  const it = testNodes()
  const west = it.start('w1', [], WEST)
  const east = it.start('e1', [], { zone: 'east' })
  const north = it.start('n1', ['w1'], { zone: 'north' })
  east.replicator.zones.learn({ zone: 'west', epoch: 0 })
  it.run(FIRST_ANSWER_MS - 1_000)
  expect(warnings(east)).toEqual([])
  it.run(FIRST_ANSWER_MS * 2)
  expect([east, west, north].map(warnings)).toEqual([[expect.stringContaining('--peers')], [], []])
})

test.each([{ statusOverride: 'out_of_service' }, { statusOverride: null, weight: 2 }] as const)(
  'the patch %j fails if the site of its instance does not answer',
  async (patch) => {
    const { e1, w1, run, cut, settle } = setUp()
    put(w1, 'a')
    run(50)
    cut()

    const write = settle(e1.plane.setAnywhere({ ...WEB, ...WEST, id: 'a' }, patch))
    await expect(write).rejects.toMatchObject({ code: 'outcome_unknown' })
  },
)
