/**
 * Small scenarios with broken links and wrong clocks. One rule decides the outcome of each. The
 * network loses and delays nothing by chance, so a failure is due to the rule.
 *
 * @module
 */

import { CALM } from '../../../src/testing/simulation/links.ts'
import { anyGone, isShown, settled, shownAt, unless } from './seen.ts'
import { crowd, THREE, type Scenario } from './scenario.ts'

const TWO = ['A', 'B'] as const

/** A link breaks repeatedly, each time slightly longer than the time after which a node is lost. */
export const flappingLink: Scenario = {
  name: 'flappingLink',
  nodes: THREE,
  endS: 90,
  weather: CALM,
  plan(world) {
    const [dead] = settled(world, 3, 'A')
    world.at(19.5, () => dead?.process.crash())
    for (let turn = 0; turn < 6; turn += 1) {
      world.at(20 + 7 * turn, () => world.cut(['A'], ['B', 'C']))
      world.at(26 + 7 * turn, () => world.heal(['A'], ['B', 'C']))
    }
  },
}

/** The last renewal of a client cannot be delivered to its home. */
export const lastRenewal: Scenario = {
  name: 'lastRenewal',
  nodes: THREE,
  endS: 60,
  weather: CALM,
  plan(world) {
    const [one] = settled(world, 3, 'A')
    world.at(14, () => one?.process.moveTo('B'))
    world.at(20, () => world.cut(['A'], ['B', 'C']))
    const dieAfterRenewal = () => {
      const last = one?.history.clientEvents.at(-1)
      if (last?.kind === 'accepted' && last.op === 'renew') one?.process.crash()
      else world.queue.after(1, dieAfterRenewal)
    }
    world.at(20.001, dieAfterRenewal)
    world.at(40, () => world.healAll())
  },
  check: (history) => {
    const events = history.keys.get('web k0')?.clientEvents ?? []
    const renewedMs = events.findLast(({ kind }) => kind === 'accepted')?.atMs ?? 0
    return unless(
      !isShown(history, 'web k0', ['B', renewedMs + 10_500]),
      'B shows it for more than a ttl',
    )
  },
}

/** The home is lost while a renewal is on its way. The next renewal is half a minute later. */
export const renewalUnderWay: Scenario = {
  name: 'renewalUnderWay',
  nodes: THREE,
  endS: 150,
  heartbeatMs: 30_000,
  ttlMs: 90_000,
  weather: CALM,
  plan(world) {
    const [one] = settled(world, 2, 'A')
    world.at(40, () => one?.process.moveTo('B'))
    const cutWhenDue = () => {
      const last = one?.history.clientEvents.at(-1)
      if (last?.kind === 'answered' && last.node === 'B') {
        world.queue.after(28_000, () => world.cut(['A'], ['B', 'C']))
      } else world.queue.after(10, cutWhenDue)
    }
    world.at(40, cutWhenDue)
  },
  check: (history) => {
    const cutMs = history.faults.at(-1)?.atMs ?? 0
    const one = history.keys.get('web k0')
    const isRenewed = one?.clientEvents.some(
      ({ kind, atMs }) => kind === 'accepted' && atMs > cutMs && atMs < cutMs + 8_000,
    )
    const home = one?.homes.get('B')?.at(cutMs + 8_000)
    return unless(
      !isRenewed || home?.startsWith('B') === true,
      `B knows that it is alive, its home is ${home ?? 'none'}`,
    )
  },
}

/** A link is broken for longer than the lifetime of tombstones, and an instance is cancelled in between. */
export const forgottenTombstone: Scenario = {
  name: 'forgottenTombstone',
  nodes: TWO,
  endS: 2.1 * 3_600,
  heartbeatMs: 60_000,
  ttlMs: 180_000,
  weather: CALM,
  plan(world) {
    const clients = settled(world, 2, 'A')
    world.at(100, () => world.cut(['A'], ['B']))
    world.at(130, () => clients[0]?.process.leave())
    world.at(2.05 * 3_600, () => world.healAll())
  },
}

/** A node is cut off from all others, and keeps its instances. */
export const cutOff: Scenario = {
  name: 'cutOff',
  nodes: THREE,
  endS: 75,
  weather: CALM,
  plan(world) {
    settled(world, 6, 'A')
    world.at(20, () => world.cut(['C'], ['A', 'B', 'clients']))
    world.at(50, () => world.healAll())
  },
  check: (history) => unless(shownAt(history, 'C', 49) === 6, 'C has hidden unreachable instances'),
}

