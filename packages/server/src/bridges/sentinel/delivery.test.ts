import { RegistryError, type SentinelRuleKind } from '@rollcall/protocol'
import { start } from '@rollcall/runtime'
import type { SentinelStandIn } from '@rollcall/runtime/testing'
import { afterEach, expect, test } from 'vitest'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import { recordingLog, setUpPlane, soon } from '../../testing/index.ts'
import { LinkedShares } from '../../testing/instances/linked-shares.ts'
import {
  beat,
  createCommandPort,
  createDelivery,
  createDirectory,
  openMachine,
} from '../../testing/protocols/sentinel-harness.ts'
import type { DeliveryOptions } from './delivery.ts'

const limit = (count: number) => [{ resource: '订单 a+b%', count }]

const opened: AsyncDisposable[] = []
afterEach(async () => {
  for (const each of opened.splice(0).reverse()) await each[Symbol.asyncDispose]()
})

/** Nodes with the same planes. Heartbeats arrive at the first. */
async function setUp(ids = ['n1']) {
  const { plane: instances, clock } = setUpPlane()
  const { catalog, ...rest } = await setUpCatalog({ clock })
  const { log, lines } = recordingLog()
  const links = new LinkedShares()
  const live = ids.map((id) => ({ id, machine: 'here', isStale: false }))
  const world = { live, isCutOff: false, hasMajority: true, open: 0, hanging: 0 }
  const real = createCommandPort({ clock })
  const port: DeliveryOptions['port'] = {
    refusal: (machine) => real.refusal(machine),
    call(machine, command) {
      world.open += 1
      return real.call(machine, command).finally(() => (world.open -= 1))
    },
  }
  const view: DeliveryOptions['catalog'] = {
    sentinelRules: catalog.sentinelRules,
    readNow: () => catalog.readNow(),
    readable: (query) =>
      world.hasMajority
        ? catalog.readable(query)
        : Promise.reject(new RegistryError('unavailable', 'No majority.')),
  }
  const directories = ids.map(() => createDirectory({ instances, catalog, clock }))
  const nodes = ids.map((node, at) => {
    const directory = directories[at] ?? expect.unreachable()
    const parts = { node, nodes: world, shares: links.add(node), port, log }
    return createDelivery({ ...parts, instances, catalog: view, directory, clock })
  })
  opened.push(rest, ...nodes.map(({ delivery }) => start(delivery)))
  const [directory = expect.unreachable()] = directories
  /** Lets time pass, and waits for all calls that get an answer. */
  const pass = async (ms: number) => {
    for (let passedMs = 0; passedMs <= ms; passedMs += 200) {
      await clock.advance(passedMs === 0 ? 0 : 200)
      await soon('the calls end', () => world.open <= world.hanging)
    }
  }
  /** Lets time pass after a heartbeat of the machine. */
  const hear = (machine: Parameters<typeof beat>[1], ms = 1_200) => {
    beat(directory, machine)
    return pass(ms)
  }
  const show = (at = 0) => (nodes[at] ?? expect.unreachable()).machines.show('shop')
  return {
    world,
    links,
    lines,
    catalog,
    directory,
    silentDirectory: createDirectory({ instances, catalog, clock }),
    nodes,
    pass,
    hear,
    show,
    async open() {
      const machine = await openMachine(directory)
      opened.push(machine)
      return machine
    },
    async put(rules: readonly object[], kind: SentinelRuleKind = 'flow') {
      await catalog.sentinelRules.put({ app: 'shop', kind }, rules)
      await pass(0)
    },
    async stateOf({ id }: { id: string }) {
      const { delivery, reason } = (await show()).machines.find((one) => one.id === id) ?? {}
      return reason === undefined ? delivery : `${delivery}: ${reason}`
    },
  }
}

const sets = ({ commands }: SentinelStandIn) =>
  commands.filter((name) => /^set|\/update/.test(name))

test('calls no machine without stored rules, and touches only the stored kinds', async () => {
  const t = await setUp()
  const machine = await t.open()
  machine.rules.set('system', [{ qps: 9 }])
  await t.pass(6_000)
  expect(machine.commands).toEqual([])
  expect(await t.stateOf(machine)).toBe('current')

  await t.put(limit(5))
  await t.pass(11_000)
  expect(Object.fromEntries(machine.rules)).toEqual({ system: [{ qps: 9 }], flow: limit(5) })
  expect(sets(machine)).toHaveLength(1)
  expect(await t.stateOf(machine)).toBe('current')

  await t.catalog.sentinelRules.remove({ app: 'shop', kind: 'flow' })
  machine.commands.length = 0
  await t.pass(6_000)
  expect([machine.commands, machine.rules.get('flow')]).toEqual([[], limit(5)])
})

