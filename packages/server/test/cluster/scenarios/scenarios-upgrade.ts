/**
 * Clusters with nodes of an earlier release and of this one.
 *
 * @module
 */

import {
  COPY_PEER_VERSION,
  FIRST_PEER_VERSION,
  PEER_VERSION,
} from '../../../src/instances/replication/wire/peer-version.ts'
import type { ClusterWorld } from '../world/world.ts'
import { between, churn, crowd, FEW, FOUR, watch, type Scenario } from './scenario.ts'

function upgrade(world: ClusterWorld, name: string, atS: number): void {
  world.at(atS, () => {
    world.leave(name)
    world.install(name, PEER_VERSION)
  })
  world.at(atS + between(world, 1.2, 4), () => world.start(name))
}

/** Upgrades one node after the other, while clients only renew. No instance may disappear. */
const rolling: Scenario = {
  name: 'rollingUpgrade',
  nodes: FOUR,
  endS: 95,
  flapsMax: 0,
  isMixed: true,
  plan(world) {
    for (const name of FOUR) world.install(name, FIRST_PEER_VERSION)
    crowd(world, { count: FEW, balanced: 0.5, followers: 0.3 })
    world.startAll()
    watch(world, { endS: 90 })
    const gapS = between(world, 8, 12)
    FOUR.forEach((name, turn) => {
      upgrade(world, name, 20 + gapS * turn)
    })
  },
}

/** Half of the nodes stay one version behind, while clients register, change and cancel. */
const half: Scenario = {
  name: 'halfUpgraded',
  nodes: FOUR,
  endS: 115,
  isMixed: true,
  plan(world) {
    for (const name of ['B', 'D']) world.install(name, FIRST_PEER_VERSION)
    const clients = crowd(world, { count: FEW, balanced: 0.5, followers: 0.3 })
    world.startAll()
    watch(world, { endS: 110 })
    churn(world, clients, { fromS: 12, toS: 65 })
    world.at(between(world, 20, 30), () => {
      world.cut(['A'], ['C'])
    })
    world.at(between(world, 35, 45), () => {
      world.healAll()
    })
    upgrade(world, 'B', between(world, 66, 70))
    upgrade(world, 'D', between(world, 76, 80))
  },
}

/**
 * Each node is killed and returns with its disk, while clients move, change and cancel. In half of the
 * runs, A and C need a relay. The nodes in `older` have the messages of release 0.6.0.
 */
function restartsWithDisks(name: string, older: readonly string[]): Scenario {
  return {
    name,
    nodes: FOUR,
    endS: 130,
    isMixed: true,
    plan(world) {
      for (const node of older) world.install(node, COPY_PEER_VERSION - 1)
      const clients = crowd(world, { count: FEW, balanced: 0.5, followers: 0.3 })
      world.startAll()
      watch(world, { endS: 125 })
      churn(world, clients, { fromS: 12, toS: 85, everyS: 2 })
      if (world.chance(0.5)) world.at(between(world, 15, 60), () => world.cut(['A'], ['C']))
      world.at(88, () => world.healAll())
      for (const [turn, node] of FOUR.entries()) {
        const atS = 15 + 18 * turn
        world.at(atS, () => world.crash(node))
        world.at(atS + between(world, 0.5, 14), () => world.start(node, true))
      }
    },
  }
}

export const UPGRADE_SCENARIOS: readonly Scenario[] = [
  rolling,
  half,
  restartsWithDisks('restarts', []),
  restartsWithDisks('mixedRestarts', ['B', 'D']),
]
