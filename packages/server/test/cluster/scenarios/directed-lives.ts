/**
 * Small scenarios with nodes that crash, stall, start and join. One rule decides the outcome of each.
 * The network loses and delays nothing by chance, so a failure is due to the rule.
 *
 * @module
 */

import { instanceKeyOf } from '../../../src/instances/table/entry.ts'
import { CALM } from '../../../src/testing/simulation/links.ts'
import { anyGone, isShown, servesNothing, settled, unless } from './seen.ts'
import { THREE, type Scenario } from './scenario.ts'

/** All nodes stall when renewals are due, but not long enough to count as lost. */
export const shortStalls: Scenario = {
  name: 'shortStalls',
  nodes: THREE,
  endS: 60,
  weather: CALM,
  plan(world) {
    settled(world, 6)
    world.at(16.5, () => world.cut(['clients'], THREE))
    world.at(20, () => {
      for (const name of THREE) world.stall(name, 4_900)
      world.healAll()
    })
  },
  check: (history) =>
    unless(
      !THREE.some((node) => anyGone(history, node, [15, 60])),
      'renewals from before the stall were too late',
    ),
}

/** All wall clocks jump by two and a half hours within a minute while clients renew. Then a node restarts. */
export const hoursPass: Scenario = {
  name: 'hoursPass',
  nodes: THREE,
  endS: 95,
  weather: CALM,
  plan(world) {
    settled(world, 6)
    for (let turn = 0; turn < 11; turn += 1) {
      // Small enough that no node reports a wrong clock while earlier messages arrive.
      world.at(12 + 5 * turn, () => {
        for (const name of THREE) world.jumpWall(name, 14 * 60_000)
      })
    }
    world.at(70, () => world.crash('C'))
    world.at(71, () => world.start('C'))
  },
}

/** A node crashes right after it has acknowledged a cancel. */
export const cancelledThenDead: Scenario = {
  name: 'cancelledThenDead',
  nodes: THREE,
  endS: 50,
  weather: CALM,
  plan(world) {
    const clients = settled(world, 8, 'A')
    const [one] = clients
    const crashOnceToldSo = () => {
      if (one?.history.clientEvents.some(({ kind }) => kind === 'left') === true) world.crash('A')
      else world.queue.after(0.2, crashOnceToldSo)
    }
    world.at(20.1, () => {
      // The other cancels delay this one to the next batch.
      for (const { process } of clients) process.leave()
      crashOnceToldSo()
    })
  },
  check: (history) =>
    unless(
      !isShown(history, 'web k0', ['B', 23_000]) && !isShown(history, 'web k0', ['C', 23_000]),
      'an acknowledged cancel is lost',
    ),
}

/** A node restarts shortly before the others hide the instances of its earlier incarnation. One of them is dead. */
export const backWithDisk: Scenario = {
  name: 'backWithDisk',
  nodes: THREE,
  endS: 70,
  weather: CALM,
  plan(world) {
    const [dead] = settled(world, 3, 'A')
    world.at(15.5, () => dead?.process.crash())
    world.at(16, () => world.crash('A'))
    world.at(28, () => world.start('A', true))
  },
  check: (history) =>
    unless(
      !isShown(history, 'web k0', ['A', 33_000]),
      'A shows an instance from disk that the others have hidden',
    ),
}

/** The same after a stall, with the table still in memory. */
export const backFromStall: Scenario = {
  name: 'backFromStall',
  nodes: THREE,
  endS: 70,
  weather: CALM,
  plan(world) {
    const [dead] = settled(world, 3, 'A')
    world.at(15.5, () => dead?.process.crash())
    world.at(16, () => world.stall('A', 12_000))
  },
  check: (history) =>
    unless(
      !isShown(history, 'web k0', ['A', 33_000]),
      'A shows an instance that the others have hidden',
    ),
}

/** A node has dropped a tombstone that the others still have, as with too many tombstones. */
export const forgetful: Scenario = {
  name: 'forgetful',
  nodes: THREE,
  endS: 70,
  weather: CALM,
  plan(world) {
    const [one] = settled(world, 3, 'A')
    world.at(15, () => one?.process.leave())
    world.at(20, () => {
      const core = world.nodes.get('C')?.process?.plane.core
      for (const entry of core?.table.entries() ?? [])
        if (instanceKeyOf(entry).id === 'k0') core?.drop(entry)
    })
  },
}

/** Two nodes restart at once, and the third reaches one of them only later. */
export const bootTogether: Scenario = {
  name: 'bootTogether',
  nodes: THREE,
  endS: 60,
  weather: CALM,
  plan(world) {
    settled(world, 6, 'A')
    world.at(20, () => {
      world.crash('B')
      world.crash('C')
      world.slow('A', 'B', 2_500)
      world.slow('A', 'C', 2_500)
    })
    world.at(21, () => {
      world.start('B')
      world.start('C')
    })
    world.at(30, () => world.healAll())
  },
  check: (history) =>
    unless(!servesNothing(history, 'B', [21, 30]), 'B serves the empty table of a peer'),
}

