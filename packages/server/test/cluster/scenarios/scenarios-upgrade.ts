/**
 * Clusters with nodes of the first release and of this one.
 *
 * @module
 */

import {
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

export const UPGRADE_SCENARIOS: readonly Scenario[] = [rolling, half]
