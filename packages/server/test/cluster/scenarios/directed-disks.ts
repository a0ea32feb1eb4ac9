/**
 * Small scenarios in which the disks of the nodes differ. One rule decides the outcome of each.
 *
 * @module
 */

import { HORIZON_MS } from '../../../src/instances/constants.ts'
import { effectiveStatus, type InstancePlane } from '../../../src/instances/index.ts'
import { CALM } from '../../../src/testing/simulation/links.ts'
import { BULK } from '../checks/final.ts'
import type { ClusterWorld } from '../world/world.ts'
import type { Scenario } from './scenario.ts'
import { isShown, settled, unless } from './seen.ts'

const TWO = ['A', 'B'] as const
const SERVICE = { env: 'default', service: BULK }
const DAY_MS = 86_400_000

function planeOf(world: ClusterWorld, node: string): InstancePlane {
  const plane = world.nodes.get(node)?.process?.plane
  if (!plane) throw new Error(`${node} was never started`)
  return plane
}

/** Registers instances that need no renewals. */
function put(world: ClusterWorld, node: string, ...ids: readonly string[]): void {
  const facts = { addresses: ['http://10.0.0.1:80'], ttlMs: DAY_MS }
  for (const id of ids) planeOf(world, node).register({ ref: { ...SERVICE, id }, facts })
}

function listOf(world: ClusterWorld, node: string): string {
  const { instances } = planeOf(world, node).snapshot(SERVICE)
  return Array.from(instances, ({ id, record }) => `${id} ${effectiveStatus(record)}`)
    .sort()
    .join()
}

function expectEverywhere(world: ClusterWorld, atS: number, list: string): void {
  for (const node of TWO)
    world.expect(atS, `${node} lists ${list}`, () => listOf(world, node) === list)
}

/** B stops. A accepts an override and a cancel, and stops. B starts first. */
export const stoppedInTurns: Scenario = {
  name: 'stoppedInTurns',
  nodes: TWO,
  endS: 55,
  heartbeatMs: 10_000,
  ttlMs: 90_000,
  weather: CALM,
  plan(world) {
    const [drained, cancelled] = settled(world, 3, 'A')
    world.at(17, () => world.leave('B'))
    world.at(19, () => drained && world.override(drained, 'A', 'out_of_service'))
    world.at(19, () => cancelled?.process.leave())
    world.at(20, () => world.leave('A'))
    world.at(22, () => world.start('B', true))
    world.at(29, () => world.start('A', true))
  },
}

/** The same steps with a registration, and with a time in which both nodes are down. */
function downFor(
  name: string,
  downMs: number,
  [first, second]: readonly [string, string],
): Scenario {
  return {
    name,
    nodes: TWO,
    endS: 30,
    weather: CALM,
    plan(world) {
      world.startAll()
      world.at(4, () => put(world, 'A', 'drained', 'gone'))
      world.at(6, () => world.leave('B'))
      world.at(8, () => {
        planeOf(world, 'A').set({ ...SERVICE, id: 'drained' }, { statusOverride: 'down' })
        planeOf(world, 'A').cancel({ ...SERVICE, id: 'gone' })
        put(world, 'A', 'new')
      })
      world.at(9, () => world.leave('A'))
      world.at(11, () => {
        for (const node of TWO) world.jumpWall(node, downMs)
        world.start(first, true)
      })
      world.expect(17, `${first} marks its lists`, () => planeOf(world, first).gap === 'starting')
      world.at(18, () => world.start(second, true))
      expectEverywhere(world, 22, 'drained down,new up')
      world.expect(22, 'no list is marked', () => TWO.every((node) => !planeOf(world, node).gap))
    },
  }
}

export const downBriefly = downFor('downBriefly', 0, ['B', 'A'])
export const downForDays = downFor('downForDays', 3 * DAY_MS, ['B', 'A'])
export const downForDaysLatestFirst = downFor('downForDaysLatestFirst', 3 * DAY_MS, ['A', 'B'])

