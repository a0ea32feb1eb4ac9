/**
 * The watchers of a simulated cluster. Each uses one node while that is ready, disconnects at times, and
 * resumes with its last state.
 *
 * @module
 */

import { COALESCE_MS } from '../../../src/instances/constants.ts'
import type { History } from './history.ts'
import type { ClusterNode } from './node.ts'
import { ClusterWatcher } from './watcher.ts'

/** What observers need of the simulated cluster. */
export interface WorldView {
  readonly nowMs: number
  readonly history: History
  readonly nodes: ReadonlyMap<string, ClusterNode>
  isServing(name: string): boolean
  chance(share: number): boolean
  pick(below: number): number
}

interface Place {
  readonly watcher: ClusterWatcher
  node: string
  isAway: boolean
}

export class ClusterWatchers {
  readonly #world: WorldView
  readonly #places: Place[] = []

  constructor(world: WorldView) {
    this.#world = world
  }

  add(node: string, service = 'web'): void {
    const { history } = this.#world
    const place: Place = {
      watcher: new ClusterWatcher(service, {
        fail: (what) => {
          const message = `a watcher of ${place.node} ${what}`
          history.watcherFaults.push({ atMs: this.#world.nowMs, what: message })
        },
        hasFlickered: (id) => this.#hasFlickered(place.node, `${service} ${id}`),
      }),
      node,
      isAway: false,
    }
    this.#places.push(place)
    this.#connect(place)
  }

  /** Disconnects and reconnects some watchers, moves those without a node, and checks the others. */
  move(): void {
    for (const place of this.#places) {
      const isServed = this.#world.isServing(place.node)
      if (place.isAway && this.#world.chance(0.4)) this.#connect(place)
      else if (place.isAway) continue
      else if (!isServed || this.#world.chance(0.1)) this.#disconnect(place)
      else place.watcher.check()
    }
  }

  checkAll(): void {
    for (const { watcher } of this.#places) watcher.check()
  }

  /** True when a node has changed a key and changed it back since the last delivery. */
  #hasFlickered(node: string, key: string): boolean {
    const { history, nowMs } = this.#world
    const times = history.keys.get(key)?.views.get(node)?.times ?? []
    return times.filter((ms) => ms >= nowMs - COALESCE_MS).length > 1
  }

  #disconnect(place: Place): void {
    place.watcher.disconnect()
    place.isAway = true
  }

  #connect(place: Place): void {
    const world = this.#world
    const serving = [...world.nodes.keys()].filter((name) => world.isServing(name))
    const isBack = serving.includes(place.node)
    const name = isBack ? place.node : serving[world.pick(serving.length)]
    const process = name === undefined ? undefined : world.nodes.get(name)?.process
    if (name === undefined || !process) return
    place.node = name
    place.isAway = false
    process.sim.arrive(() => {
      place.watcher.connect(process.plane)
    })
  }
}
