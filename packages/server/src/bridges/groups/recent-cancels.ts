/**
 * Collects the cancels between two rounds of the coordinator. A new registration replaces the record
 * of a cancel, so a comparison of states would miss it.
 *
 * @module
 */

import { appendTo } from '@rollcall/runtime'
import type { ShardSource } from '../../catalog/index.ts'
import {
  serviceKeyText,
  type Cancellation,
  type Facts,
  type InstancePlane,
} from '../../instances/index.ts'
import { hostAndPortOf } from '../locations/host-and-port.ts'

/** The shard of an instance that was cancelled. */
export interface CancelledInstance {
  readonly shard: string
  /** Whether the instance is now registered again from the same machine. */
  readonly hasRestarted: () => boolean
}

export class RecentCancels {
  readonly #instances: Pick<InstancePlane, 'cancels' | 'gapToPeers' | 'place'>
  #byService = new Map<string, Cancellation[]>()

  constructor(instances: Pick<InstancePlane, 'cancels' | 'gapToPeers' | 'place'>) {
    this.#instances = instances
  }

  /** Collects cancels while `isWanted` is true. Returns a function that stops it. */
  follow(isWanted: () => boolean): () => void {
    return this.#instances.cancels.follow((cancellation) => {
      // A node that is catching up receives old cancels, and may lack the registrations after them.
      if (!isWanted() || this.#instances.gapToPeers !== undefined) return
      appendTo(this.#byService, serviceKeyText(cancellation), cancellation)
    })
  }

  /**
   * Takes the cancels collected since the last call. Returns a function that selects the cancels of
   * one shard source.
   */
  take(): (source: ShardSource) => readonly CancelledInstance[] {
    const { cancels, place } = this.#instances
    const taken = this.#byService
    this.#byService = new Map()
    return (source) => {
      if (!('service' in source)) return []
      const key = { env: source.env ?? place.env, service: source.service }
      return (taken.get(serviceKeyText(key)) ?? []).map(({ id, facts }) => ({
        shard: id,
        hasRestarted: () => isSameMachine(facts, cancels.successorOf(key, id)),
      }))
    }
  }
}

function isSameMachine(before: Facts | undefined, after: Facts | undefined): boolean {
  return before !== undefined && after !== undefined && machineOf(before) === machineOf(after)
}

function machineOf({ hostname, addresses }: Facts): string | undefined {
  return hostname === '' ? hostAndPortOf(addresses)?.host : hostname
}