/** A node starts, and the messages of its peers take a second. */
export const slowBoot: Scenario = {
  name: 'slowBoot',
  nodes: THREE,
  endS: 60,
  weather: CALM,
  plan(world) {
    settled(world, 6, 'A')
    world.at(20, () => {
      world.crash('C')
      world.slow('A', 'C', 1_000)
      world.slow('B', 'C', 1_000)
    })
    world.at(21, () => world.start('C'))
    world.at(35, () => world.healAll())
  },
  check: (history) =>
    unless(!servesNothing(history, 'C', [21, 35]), 'C serves before it has the instances'),
}

/** A node joins shortly before the others hide the instances of a crashed node. */
export const joinsAfterCrash: Scenario = {
  name: 'joinsAfterCrash',
  nodes: THREE,
  endS: 60,
  weather: CALM,
  plan(world) {
    const [dead] = settled(world, 3, 'A')
    world.at(15.5, () => dead?.process.crash())
    world.at(16, () => world.crash('A'))
    world.at(28, () => {
      world.addNode('D')
      world.start('D', false, ['c.test:7400'])
    })
  },
  check: (history) =>
    unless(
      !isShown(history, 'web k0', ['D', 34_000]),
      'D shows an instance that the others have hidden',
    ),
}

/** A registration arrives when its home already has a later life. */
export const lateRegistration: Scenario = {
  name: 'lateRegistration',
  nodes: THREE,
  endS: 80,
  weather: CALM,
  plan(world) {
    settled(world, 3, 'B')
    const one = world.addClient('web late')
    world.at(19, () => world.slow('A', 'C', 3_000))
    world.at(20, () => one.process.start())
    world.at(20.05, () => one.process.crash())
    world.at(20.1, () => world.crash('A'))
    world.at(20.4, () => world.start('A'))
    world.at(30, () => world.healAll())
  },
}

/** A node starts alone from a file that was written while an instance was hidden. */
export const aloneWithDisk: Scenario = {
  name: 'aloneWithDisk',
  nodes: THREE,
  endS: 70,
  weather: CALM,
  plan(world) {
    const [dead] = settled(world, 3, 'A')
    world.at(15.5, () => dead?.process.crash())
    world.at(16, () => world.crash('A'))
    world.at(33, () => {
      world.crash('B')
      world.crash('C')
    })
    world.at(34, () => world.start('C', true))
  },
  check: (history) =>
    unless(
      !isShown(history, 'web k0', ['C', 42_000]),
      'C shows an instance from disk that it had hidden',
    ),
}

/** A record arrives some time after its home was lost. */
export const lateRecord: Scenario = {
  name: 'lateRecord',
  nodes: THREE,
  endS: 70,
  weather: CALM,
  plan(world) {
    settled(world, 3, 'B')
    const one = world.addClient('web late')
    world.at(19, () => world.slow('A', 'C', 10_500))
    world.at(20, () => one.process.start())
    world.at(20.05, () => one.process.crash())
    world.at(20.1, () => world.crash('A'))
    world.at(35, () => world.healAll())
  },
  check: (history) =>
    unless(
      !isShown(history, 'web late', ['C', 37_000]),
      'C shows an instance for long that the others have hidden',
    ),
}

/** A stalled node has a registration in its socket. The client registers at another node, and cancels there. */
export const lateRequest: Scenario = {
  name: 'lateRequest',
  nodes: THREE,
  endS: 50,
  weather: CALM,
  plan(world) {
    settled(world, 3, 'B')
    const late = world.addClient('web late')
    world.at(19, () => world.stall('A', 4_500))
    world.at(19.5, () => late.process.start())
    world.at(21.5, () => late.process.leave())
  },
  check: (history) =>
    unless(!isShown(history, 'web late', ['B', 26_000]), 'a cancelled instance is back'),
}

/** A node stalls so long that the others hide its instances. One of them is dead. */
export const longStall: Scenario = {
  name: 'longStall',
  nodes: THREE,
  endS: 70,
  weather: CALM,
  plan(world) {
    const [dead] = settled(world, 3, 'A')
    world.at(15.5, () => dead?.process.crash())
    world.at(16, () => world.stall('A', 16_000))
  },
  check: (history) =>
    unless(
      !isShown(history, 'web k0', ['A', 35_000]) && !isShown(history, 'web k0', ['B', 35_000]),
      'A claims an instance that died during its stall',
    ),
}