test('a restarted machine has its rules after one heartbeat, whichever node accepts it', async () => {
  const t = await setUp(['n1', 'n2', 'n3'])
  await t.put(limit(5))
  const machines = await Promise.all(Array.from({ length: 12 }, () => t.open()))
  await t.pass(600)
  expect(machines.map((one) => sets(one).length)).toEqual(machines.map(() => 1))
  expect(await t.show(1)).toEqual(await t.show(0))
  expect(new Set((await t.show()).machines.map(({ node }) => node)).size).toBeGreaterThan(1)

  for (const machine of machines) {
    machine.rules.clear()
    beat(t.directory, machine)
  }
  await t.pass(400)
  expect(machines.map(({ rules }) => rules.get('flow'))).toEqual(machines.map(() => limit(5)))
  expect(t.lines[0]).toContain('had lost or changed them')
})

test('names a node that does not answer, and takes over its machines', async () => {
  const t = await setUp(['n1', 'n2'])
  const machine = await t.open()
  t.world.live = t.world.live.slice(1)
  await t.put(limit(5))
  t.links.silent.add('n2')
  expect(await t.stateOf(machine)).toBe('pending: The node n2 is not available.')

  machine.rules.clear()
  t.world.live = [{ id: 'n1', machine: 'here', isStale: false }]
  await t.pass(200)
  expect([machine.rules.get('flow'), await t.stateOf(machine)]).toEqual([limit(5), 'current'])
})

test('replaces an older version that arrives late', async () => {
  const t = await setUp()
  const machine = await t.open()
  machine.onRules = () => {
    machine.onRules = () => {}
    machine.rules.set('flow', limit(1))
  }
  await t.put(limit(5))
  expect(await t.stateOf(machine)).toContain('failed: after accepting the rules, it lacks flow')
  await t.hear(machine)
  expect(machine.rules.get('flow')).toEqual(limit(5))
})

test.each(['is unreachable', 'is replaced at once'])(
  'a process at the address of a machine that %s gets no rules without a heartbeat',
  async (what) => {
    const t = await setUp()
    const machine = await t.open()
    await t.put(limit(5))
    await t.hear(machine)
    if (what === 'is unreachable') machine.behavior = 'garbage'
    machine.rules.clear()
    await t.pass(13_000)
    machine.behavior = 'answer'
    await t.put(limit(2))
    await t.pass(30_000)
    expect(machine.rules.size).toBe(0)
    expect(await t.stateOf(machine)).toMatch(
      /^failed: the answer is not HTTP|^pending: it has lost/,
    )
    await t.hear(machine)
    expect([machine.rules.get('flow'), await t.stateOf(machine)]).toEqual([limit(2), 'current'])
  },
)

test('the first rules wait for a heartbeat if another application has reported the address', async () => {
  const t = await setUp()
  opened.push(start(t.directory))
  const machine = await t.open()
  await t.pass(200)
  beat(t.directory, machine, 'cart')
  await t.pass(5_000)
  await t.put(limit(5))
  expect(await t.stateOf(machine)).toContain('pending: another application has reported')
  expect(machine.commands).toEqual([])
  await t.hear(machine)
  await t.put(limit(6))
  expect(machine.rules.get('flow')).toEqual(limit(6))
})

test('a node that takes over compares first, and sends only after a heartbeat', async () => {
  const t = await setUp(['n1', 'n2'])
  const [kept, replaced] = [await t.open(), await t.open()]
  const [n1 = expect.unreachable(), n2 = expect.unreachable()] = t.world.live
  t.world.live = [n2]
  await t.pass(16_000)
  await t.put(limit(5))
  replaced.rules.clear()
  t.world.live = [n1]
  await t.pass(1_000)
  expect([sets(kept).length, await t.stateOf(kept), replaced.rules.size]).toEqual([1, 'current', 0])
  await t.hear(replaced)
  expect(replaced.rules.get('flow')).toEqual(limit(5))
})