/** A is down while B cancels an instance, and drops the tombstone at its horizon. */
function oldDisk(name: string, starts: readonly string[]): Scenario {
  return {
    name,
    nodes: TWO,
    endS: 35,
    weather: CALM,
    plan(world) {
      world.startAll()
      world.at(4, () => put(world, 'A', 'gone'))
      world.at(6, () => world.leave('A'))
      world.at(8, () => planeOf(world, 'B').cancel({ ...SERVICE, id: 'gone' }))
      world.at(9, () => {
        // Instead of two hours of ticks.
        const { core } = planeOf(world, 'B')
        for (const node of TWO) world.jumpWall(node, HORIZON_MS)
        for (const entry of core.tombstones) if (core.canLapse(entry)) core.drop(entry)
        put(world, 'B', 'new')
      })
      if (starts.includes('B')) world.at(10, () => world.leave('B'))
      for (const [turn, node] of starts.entries())
        world.at(12 + 7 * turn, () => world.start(node, true))
      expectEverywhere(world, 24, 'new up')
    },
  }
}

export const oldDiskJoins = oldDisk('oldDiskJoins', ['A'])
export const oldDiskFirst = oldDisk('oldDiskFirst', ['A', 'B'])
export const oldDiskLast = oldDisk('oldDiskLast', ['B', 'A'])

/** Only the disk of A has an instance, whose client dies. A returns when B has served for more than a ttl. */
export const deadOnOneDisk: Scenario = {
  name: 'deadOnOneDisk',
  nodes: TWO,
  endS: 45,
  weather: CALM,
  plan(world) {
    settled(world, 2, 'B')
    const one = world.addClient('web one')
    world.at(10, () => world.cut(['A'], ['B']))
    world.at(11, () => one.process.start())
    world.at(12, () => {
      one.process.crash()
      world.crash('A')
    })
    world.at(20, () => world.healAll())
    world.at(25, () => world.start('A', true))
  },
  check: (history) =>
    unless(
      !TWO.some((node) => isShown(history, 'web one', [node, 27_000])),
      'a dead instance is back',
    ),
}

/** A node that was started without peers had one. After a restart, it waits for it. */
export const firstNodeAlone: Scenario = {
  name: 'firstNodeAlone',
  nodes: TWO,
  endS: 20,
  weather: CALM,
  plan(world) {
    world.start('A', false, [])
    world.start('B')
    world.at(4, () => put(world, 'A', 'one'))
    world.at(6, () => world.crash('A'))
    world.at(7, () => world.leave('B'))
    world.at(9, () => world.start('A', true, []))
    world.expect(11, 'A marks its lists', () => planeOf(world, 'A').gap === 'starting')
    world.at(12, () => world.start('B', true))
    world.expect(16, 'A has met its peer', () => planeOf(world, 'A').gap === undefined)
  },
}

/** A cancels one instance and overrides another. B does not know that, and accepts the opposite, which changes nothing there. */
export const repeatedOnOldDisk: Scenario = {
  name: 'repeatedOnOldDisk',
  nodes: TWO,
  endS: 30,
  weather: CALM,
  plan(world) {
    const drained = { ...SERVICE, id: 'drained' }
    world.startAll()
    world.at(4, () => put(world, 'A', 'drained', 'back'))
    world.at(6, () => world.leave('B'))
    world.at(8, () => {
      planeOf(world, 'A').set(drained, { statusOverride: 'down' })
      planeOf(world, 'A').cancel({ ...SERVICE, id: 'back' })
    })
    world.at(9, () => world.crash('A'))
    world.at(11, () => world.start('B', true))
    world.at(17, () => {
      planeOf(world, 'B').set(drained, { statusOverride: null })
      put(world, 'B', 'back')
    })
    world.at(18, () => world.start('A', true))
    expectEverywhere(world, 22, 'back up,drained up')
  },
}

/** A loses its disk while its clock goes back, so its new incarnation is earlier than the home on the disk of B. */
export const homeBackInTime: Scenario = {
  name: 'homeBackInTime',
  nodes: TWO,
  endS: 25,
  weather: CALM,
  plan(world) {
    world.startAll()
    world.at(4, () => put(world, 'A', 'one'))
    world.at(6, () => {
      for (const node of TWO) world.crash(node)
      world.jumpWall('A', -300_000)
    })
    // With a seed that does not answer, B hears A long before their sync, and then trusts it.
    world.at(7, () => world.start('A', false, ['b.test:7400', 'nobody.test:7400']))
    world.at(9, () => world.start('B', true, ['a.test:7400', 'nobody.test:7400']))
    expectEverywhere(world, 23, 'one up')
  },
}
