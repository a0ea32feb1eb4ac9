/**
 * All clients of instances.
 *
 * @module
 */

import type { Random } from '@rollcall/runtime'
import type { CatalogClient } from '../../support/catalog-client.ts'
import { branchOf } from '../dice.ts'
import type { Loss } from '../model/instance.ts'
import type { Finding } from '../validation/verdict.ts'
import { Instances } from './instances.ts'
import { Living } from './living.ts'

/** Nodes are numbered like their clients. Disposing stops the clients. */
export class InstanceLoad implements Disposable {
  readonly #clients: readonly CatalogClient[]
  readonly #instances: Instances
  readonly #living: Living
  readonly #ending = new AbortController()
  #renewing: Promise<void> | undefined
  #changing: { readonly stop: AbortController; readonly ended: Promise<void> } | undefined

  constructor(clients: readonly CatalogClient[], random: Random) {
    this.#clients = clients
    this.#instances = new Instances(clients, branchOf(random))
    this.#living = new Living(clients, branchOf(random))
  }

  /** Changes instances until `settle`. */
  change(): void {
    const stop = new AbortController()
    this.#changing = { stop, ended: this.#instances.run(stop.signal) }
  }

  /** Registers instances at these nodes, and renews them until the end. Later calls do nothing. */
  async keepAlive(nodes: readonly number[]): Promise<void> {
    if (this.#renewing) return
    await this.#living.register(this.#clients.filter((_, at) => nodes.includes(at)))
    this.#renewing = this.#living.run(this.#ending.signal)
  }

  /** Ends the changes, waits until these nodes agree, and returns the results since the last call. */
  async settle(nodes: readonly number[], losses: readonly Loss[]): Promise<readonly Finding[]> {
    this.#changing?.stop.abort()
    await this.#changing?.ended
    return [await this.#instances.settle(nodes, losses), this.#living.finding()]
  }

  [Symbol.dispose](): void {
    this.#changing?.stop.abort()
    this.#ending.abort()
  }
}