test('reads no rules at an address that another application has just reported', async () => {
  const t = await setUp()
  opened.push(start(t.directory))
  const machine = await t.open()
  const read = () => t.nodes[0]?.machines.held({ app: 'shop', kinds: ['flow'] })
  await t.pass(200)
  beat(t.directory, machine, 'cart')
  await t.pass(5_000)
  await expect(read()).rejects.toThrow('another application has just reported this address')
  await t.hear(machine, 56_000)
  expect(await read()).toMatchObject({ machine: machine.id })
})

test('a machine that stays healthy gets its rules, although no node passes its heartbeats on', async () => {
  const t = await setUp()
  const machine = await t.open()
  await t.put(limit(5))
  machine.rules.clear()
  for (let beats = 0; beats < 4; beats += 1) {
    expect(machine.rules.size).toBe(0)
    beat(t.silentDirectory, machine)
    await t.pass(32_000)
  }
  expect(machine.rules.get('flow')).toEqual(limit(5))
})

test('every node names the conflict with another source, until the machine starts without it', async () => {
  const t = await setUp(['n1', 'n2'])
  const machine = await t.open()
  await t.put(limit(5))
  machine.rules.set('flow', limit(9))
  await t.hear(machine)
  expect(machine.rules.get('flow')).toEqual(limit(5))
  expect(t.lines).toEqual([expect.stringMatching(/^warn: replaced rules from another source/)])
  const message = expect.stringContaining('replaced flow rules from another source on 1 machine')
  for (const at of [0, 1]) expect((await t.show(at)).notices).toMatchObject([{ message }])
  machine.rules.clear()
  await t.hear(machine)
  expect((await t.show()).notices).toBeUndefined()
})

test('a machine is current with a rule in cluster mode once its token server is known', async () => {
  const t = await setUp()
  const machine = await t.open()
  machine.script = (name) => (name === 'getClusterMode' ? [200, '{"mode":-1}'] : undefined)
  await t.put(limit(5))
  expect(machine.commands).not.toContain('getClusterMode')
  await t.put([{ resource: 'a', count: 10, clusterMode: true, clusterConfig: { flowId: 1 } }])
  await expect.poll(() => t.stateOf(machine)).toBe('current')
  expect((await t.show()).notices?.[0]?.message).toContain('so each machine limits by itself')
})

test('without a majority, it fills an empty machine, and overwrites no rules', async () => {
  const t = await setUp()
  const machine = await t.open()
  await t.put(limit(5))
  t.world.hasMajority = false
  t.world.isCutOff = true
  const restartWith = async (rules: ReturnType<typeof limit>) => {
    machine.rules.set('flow', rules)
    await t.hear(machine)
    return machine.rules.get('flow')
  }
  expect(await restartWith(limit(6))).toEqual(limit(6))
  expect(await t.stateOf(machine)).toContain('pending: it has other rules, which may be newer')
  expect(await restartWith([])).toEqual(limit(5))
  // The other nodes have a newer, empty list.
  expect(await restartWith([])).toEqual([])
  t.world.hasMajority = true
  expect(await restartWith([])).toEqual(limit(5))
})

test('bad machines show why, delay no other, and catch up', async () => {
  const t = await setUp()
  const [hanging, garbled, old, sound] = await Promise.all([t.open(), t.open(), t.open(), t.open()])
  hanging.behavior = 'hang'
  garbled.script = () => [200, '<html>secret</html>']
  old.hasParamModule = false
  t.world.hanging = 1
  await t.put([{ resource: 'a', paramIdx: 0, count: 1 }], 'param')
  await t.put(limit(5))
  await t.pass(200)
  await soon('the others have them', () => sound.rules.size === 2 && old.rules.has('flow'))
  await t.pass(3_000)
  expect(await Promise.all([hanging, garbled, old, sound].map((one) => t.stateOf(one)))).toEqual([
    'failed: no answer within 3 s',
    expect.stringMatching(/^failed: \w+ rules: the answer is not "success"$/),
    expect.stringContaining('add sentinel-parameter-flow-control'),
    'current',
  ])
  expect(t.nodes[0]?.delivery.counts()).toEqual({ kept: 4, behind: 3 })

  hanging.behavior = 'answer'
  await t.hear(hanging)
  await soon('it has both kinds', () => hanging.rules.size === 2)
})

test('rarely repeats rules that a machine ignores, unless it restarts', async () => {
  const t = await setUp()
  const machine = await t.open()
  machine.onRules = (kind, rules) => machine.rules.set(kind, rules.slice(1))
  await t.put([...limit(5), { resource: 'b', count: 1 }])
  for (let beats = 0; beats < 3; beats += 1) await t.hear(machine)
  expect(sets(machine)).toHaveLength(2)
  machine.rules.clear()
  await t.hear(machine)
  expect(machine.rules.get('flow')).toHaveLength(1)
})

