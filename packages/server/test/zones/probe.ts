/**
 * Changes a service in a zone without faults, and watches it on every process in the other zones. No
 * watcher may see a change twice, go back to an earlier state, or lose a live instance.
 *
 * @module
 */

import { BULK } from '../cluster/checks/final.ts'
import { CLIENTS_S } from '../cluster/scenarios/scenario.ts'
import type { NodeProcess } from '../cluster/world/node.ts'
import type { ClusterWorld } from '../cluster/world/world.ts'

export const PROBED = `${BULK}-probe`
const KEY = { env: 'default', service: PROBED }
const EVERY_S = 0.4

export class Probe {
  /** The number of changes that watchers have received. */
  seen = 0
  readonly #live = new Set<string>()
  readonly #watched = new WeakSet<NodeProcess>()
  #version = 0

  constructor(home: ClusterWorld, others: readonly ClusterWorld[], untilS: number) {
    for (let atS = CLIENTS_S; atS < untilS; atS += EVERY_S) {
      home.at(atS, () => {
        for (const world of others) {
          for (const [name, { process }] of world.nodes)
            if (process) this.#watch(world, name, process)
        }
        this.#change(home)
      })
    }
  }

  #change(home: ClusterWorld): void {
    const [node] = home.nodes.values()
    if (!node?.process || !home.isServing(node.name)) return
    const { plane } = node.process
    const version = String((this.#version += 1))
    const id = [...this.#live][home.pick(5)] ?? `p${version}`
    home.history.faults.push({ atMs: home.nowMs, what: `the probe changes ${id}` })
    if (this.#live.has(id) && home.chance(0.3)) {
      this.#live.delete(id)
      plane.cancel({ ...KEY, id })
    } else {
      this.#live.add(id)
      plane.register({ ref: { ...KEY, id }, facts: { addresses: [], version, ttlMs: 600_000 } })
    }
  }

  #watch(world: ClusterWorld, name: string, process: NodeProcess): void {
    if (this.#watched.has(process)) return
    this.#watched.add(process)
    const last = new Map<string, { version: number; mark: unknown }>()
    const fail = (what: string) =>
      world.history.watcherFaults.push({ atMs: world.nowMs, what: `${name} ${what}` })
    process.plane.subscribe(KEY, ({ changed }) => {
      for (const entry of changed.keys()) {
        const { id, homeZone: mark } = entry
        const version = entry.isShown() ? Number(entry.record.content.version) : Infinity
        const before = last.get(id) ?? { version: 0, mark }
        if (version === Infinity && this.#live.has(id)) fail(`loses ${id}, which is alive`)
        if (version < before.version)
          fail(`goes back from version ${before.version} of ${id} to ${version}`)
        if (version === before.version && mark === before.mark)
          fail(`sees version ${version} of ${id} twice`)
        last.set(id, { version, mark })
        this.seen += 1
      }
    })
  }
}
