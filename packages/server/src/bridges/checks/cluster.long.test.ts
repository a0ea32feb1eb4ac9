import { setImmediate } from 'node:timers/promises'
import { seededRandom, silentLog, start } from '@rollcall/runtime'
import { describe, expect, test } from 'vitest'
import type { DefinitionStore } from '../../instances/plane-options.ts'
import { Catalog } from '../../catalog/index.ts'
import { createMemoryEngine } from '../../engines/memory/index.ts'
import { ClusterStatusView, checksOf } from '../../instances/index.ts'
import { BreakableEngine } from '../../testing/catalog/breakable-engine.ts'
import { createPersistent, scriptedTargets } from '../../testing/instances/persistent-harness.ts'
import { keyOfId, testNodes, WALL_MS } from '../../testing/instances/replication-harness.ts'
import { SimProcess } from '../../testing/simulation/sim-process.ts'
import { createHandles } from '../../telemetry/metrics/all-metrics.ts'
import { CallingNodes, type PersistentBody } from '../index.ts'

const NAMES = ['n1', 'n2', 'n3']
const IDS = Array.from({ length: 12 }, (_, at) => `i${at}`)
const FROM = '10.0.0.5'
const BODY: PersistentBody = {
  addresses: [`tcp://${FROM}:80`],
  persistent: true,
  ttlMs: 9_000,
  checks: [{ target: 'tcp', intervalMs: 1_000 }],
}

interface Kind {
  /** Like a node of release 0.2.0, it neither checks nor says that it can. */
  readonly isOld?: boolean
  readonly hasNoCatalog?: boolean
}

/** Nodes on a simulated network that share one engine. Only `n1` runs on the machine `here`. */
function world() {
  const net = testNodes()
  const random = seededRandom(1)
  const wallMs = () => WALL_MS + net.queue.nowMs
  const { clock: engineClock } = new SimProcess({ queue: net.queue, random, wallMs })
  const shared = createMemoryEngine({ clock: engineClock, random, log: silentLog })
  start(shared)
  const pass = async (ms: number) => {
    for (let left = ms; left > 0; left -= 50) {
      net.run(50)
      await setImmediate()
    }
  }
  const add = async (name: string, { isOld = false, hasNoCatalog = false }: Kind = {}) => {
    // The catalog needs the clock of the process.
    const definitions: DefinitionStore = {
      get: (key) => catalog.definitions.get(key),
      remove: (key, ifRevision) => catalog.definitions.remove(key, ifRevision),
    }
    const seeds = name === 'n1' ? [] : ['n1']
    const { plane, replicator, process, boots } = net.start(name, seeds, { definitions })
    const { clock } = process
    const engine = new BreakableEngine(shared)
    if (hasNoCatalog) engine.cutOff()
    const given = { clock, random, log: silentLog, metrics: createHandles(), spoolFolder: '' }
    const catalog = new Catalog({ ...given, node: name, engine })
    start(catalog)
    const view = new ClusterStatusView(replicator)
    const cluster = { hasOthers: false, members: () => view.members(), status: () => view.status() }
    const parts = { instances: plane, catalog, cluster, clock }
    const nodes = new CallingNodes({ ...parts, machine: name === 'n1' ? 'here' : name })
    const targets = scriptedTargets()
    const persistent = createPersistent({ ...parts, nodes, prober: targets })
    const announce = () => {
      plane.registerSelf({ addresses: [`http://${name}.test:7400`], metadata: nodes.metadata })
    }
    while (boots.length === 0) await pass(100)
    await pass(1_000)
    if (!isOld) {
      announce()
      nodes.metadataChanges.add(announce)
      start(persistent)
    }
    const shown = () => [...plane.snapshot(keyOfId('')).instances]
    /** Every status that clients have seen since `watch`. */
    const seen = new Set<string>()
    const watch = () => {
      plane.core.statusChanges.add((entry) => {
        if (entry.service.name !== 'web') return
        seen.add(entry.isShown() ? entry.record.content.status : 'gone')
      })
    }
    const register = async (ids: readonly string[], body = BODY, from = FROM) => {
      const all = Promise.all(
        ids.map((id) => persistent.register({ ref: keyOfId(id), body, from })),
      )
      await pass(500)
      await all
    }
    const statuses = () => shown().map(({ record }) => record.content.status)
    const homes = () => [...new Set(shown().map(({ record }) => record.life.home.node))].sort()
    const explain = (id: string) => plane.explain(keyOfId(id)).sentence
    const checks = () => shown().map(({ record }) => checksOf(record.content.persistence))
    const reads = { checks, statuses, homes, explain, seen, watch }
    return { ...reads, plane, process, engine, catalog, targets, register, persistent }
  }
  return { ...net, pass, add }
}