/** A node has hidden an unreachable instance, which was cancelled, and is then cut off itself. */
export const cutOffLater: Scenario = {
  name: 'cutOffLater',
  nodes: ['A', 'B', 'C', 'D'],
  endS: 80,
  weather: CALM,
  plan(world) {
    const [one] = settled(world, 4, 'A')
    world.at(20, () => world.cut(['A', 'B'], ['C', 'D']))
    world.at(22, () => one?.process.leave())
    world.at(37, () => world.cut(['C'], ['D']))
    world.at(50, () => world.healAll())
  },
  check: (history) =>
    unless(!isShown(history, 'web k0', ['C', 48_000]), 'C shows the hidden instance again'),
}

/** Four nodes split into two halves. Neither side counts as cut off, so both hide instances. */
export const twoHalves: Scenario = {
  name: 'twoHalves',
  nodes: ['A', 'B', 'C', 'D'],
  endS: 75,
  weather: CALM,
  flapsMax: 0,
  plan(world) {
    settled(world, 8)
    world.at(20, () => world.cut(['A', 'B'], ['C', 'D']))
    world.at(45, () => world.healAll())
  },
}

/** A hidden instance was cancelled, and its home is first heard through another node. */
export const healedHalfway: Scenario = {
  name: 'healedHalfway',
  nodes: ['A', 'B', 'C', 'D'],
  endS: 80,
  weather: CALM,
  plan(world) {
    const [one] = settled(world, 4, 'A')
    world.at(20, () => world.cut(['A', 'B'], ['C', 'D']))
    world.at(25, () => one?.process.leave())
    world.at(45, () => world.heal(['B'], ['C', 'D']))
    world.at(60, () => world.healAll())
  },
}

/** A home that ended an instance while it was cut off returns to one node by a slow link. The others sync with that node. */
export const backAtOne: Scenario = {
  name: 'backAtOne',
  nodes: ['A', 'B', 'C', 'D'],
  endS: 80,
  weather: CALM,
  plan(world) {
    const [one] = settled(world, 4, 'B')
    world.at(20, () => world.cut(['B'], ['A', 'C', 'D']))
    world.at(21, () => one?.process.leave())
    // So that the outbox for it is lost, and a sync must transfer the changes.
    world.at(24, () => world.crash('C'))
    world.at(26, () => world.start('C'))
    world.at(45, () => {
      world.heal(['B'], ['C'])
      world.slow('B', 'C', 600)
      world.slow('C', 'B', 600)
    })
    world.at(60, () => world.healAll())
  },
  check: (history) => unless(!anyGone(history, 'A', [45, 80]), 'A shows an ended instance again'),
}

/** Each node only reaches the next one, so its beats take three steps to the other end. */
export const chain: Scenario = {
  name: 'chain',
  nodes: ['A', 'B', 'C', 'D'],
  endS: 75,
  weather: CALM,
  plan(world) {
    settled(world, 4)
    world.at(20, () => {
      world.cut(['A'], ['C', 'D'])
      world.cut(['B'], ['D'])
    })
    world.at(50, () => world.healAll())
  },
  check: (history) => unless(shownAt(history, 'A', 49) === 4, 'A treats D as lost'),
}

/** A home that receives no messages evicts an instance, although another node has a recent renewal. */
export const deafHome: Scenario = {
  name: 'deafHome',
  nodes: THREE,
  endS: 70,
  heartbeatMs: 7_000,
  weather: CALM,
  plan(world) {
    settled(world, 6, 'A')
    world.at(27, () => {
      world.cut(['B', 'C'], ['A'], false)
      for (const { process } of world.clients) process.moveTo('B')
    })
    world.at(50, () => world.healAll())
  },
  check: (history) =>
    unless(!anyGone(history, 'B', [25, 70]), 'B accepts an eviction despite a recent renewal'),
}

/** The same with rare heartbeats: the home evicts after a third of the ttl, before the next heartbeat. */
export const deafHomeClaimed: Scenario = {
  ...deafHome,
  name: 'deafHomeClaimed',
  heartbeatMs: 5_000,
  flapsMax: 0,
}

/** A node that was cut off receives the last beats of a node that has crashed in between. */
export const lateBeats: Scenario = {
  name: 'lateBeats',
  nodes: THREE,
  endS: 80,
  weather: CALM,
  plan(world) {
    const [dead] = settled(world, 3, 'A')
    world.at(17, () => dead?.process.crash())
    world.at(18, () => world.cut(['C'], ['A', 'B']))
    world.at(20, () => world.crash('A'))
    world.at(40, () => world.healAll())
  },
  check: (history) =>
    unless(!isShown(history, 'web k0', ['C', 44_000]), 'C treats a crashed node as alive'),
}

