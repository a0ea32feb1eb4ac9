/**
 * Sites of one node each, with all fronts, whose planes are linked by a simulated network.
 *
 * @module
 */

import { seededRandom, silentLog } from '@rollcall/runtime'
import { setUpDns, type DnsHarness } from '../../fronts/dns/testing/set-up.ts'
import type { FactsRequest, InstanceRef } from '../../instances/index.ts'
import { Replicator } from '../../instances/replication/replicator.ts'
import { createHandles } from '../../telemetry/metrics/all-metrics.ts'
import type { AppHarness, AppSetUp } from '../app-harness.ts'
import { EventQueue } from '../simulation/event-queue.ts'
import { CALM, Links } from '../simulation/links.ts'
import { SimNetwork } from '../simulation/sim-network.ts'
import { SimProcess } from '../simulation/sim-process.ts'

export interface Site extends AppHarness {
  readonly dns: DnsHarness
  /** Registers an instance of `db` at this address, which is also its id, and lets it reach the others. */
  put(ip: string, facts?: Partial<FactsRequest>, place?: Partial<InstanceRef>): void
  remove(ip: string): void
}

type LinkedSites<Zone extends string> = Readonly<Record<Zone, Site>> & AsyncDisposable

interface SitesSetUp extends Pick<AppSetUp, 'sites'> {
  readonly zoneServices?: readonly string[]
}

const STEP_MS = 250

export async function linkSites<const Zone extends string>(
  zones: readonly Zone[],
  { zoneServices = [], ...setUp }: SitesSetUp = {},
): Promise<LinkedSites<Zone>> {
  const queue = new EventQueue()
  const links = new Links(seededRandom(1), CALM)
  const network = new SimNetwork({ queue, links })
  const sites = new Map<Zone, Site>()
  const run = (ms: number): void => {
    for (let leftMs = ms; leftMs > 0; leftMs -= STEP_MS) {
      queue.runUntil(queue.nowMs + STEP_MS)
      for (const site of sites.values()) site.run(STEP_MS)
    }
  }
  for (const zone of zones) {
    const dns = await setUpDns({ fronts: 'all', ...setUp, node: zone, zone })
    const peers = [...sites.keys()].map(addressOf)
    connect(dns.app, { network, peers, zoneServices })
    sites.set(zone, siteOf(dns, run))
  }
  run(20_000)
  return {
    ...(Object.fromEntries(sites) as Record<Zone, Site>),
    async [Symbol.asyncDispose]() {
      for (const site of sites.values()) await site[Symbol.asyncDispose]()
    },
  }
}

function siteOf(dns: DnsHarness, run: (ms: number) => void): Site {
  const { app } = dns
  app.cluster.hidesOthers = true
  return {
    ...app,
    dns,
    put(ip, facts, place) {
      const addresses = [`http://${ip}:5432`]
      app.register({ service: 'db', id: ip, ...place }, { addresses, ttlMs: 600_000, ...facts })
      run(1_000)
    },
    remove(ip) {
      app.plane.cancel(app.ref({ service: 'db', id: ip }))
      run(1_000)
    },
  }
}

interface Linking {
  readonly network: SimNetwork
  readonly peers: readonly string[]
  readonly zoneServices: readonly string[]
}

function connect({ plane, clock }: AppHarness, { network, peers, zoneServices }: Linking): void {
  const { node } = plane.place
  const address = addressOf(node)
  const { queue } = network.options
  const process = new SimProcess({ queue, random: seededRandom(1), wallMs: () => clock.wallMs() })
  const replicator = new Replicator({
    core: plane.core,
    transport: (listener) => network.attach({ node, address, process }, listener),
    seeds: peers,
    zones: { peers, zoneServices, zoneHideAfterMs: Infinity },
    address: () => address,
    metrics: createHandles(),
    log: silentLog,
    onBooted() {
      clock.after(0, () => plane.registerSelf({ addresses: [`http://${address}`] }))
    },
    onState() {},
    onClash() {},
  })
  plane.core.connect(replicator)
  replicator.start()
}

function addressOf(zone: string): string {
  return `${zone}.test:7400`
}