/** Three nodes with twelve instances that are up. */
async function setUp(third: Kind = {}, body = BODY) {
  const w = world()
  const n1 = await w.add('n1')
  const n2 = await w.add('n2')
  const n3 = await w.add('n3', third)
  await w.pass(2_000)
  await n1.register(IDS, body)
  await w.pass(1_000)
  const all = [n1, n2, n3]
  for (const node of all) node.watch()
  expect(n2.statuses()).toEqual(each('up'))
  return { ...w, n1, n2, n3, all }
}

const each = (status: string) => IDS.map(() => status)

test('each instance is checked by one node, and others take over without a change', async () => {
  const { n1, n2, n3, all, pass, add } = await setUp()
  const calls = () => all.reduce((sum, { targets }) => sum + targets.called.length, 0)
  const before = calls()
  await pass(5_000)
  expect([calls() - before, n1.homes()]).toEqual([5 * IDS.length, NAMES])
  n3.process.kill()
  await pass(20_000)
  expect(n1.homes()).toEqual(['n1', 'n2'])
  await add('n3')
  await pass(3_000)
  expect([n1.homes(), [...n1.seen, ...n2.seen]]).toEqual([NAMES, []])
})

test('a failure needs a second node, and a node that alone fails changes nothing', async () => {
  const { n1, n2, n3, all, pass } = await setUp()
  n1.targets.failing.add(80)
  await pass(25_000)
  expect(all.flatMap(({ seen }) => [...seen])).toEqual([])
  expect(IDS.map(n3.explain).join()).toMatch(/fail on node "n1", but pass on node "n[23]"/)
  for (const { targets } of all) targets.failing.add(80)
  await pass(3_000)
  expect(n2.statuses()).toEqual(each('down'))
  n3.process.kill()
  n2.seen.clear()
  await pass(15_000)
  expect([...n2.seen]).toEqual([])
  n2.targets.failing.clear()
  await pass(2_000)
  expect(n1.statuses()).toEqual(each('up'))
})

test('a node that is cut off from everything spoils no status when it returns', async () => {
  const { n3, all, links, pass } = await setUp()
  for (const other of ['n1', 'n2']) {
    links.cut('n3', other)
    links.cut(other, 'n3')
  }
  n3.engine.cutOff()
  n3.targets.silent.add(80)
  await pass(30_000)
  n3.targets.silent.clear()
  links.healAll()
  n3.engine.mend()
  await pass(15_000)
  expect(all.flatMap(({ seen }) => [...seen]).filter((status) => status !== 'up')).toEqual([])
  expect(n3.statuses()).toEqual(each('up'))
})

test('the last node goes on checking without the catalog', async () => {
  const { n1, n2, n3, pass } = await setUp()
  n2.process.kill()
  n3.process.kill()
  n1.engine.cutOff()
  await pass(15_000)
  n1.targets.failing.add(80)
  await pass(3_000)
  expect([n1.statuses(), [...n1.seen]]).toEqual([each('down'), ['down']])
})

test('a node whose view is stale gets no work, also if it starts while all are', async () => {
  const { n1, n2, n3, pass, add } = await setUp()
  n3.engine.cutOff()
  await pass(13_000)
  expect(n1.homes()).toEqual(['n1', 'n2'])
  for (const { engine } of [n1, n2]) engine.cutOff()
  n3.process.kill()
  const restarted = await add('n3', { hasNoCatalog: true })
  await pass(25_000)
  expect([n1.homes(), [...n1.seen]]).toEqual([['n1', 'n2'], []])
  n1.process.kill()
  n2.process.kill()
  await pass(20_000)
  expect([restarted.statuses(), restarted.homes()]).toEqual([each('up'), ['n3']])
})

test('a node of an earlier release is not chosen, and a cancel there holds', async () => {
  const { n1, n3, pass } = await setUp({ isOld: true })
  expect(n1.homes()).toEqual(['n1', 'n2'])
  for (const id of IDS) n3.plane.cancel(keyOfId(id))
  await pass(5_000)
  expect([n1.statuses(), [...n1.seen], n1.catalog.definitions.size]).toEqual([[], ['gone'], 0])
})

test('a cancel does not return through a node whose view is behind', async () => {
  const { n1, n2, n3, pass } = await setUp()
  n3.engine.pauseWatches()
  const cancels = Promise.all(IDS.map((id) => n1.plane.cancelAnywhere(keyOfId(id))))
  await pass(5_000)
  await cancels
  expect([...n2.seen]).toEqual(['gone'])
  await n2.register(IDS)
  await pass(2_000)
  n3.engine.resumeWatches()
  await pass(5_000)
  expect([n3.statuses(), n1.catalog.definitions.size]).toEqual([each('up'), IDS.length])
})

test('only the registering machine checks loopback, and the status stays without it', async () => {
  const { n1, n2, n3, pass } = await setUp()
  await n1.register(IDS, { ...BODY, addresses: ['tcp://127.0.0.1:81'] }, '127.0.0.1')
  await pass(2_000)
  expect(n2.homes()).toEqual(['n1'])
  n1.process.kill()
  await pass(20_000)
  expect([...n2.targets.called, ...n3.targets.called]).not.toContain(81)
  expect(n2.statuses()).toEqual(each('up'))
  expect(n2.explain('i0')).toContain('no node runs on its machine')
})

