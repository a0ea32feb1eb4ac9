/**
 * Small scenarios in which a node or a record returns late. One rule decides the outcome of each.
 *
 * @module
 */

import { CALM } from '../../../src/testing/simulation/links.ts'
import type { ClusterWorld } from '../world/world.ts'
import { crowd, FIVE, THREE, type Scenario } from './scenario.ts'
import { anyGone, isShown, settled, unless } from './seen.ts'

const TWO = ['A', 'B'] as const

/** True when the current incarnation of a node is the home of `web k0` there. */
function isHome(world: ClusterWorld, node: string): boolean {
  const core = world.nodes.get(node)?.process?.plane.core
  const entry = core?.table.find({ env: 'default', service: 'web', zone: world.zone, id: 'k0' })
  return entry?.home?.standing === 'own'
}

/** C knows an ended life of an instance. It receives a later one after the others have hidden it. */
export const laterLifeHidden: Scenario = {
  name: 'laterLifeHidden',
  nodes: FIVE,
  endS: 55,
  weather: CALM,
  plan(world) {
    const [one] = settled(world, 2, 'A')
    world.at(10, () => one?.process.leave())
    world.at(11, () => world.cut(['C'], [...FIVE, 'clients']))
    world.at(12, () => one && world.restartClient(one))
    world.at(13, () => {
      one?.process.crash()
      world.crash('A')
    })
    // After a restart of its home, no beat says since when the instance is without one.
    world.at(14, () => world.start('A'))
    world.at(30, () => {
      world.healAll()
      world.watchers.add('C')
    })
  },
  check: (history) =>
    unless(
      !isShown(history, 'web k0', ['C', 35_000]),
      'C shows an instance that the others have hidden',
    ),
}

/** A node stalls shortly before it would hide the dead instance of a crashed peer. */
export const stallBeforeHiding: Scenario = {
  name: 'stallBeforeHiding',
  nodes: TWO,
  endS: 50,
  weather: CALM,
  plan(world) {
    const [dead] = settled(world, 2, 'A')
    world.at(15, () => {
      dead?.process.crash()
      world.crash('A')
    })
    world.at(27, () => world.stall('B', 6_000))
  },
  check: (history) =>
    unless(
      !isShown(history, 'web k0', ['B', 39_000]),
      'the stall gave a dead instance another ttl',
    ),
}

/** The goodbye of a node arrives while its next process starts. */
export const lateGoodbye: Scenario = {
  name: 'lateGoodbye',
  nodes: TWO,
  endS: 50,
  weather: CALM,
  plan(world) {
    world.startAll()
    world.at(9.9, () => world.slow('A', 'B', 2_700))
    world.at(10, () => world.leave('A'))
    world.at(11.1, () => {
      world.healAll()
      // A seed that does not answer makes the start take two seconds.
      world.start('A', true, ['b.test:7400', 'nobody.test:7400'])
    })
    crowd(world, { count: 2, at: 'A', startS: 15 })
    world.expect(20, 'A serves', () => world.isServing('A'))
  },
  flapsMax: 0,
}

/** A peer never answers, but receives. The first message with a cancel is lost. */
export const mutePeer: Scenario = {
  name: 'mutePeer',
  nodes: TWO,
  endS: 30,
  weather: CALM,
  plan(world) {
    const [one] = settled(world, 2, 'A')
    world.at(10, () => world.cut(['B'], ['A'], false))
    world.at(18, () => {
      world.links.cut('A', 'B')
      one?.process.leave()
    })
    world.at(18.1, () => world.links.heal('A', 'B'))
  },
  check: (history) => unless(!isShown(history, 'web k0', ['B', 21_000]), 'B lacks the cancel'),
}

/** Instances change while a peer is down. */
export const deadPeerQueue: Scenario = {
  name: 'deadPeerQueue',
  nodes: TWO,
  endS: 20,
  weather: CALM,
  plan(world) {
    settled(world, 3, 'A')
    world.at(5, () => world.crash('B'))
    world.expect(15, 'A queues nothing for B', () => {
      return world.nodes.get('A')?.process?.replicator.routes.links.get('B')?.outbox.size === 0
    })
  },
}

/** A deployment starts its new instances at another node than the old ones. */
export const deployedElsewhere: Scenario = {
  name: 'deployedElsewhere',
  nodes: TWO,
  endS: 35,
  weather: CALM,
  plan(world) {
    const old = settled(world, 12, 'A')
    crowd(world, { count: 12, prefix: 'new', at: 'B', startS: 17 })
    for (const { process } of old) world.at(20, () => process.crash())
  },
  check: (history) =>
    unless(
      !isShown(history, 'web k0', ['A', 32_000]) && !isShown(history, 'web k7', ['A', 32_000]),
      'replaced instances are held',
    ),
}

/** A home holds its instances while their clients renew at the other side of a split. */
export const heldThenClaimed: Scenario = {
  name: 'heldThenClaimed',
  nodes: TWO,
  endS: 50,
  weather: CALM,
  plan(world) {
    settled(world, 12, 'A')
    world.at(10, () => world.cut(['A'], ['B', 'clients']))
    world.at(25, () => world.healAll())
    world.expect(30, 'A holds nothing', () => {
      const plane = world.nodes.get('A')?.process?.plane
      return plane?.stats().held === 0 && plane.stats().protectedServices === 0
    })
  },
  check: (history) => unless(!anyGone(history, 'A', [26, 50]), 'A removes an instance of B'),
}

/** Two nodes that cannot reach each other replace content whose stamp is ahead of both clocks. */
export const twoSuccessors: Scenario = {
  name: 'twoSuccessors',
  nodes: THREE,
  endS: 45,
  weather: CALM,
  plan(world) {
    world.jumpWall('A', 300_000)
    const [one] = settled(world, 1, 'A')
    world.at(12, () => world.cut(['C'], ['A', 'B']))
    for (const [turn, node] of ['C', 'B'].entries()) {
      world.at(12.2 + 0.2 * turn, () => {
        one?.process.moveTo(node)
        one?.process.change(`of ${node}`)
      })
    }
    world.at(14, () => world.healAll())
  },
}

/** A node restarts at once, and receives the next renewal of its earlier instance. */
export const renewedAfterRestart: Scenario = {
  name: 'renewedAfterRestart',
  nodes: THREE,
  endS: 20,
  weather: CALM,
  plan(world) {
    const one = world.addClient('web k0')
    world.startAll()
    world.at(6, () => one.process.start())
    world.at(6.5, () => world.crash('A'))
    world.at(6.6, () => world.start('A', true))
    world.expect(9.3, 'A has claimed the instance', () => isHome(world, 'A'))
  },
}

/** The last renewal of a client is forwarded to a stalled home, and waits in its socket. */
export const forwardedToStarting: Scenario = {
  name: 'forwardedToStarting',
  nodes: TWO,
  endS: 30,
  weather: CALM,
  plan(world) {
    const one = world.addClient('web k0')
    world.startAll()
    world.at(6, () => one.process.start())
    world.at(7, () => one.process.moveTo('B'))
    world.at(8.5, () => world.stall('A', 8_000))
    world.at(10, () => one.process.crash())
  },
  check: (history) =>
    unless(!isShown(history, 'web k0', ['B', 21_000]), 'an old renewal counts as new'),
}
