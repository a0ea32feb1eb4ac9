/**
 * The instances of the soak. Most are only renewed, and a fixed number is repeatedly removed and
 * registered again. Their names never change; `passing.ts` has the instances with new names.
 *
 * @module
 */

import type { Random } from '@rollcall/runtime'
import { idOf, serviceOf, type Workload } from '../../../bench/src/instances/workload.ts'

const CHURNING_MAX = 2_000
const CHURNING_SHARE = 0.2
/** The share of the changing instances that is absent at any time. */
const AWAY_SHARE = 0.25
const INSTANCES_PER_SERVICE = 200

export const STEADY_TTL_MS = 90_000
/** The least ttl that the registry accepts, so that instances without renewals are evicted soon. */
export const CHURNING_TTL_MS = 9_000

/** The present and the absent instances among the changing ones, ordered by the length of the absence. */
export class Pool {
  readonly steady: number
  readonly workload: Workload
  readonly churning: Workload
  readonly #random: Random
  readonly #present: number[] = []
  readonly #away: number[] = []
  readonly #awayMin: number

  constructor(instances: number, random: Random) {
    const churning = Math.min(CHURNING_MAX, Math.floor(instances * CHURNING_SHARE))
    const services = Math.ceil(instances / INSTANCES_PER_SERVICE)
    this.steady = instances - churning
    this.workload = { prefix: 'soak', services, ttlMs: STEADY_TTL_MS }
    this.churning = { ...this.workload, ttlMs: CHURNING_TTL_MS }
    this.#random = random
    this.#awayMin = Math.floor(churning * AWAY_SHARE)
    this.#away = Array.from({ length: churning }, (_, at) => this.steady + at)
  }

  /** The numbers of all changing instances in the workload. */
  get churners(): readonly number[] {
    return [...this.#present, ...this.#away]
  }

  get present(): readonly number[] {
    return this.#present
  }

  /** Returns a random present instance; undefined if there is none. */
  any(): number | undefined {
    return this.#present[Math.floor(this.#random() * this.#present.length)]
  }

  /** Removes a random instance. */
  leave(): number | undefined {
    const at = Math.floor(this.#random() * this.#present.length)
    const left = this.#present[at]
    const last = this.#present.pop()
    if (left === undefined || last === undefined) return undefined
    if (at < this.#present.length) this.#present[at] = last
    this.#away.push(left)
    return left
  }

  /** Returns the instance with the longest absence if enough are absent. Call `arrived` after its registration. */
  comeBack(): number | undefined {
    return this.#away.length > this.#awayMin ? this.#away.shift() : undefined
  }

  arrived(n: number): void {
    this.#present.push(n)
  }

  /** Returns a random service. */
  anyService(): string {
    return serviceOf(this.workload, Math.floor(this.#random() * this.workload.services))
  }
}

/** Returns the JSON body that renews these instances. */
export function renewalOf(workload: Workload, numbers: readonly number[]): string {
  const instances = numbers.map((n) => ({ service: serviceOf(workload, n), id: idOf(n) }))
  return JSON.stringify({ instances })
}