test('only the registering machine checks its network card for a client on loopback', async () => {
  const { n1, n2, pass } = await setUp()
  await n1.register(IDS, { ...BODY, addresses: ['tcp://10.0.0.1:81'] }, '127.0.0.1')
  await pass(2_000)
  expect([n2.homes(), n2.statuses()]).toEqual([['n1'], each('up')])
})

describe('checks that instances report', () => {
  const TTL = { key: 'ttl', ttlMs: 9_000, firstStatus: 'passing' } as const
  const REPORTING: PersistentBody = { addresses: BODY.addresses, persistent: true, reported: [TTL] }
  type Node = Awaited<ReturnType<typeof setUp>>['n1']

  async function reporting(body = REPORTING) {
    const t = await setUp({}, body)
    /** Every six seconds, all instances report to the next of these nodes. */
    const reportTo = async (nodes: readonly Node[], keys = ['ttl']) => {
      for (const node of nodes) {
        for (const id of IDS) {
          for (const key of keys) node.persistent.report(keyOfId(id), { key, status: 'passing' })
        }
        await t.pass(6_000)
      }
    }
    return { ...t, reportTo, seen: () => [...new Set(t.all.flatMap(({ seen }) => [...seen]))] }
  }

  test('count at any node without a write, lapse without a gap, and return with a late pass', async () => {
    const { n1, n2, n3, pass, reportTo, seen } = await reporting()
    const contents = () => IDS.map((id) => n1.plane.persistent.recordOf(keyOfId(id)).content)
    const before = contents()
    await reportTo([n1, n2, n3, n3])
    expect(contents()).toEqual(before)
    await pass(6_000)
    expect([n2.statuses(), seen()]).toEqual([each('down'), ['down']])
    expect(n3.explain('i0')).toContain('its check "ttl" had no report for 9 s')
    await reportTo([n2, n3])
    expect([n1.statuses(), seen()]).toEqual([each('up'), ['down', 'up']])
  })

  test('return with a pass at a node that has not heard of the lapse', async () => {
    const { n1, n3, links, pass, reportTo } = await reporting()
    await reportTo([n3])
    await pass(3_500)
    for (const other of ['n1', 'n2']) links.cut(other, 'n3')
    await pass(2_000)
    expect(n1.statuses()).toContain('down')
    for (const id of IDS) n3.persistent.report(keyOfId(id), { key: 'ttl', status: 'passing' })
    await pass(500)
    expect(n1.statuses()).toEqual(each('up'))
  })

  test('stay up while a node and the catalog are lost, and stay down when work moves', async () => {
    const { n1, n2, n3, pass, add, reportTo, seen } = await reporting()
    await reportTo([n1])
    n3.process.kill()
    for (const { engine } of [n1, n2]) engine.cutOff()
    await reportTo([n2, n1, n2, n1])
    expect(seen()).toEqual([])
    await pass(12_000)
    expect(n1.statuses()).toEqual(each('down'))
    for (const { engine } of [n1, n2]) engine.mend()
    await add('n3')
    await pass(5_000)
    expect([n1.homes(), seen()]).toEqual([NAMES, ['down']])
  })

  test('do not lapse on a node that is cut off', async () => {
    const { n1, n2, links, reportTo, seen } = await reporting()
    await reportTo([n1])
    for (const other of ['n1', 'n2']) {
      links.cut('n3', other)
      links.cut(other, 'n3')
    }
    await reportTo([n1, n2, n1, n2, n1, n2])
    links.healAll()
    await reportTo([n1, n2])
    expect(seen().filter((status) => status !== 'up')).toEqual([])
  })

  test('lapse one by one, and mix with checks that the nodes call', async () => {
    const checks = [80, 81].map((port) => ({
      key: `p${port}`,
      target: `tcp://${FROM}:${port}`,
      intervalMs: 1_000,
    }))
    const t = await reporting({ ...REPORTING, checks, reported: [TTL, { ...TTL, key: 'other' }] })
    const states = () => [
      ...new Set(t.n3.checks().map((all) => all.map(({ status }) => status).join())),
    ]
    await t.reportTo([t.n1, t.n2, t.n3], ['ttl', 'other'])
    expect([states(), t.seen()]).toEqual([['passing,passing,passing,passing'], []])
    for (const { targets } of t.all) targets.failing.add(81)
    await t.reportTo([t.n1, t.n2], ['other'])
    expect(states()).toEqual(['passing,critical,critical,passing'])
    expect(t.n2.checks()[0]?.[1]?.note).toBe('port 81 is closed')
    for (const { targets } of t.all) targets.failing.clear()
    await t.reportTo([t.n1, t.n2], ['ttl'])
    expect([states(), t.n1.statuses()]).toEqual([
      ['passing,passing,passing,critical'],
      each('down'),
    ])
  })
})