test('accepts a partial success, and uses GET for an old client that refuses the form', async () => {
  const t = await setUp()
  const machine = await t.open()
  beat(t.directory, { ip: machine.ip, port: machine.port, version: '1.6.3' })
  machine.script = (name) => {
    if (name !== 'setRules') return undefined
    if (sets(machine).length === 1) return [500, 'Command server error']
    machine.rules.set('flow', limit(5))
    return [200, 'partial success (write data source failed)']
  }
  await t.put(limit(5))
  expect([sets(machine).length, await t.stateOf(machine)]).toEqual([2, 'current'])
})

test('lists a machine that it may not call, with the reason', async () => {
  const t = await setUp()
  const machine = await t.open()
  const { ip, port } = machine
  t.directory.beat({ app: 'shop', ip, port, hostname: '', appType: 0, version: '1.8.8' })
  await t.put(limit(5))
  expect(await t.stateOf(machine)).toContain('not_called: the heartbeat came through a proxy')
  expect(machine.commands).toEqual([])
})

test('sends a rule for the last argument once, although the machine writes its position into it', async () => {
  const t = await setUp()
  const machine = await t.open()
  const rule = { resource: 'a', count: 5 }
  await t.put([{ ...rule, paramIdx: -1 }], 'param')
  machine.rules.set('param', [{ ...rule, paramIdx: 2 }])
  await t.pass(5_000)
  expect(machine.commands.slice(2)).toEqual(['getParamFlowRules'])
  expect(await t.stateOf(machine)).toBe('current')
})

test('only gateways get their kinds, and only a gateway fails without the adapter', async () => {
  const t = await setUp()
  const [gateway, plain, broken] = await Promise.all([t.open(), t.open(), t.open()])
  gateway.hasGatewayAdapter = true
  beat(t.directory, { ip: broken.ip, port: broken.port, appType: 11 })
  const api = [{ apiName: 'orders', predicateItems: [{ pattern: '/订单' }] }]
  await t.put(api, 'api')
  await t.put(limit(5), 'gateway')
  await t.pass(5_400)
  expect(Object.fromEntries(gateway.rules)).toEqual({ api, gateway: limit(5) })
  expect(await Promise.all([gateway, plain, broken].map((one) => t.stateOf(one)))).toEqual([
    'current',
    expect.stringContaining('current: it is not a gateway'),
    expect.stringMatching(/^failed: .* add Sentinel's adapter/),
  ])
  expect([sets(gateway).length, sets(plain).length]).toEqual([2, 2])
  expect(t.nodes[0]?.delivery.counts()).toEqual({ kept: 3, behind: 1 })

  plain.hasGatewayAdapter = true
  await t.hear(plain)
  expect([plain.rules.size, await t.stateOf(plain)]).toEqual([2, 'current'])
})

test('leaves the parameter rules of a gateway of 1.6.0 alone, since they are its own limits', async () => {
  const t = await setUp()
  const machine = await t.open()
  beat(t.directory, { ip: machine.ip, port: machine.port, version: '1.6.0', appType: 1 })
  await t.put([], 'param')
  expect(await t.stateOf(machine)).toContain('failed: param rules: Sentinel 1.6.0')
  const held = await t.nodes[0]?.machines.held({ app: 'shop', kinds: ['param'] })
  expect([held?.kinds, machine.commands]).toMatchObject([[{ lacksModule: true }], []])
})

test('a machine whose node does not know the kinds of gateways is not current with them', async () => {
  const t = await setUp()
  const machine = await t.open()
  const old = t.links.add('n0')
  old.topic('sentinel-states', 0, () => [[machine.id, { delivery: 'current' }]])
  old.topic('sentinel-held', 0, () => [{ kind: 'flow', rules: [] }])
  t.world.live = [{ id: 'n0', machine: 'here', isStale: false }]
  await t.put(limit(5))
  expect(await t.stateOf(machine)).toBe('current')
  const held = await t.nodes[0]?.machines.held({ app: 'shop', kinds: ['flow', 'api'] })
  expect(held?.kinds).toMatchObject([{ rules: [] }, { lacksModule: true, isUnread: true }])

  await t.put(limit(5), 'gateway')
  await t.put(limit(6))
  expect(await t.stateOf(machine)).toContain('pending: The node n0 runs another release')
})
