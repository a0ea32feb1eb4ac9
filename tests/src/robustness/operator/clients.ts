/**
 * All clients of one cluster, and the checks of their results after each step.
 *
 * @module
 */

import type { Random } from '@rollcall/runtime'
import { branchOf } from '../dice.ts'
import { InstanceLoad } from '../traffic/instance-load.ts'
import { NodeClient } from '../traffic/node-client.ts'
import type { Finding } from '../validation/verdict.ts'
import { CatalogClients, type Round } from './catalog-clients.ts'
import type { OperatedCluster } from './operated-cluster.ts'

/** Disposing stops the clients. */
export class Clients implements AsyncDisposable {
  readonly catalog: CatalogClients
  readonly instances: InstanceLoad
  /** The results of the current step so far. */
  readonly findings: Finding[] = []
  readonly #cluster: OperatedCluster
  readonly #clients: readonly NodeClient[]

  constructor(cluster: OperatedCluster, random: Random) {
    const { urls } = cluster
    const clients = urls.map((_, at) => new NodeClient(() => urls[at] ?? ''))
    this.#cluster = cluster
    this.#clients = clients
    this.catalog = new CatalogClients({ clients, urls, random: branchOf(random) })
    this.instances = new InstanceLoad(clients, branchOf(random))
  }

  /** Registers instances that are renewed until the end of the cluster, unless they exist already. */
  keepInstances(): Promise<void> {
    return this.instances.keepAlive(this.#started)
  }

  /** Waits until the clients of the catalog have got more writes and locks. */
  untilProgress(): Promise<void> {
    return this.#cluster.until(this.catalog.progress())
  }

  /** Ends the round of the catalog. It must be available on all started nodes. */
  async endRound(): Promise<Round> {
    const round = await this.catalog.end(this.#started)
    this.findings.push(...round.findings)
    return round
  }

  /** Ends the changes in a whole cluster, and returns the results of the step. */
  async judge(): Promise<readonly Finding[]> {
    await this.untilProgress()
    await this.endRound()
    const ofInstances = await this.instances.settle(this.#started, this.#cluster.losses)
    return [...this.findings.splice(0), ...ofInstances]
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.catalog.abort()
    this.instances[Symbol.dispose]()
    for (const client of this.#clients) await client[Symbol.asyncDispose]()
  }

  get #started(): readonly number[] {
    return this.#cluster.nodes.flatMap(({ isStarted }, at) => (isStarted ? at : []))
  }
}