/** A client registers new content at a node that is cut off, and then uses another node. */
export const newContentElsewhere: Scenario = {
  name: 'newContentElsewhere',
  nodes: THREE,
  endS: 70,
  weather: CALM,
  plan(world) {
    const [one] = settled(world, 3, 'A')
    world.at(20, () => world.cut(['A'], ['B', 'C']))
    world.at(21, () => one?.process.change('v2'))
    world.at(22, () => one?.process.moveTo('B'))
    world.at(40, () => world.healAll())
  },
  check: (history) => {
    const view = history.keys.get('web k0')?.views.get('B')?.at(30_000)
    return unless(view?.version === 'v2', `B shows ${view?.version ?? 'nothing'}, it renews as v2`)
  },
}

/** A client registers content at a node that is cut off and has a clock ahead, and then other content at another node. */
export const twoClocks: Scenario = {
  name: 'twoClocks',
  nodes: THREE,
  endS: 75,
  weather: CALM,
  plan(world) {
    const [one] = settled(world, 3, 'A')
    world.jumpWall('A', 300_000)
    world.at(20, () => world.cut(['A'], ['B', 'C']))
    world.at(21, () => one?.process.change('v2'))
    world.at(22, () => one?.process.moveTo('B'))
    world.at(23, () => one?.process.change('v3'))
    world.at(30, () => world.healAll())
  },
}

/** An operator patches an instance at a node that does not have the latest registration of the client. */
export const patchedElsewhere: Scenario = {
  name: 'patchedElsewhere',
  nodes: THREE,
  endS: 75,
  weather: CALM,
  plan(world) {
    const [one] = settled(world, 3, 'A')
    world.at(20, () => world.cut(['A'], ['B', 'C']))
    world.at(21, () => one?.process.change('v2'))
    world.at(22, () => one && world.weigh(one, 'C', 7))
    world.at(23, () => world.healAll())
  },
}

/** A clock is ahead, so a claim has a later version than the following cancel. */
export const claimedAhead: Scenario = {
  name: 'claimedAhead',
  nodes: THREE,
  endS: 70,
  weather: CALM,
  plan(world) {
    const [one] = settled(world, 3, 'B')
    world.jumpWall('A', 30_000)
    world.at(16, () => one?.process.moveTo('A'))
    world.at(20, () => world.cut(['A'], ['B', 'C']))
    world.at(26.5, () => one?.process.moveTo('B'))
    world.at(27, () => one?.process.leave())
    world.at(28, () => world.healAll())
  },
}

/** A clock was a day ahead for a moment. Later, another clock is slightly behind. */
export const infected: Scenario = {
  name: 'infected',
  nodes: THREE,
  endS: 60,
  weather: CALM,
  plan(world) {
    settled(world, 3, 'B')
    const one = world.addClient('web one', { hasSession: false })
    const aheadMs = 23.9 * 3_600_000
    world.at(20, () => {
      world.jumpWall('A', aheadMs)
      one.process.start()
    })
    world.at(20.1, () => world.jumpWall('A', -aheadMs))
    world.at(25, () => world.jumpWall('C', -600_000))
    crowd(world, { count: 3, prefix: 'late', at: 'B', startS: 28 })
  },
}

/** A link is broken from the start, so two nodes communicate through the third. */
export const startBehindCut: Scenario = {
  name: 'startBehindCut',
  nodes: THREE,
  endS: 60,
  weather: CALM,
  plan(world) {
    world.cut(['A'], ['C'])
    settled(world, 6, 'A')
    crowd(world, { count: 3, prefix: 'late', startS: 20 })
  },
}

/** The link to a home breaks, and a cancel and the claims of its instances need a relay with slow links. */
export const slowRelay: Scenario = {
  name: 'slowRelay',
  nodes: THREE,
  endS: 60,
  weather: CALM,
  plan(world) {
    const clients = settled(world, 6, 'A')
    world.at(14, () => {
      for (const { process } of clients) process.moveTo('B')
      for (const end of TWO) {
        world.slow(end, 'C', 300)
        world.slow('C', end, 300)
      }
    })
    world.at(17, () => world.slow('A', 'B', 600))
    world.at(20, () => world.cut(['A'], ['B']))
    world.at(25, () => clients[0]?.process.leave())
    world.at(45, () => world.healAll())
  },
  check: (history) => [
    ...unless(!isShown(history, 'web k0', ['A', 27_000]), 'the relay delays a cancel'),
    ...unless(!anyGone(history, 'A', [20, 25]), 'A evicts an instance before the cancel'),
    ...unless(!anyGone(history, 'A', [27, 60]), 'A evicts an instance that renews at B'),
  ],
}
