/**
 * A simulated node: the catalog plane and the coordinator of production, with the engine in another
 * process.
 *
 * @module
 */

import { silentLog, together } from '@rollcall/runtime'
import { GroupCoordinator } from '../../src/bridges/groups/coordinator.ts'
import type { Engine } from '../../src/catalog/engine.ts'
import { Catalog } from '../../src/catalog/index.ts'
import { createMemoryEngine } from '../../src/engines/memory/index.ts'
import { createHandles } from '../../src/telemetry/metrics/all-metrics.ts'
import { setUpPlane } from '../../src/testing/instances/plane-harness.ts'
import { createDirectory } from '../../src/testing/protocols/sentinel-harness.ts'
import type { SimProcess } from '../../src/testing/simulation/sim-process.ts'
import type { Network } from './network.ts'

export interface Store {
  readonly process: SimProcess
  readonly engine: Engine
  /** One table for all nodes, since replication has its own simulation. */
  readonly instances: ReturnType<typeof setUpPlane>
  /** Stops all nodes after the run. Node.js never collects a combined signal that has listeners. */
  readonly end: AbortController
}

export interface GroupNode {
  readonly process: SimProcess
  readonly catalog: Catalog
}

export function startStore(network: Network): Store {
  const process = network.spawn()
  const engine = createMemoryEngine({
    clock: process.clock,
    random: network.random,
    log: silentLog,
  })
  void engine.run(new AbortController().signal)
  return { process, engine, instances: setUpPlane(), end: new AbortController() }
}

export function startNode(node: string, network: Network, store: Store): GroupNode {
  const process = network.spawn()
  const parts = { node, clock: process.clock, random: network.random, log: silentLog }
  const engine = remote(store, network, process)
  const catalog = new Catalog({ ...parts, engine, metrics: createHandles(), spoolFolder: '' })
  const instances = store.instances.plane
  const sentinel = createDirectory({ ...parts, instances, catalog })
  const limits = { shardsLeft: () => Infinity, spareCoordinationBytes: () => Infinity }
  const coordinator = new GroupCoordinator({ ...parts, catalog, instances, sentinel, limits })
  void together(catalog, coordinator).run(store.end.signal)
  return { process, catalog }
}

/** The engine as a node sees it through the network. */
function remote({ engine, process: to }: Store, network: Network, from: SimProcess): Engine {
  const call = <Answer>(serve: () => Promise<Answer>) => network.call({ from, to }, serve)
  return {
    run: (signal) => engine.run(signal),
    status: () => engine.status(),
    onStatus: (listener) => engine.onStatus(listener),
    commit: (commit) => call(() => engine.commit(commit)),
    range: (query) => call(() => engine.range(query)),
    revision: () => call(() => engine.revision()),
    snapshot: () => call(() => engine.snapshot()),
    checkSpace: (size) => call(() => engine.checkSpace(size)),
    restore: (source, signal) => call(() => engine.restore(source, signal)),
    leases: {
      grant: (request) => call(() => engine.leases.grant(request)),
      keepAlive: (ids) => call(() => engine.leases.keepAlive(ids)),
      revoke: (id) => call(() => engine.leases.revoke(id)),
      timeToLive: (id) => call(() => engine.leases.timeToLive(id)),
    },
    async *watch(revision, signal) {
      for await (const batches of engine.watch(revision, signal)) {
        await network.stream({ from: to, to: from })
        yield batches
      }
    },
  }
}
