/**
 * The invented data of a shop, written through the API.
 *
 * @module
 */

import type { RollcallClient } from '@rollcall/client'
import { CHECKS_METADATA_KEY, MACHINE_SERVICE, type RegisterBody } from '@rollcall/protocol'
import { systemClock, untilAborted } from '@rollcall/runtime'

const DAY_MS = 86_400_000
/** Instances with this ttl lapse soon, since no client renews them. */
const SILENT = { ttlMs: 9_000 }
/** How long a worker takes to stop a shard, so that moves are visible. */
const STOP_MS = 4_000

const INSTANCES: readonly (readonly [
  service: string,
  count: number,
  version: string,
  more?: Partial<RegisterBody>,
])[] = [
  ['payments', 5, '2.4.1'],
  ['payments', 9, '2.4.1', SILENT],
  ['orders', 11, '5.0.9'],
  ['orders', 2, '5.0.9', SILENT],
  ['orders', 20, '5.1.0'],
  ['checkout-web', 45, '2026.12.18'],
  ['checkout-web', 3, '2026.12.18', { status: 'starting' }],
  ['image-resizer', 26, '6.9.4'],
  ['image-resizer', 70, '7.0.0'],
  ['inventory', 22, '3.3.2'],
  ['mailer', 4, '0.8.1'],
  ['search-index', 12, '1.9.0'],
  ['session-cache', 10, '2.2.0'],
]

export async function fillSample(client: RollcallClient): Promise<void> {
  const counts = new Map<string, number>()
  for (const [service, count, version, more] of INSTANCES) {
    const before = counts.get(service) ?? 0
    counts.set(service, before + count)
    for (let at = before + 1; at <= before + count; at += 1) {
      const body = {
        addresses: [`http://10.4.${counts.size}.${at}:8080`],
        hostname: `web-${1 + (at % 6)}`,
        metadata: { team: 'shop' },
      }
      await client.register(
        { service, id: `${service.charAt(0)}-${at}` },
        { ...body, version, ttlMs: DAY_MS, ...more },
      )
    }
  }
  await client.register(
    { service: 'reviews', id: 'r-1' },
    {
      addresses: ['http://10.5.0.3:8090'],
      hostname: 'web-3',
      version: '1.2.0',
      status: 'down',
      statusReason: 'http://10.5.0.3:8090/health answers 503',
      metadata: { [CHECKS_METADATA_KEY]: 'http:/health' },
      ttlMs: DAY_MS,
    },
  )
  await client.cancel({ service: 'search-index', id: 's-2' })
  await client.patch({ service: 'search-index', id: 's-7' }, { statusOverride: 'out_of_service' })

  await client.namespaces.create('', { name: 'shop', kind: 'inner', comment: 'The online shop' })
  await client.resources.add(
    { type: 'check', ns: 'shop', template: true },
    { properties: { name: 'disk', warnAt: '85 %' } },
  )
  for (const [net, name] of ['web', 'db'].entries()) {
    await client.namespaces.create('shop', { name, kind: 'leaf', match: `^${name}-` })
    for (let at = 1; at <= 6; at += 1) {
      const properties = {
        hostname: `${name}-${at}`,
        ip: `10.5.${net}.${at}`,
        status: 'online',
        room: `K${1 + (at % 3)}`,
        memory: '64 GiB',
      }
      await client.resources.add({ type: 'machine', ns: `shop/${name}` }, { properties })
    }
  }
  await client.namespaces.create('', { name: 'sites', kind: 'inner', comment: 'Data centres' })
  for (const name of ['cologne', 'oslo']) {
    const match = `\\.${name}\\.example$`
    const { path: ns } = await client.namespaces.create('sites', { name, kind: 'leaf', match })
    for (const row of ['01', '02', '03'])
      await client.resources.add({ type: 'rack', ns }, { properties: { name: `r${row}`, row } })
  }
  await client.kv.put('config/orders', '{\n  "retries": 3,\n  "timeoutMs": 2000\n}')
  await client.kv.put('flags/new-checkout', 'on')
  await client.groups.put('metric-fetchers', { source: { service: 'session-cache' } })
}

/** Gives each machine of the sample an agent, so that it stays online. */
export async function registerAgents(client: RollcallClient): Promise<void> {
  for await (const { properties } of client.resources.every({ type: 'machine', ns: 'shop' })) {
    const { hostname = '', ip = '' } = properties
    await client.register(
      { service: MACHINE_SERVICE, id: hostname },
      { addresses: [], hostname, metadata: { addresses: ip, os: 'linux' }, ttlMs: DAY_MS },
    )
  }
}

/** Leads, locks and works until `signal` aborts. A third worker comes and goes. */
export async function workOnSample(client: RollcallClient, signal: AbortSignal): Promise<void> {
  const hold = (held: { readonly signal: AbortSignal }): Promise<void> => untilAborted(held.signal)
  const work = (name: string, stop: AbortSignal): Promise<void> =>
    client.work('metric-fetchers', {
      member: { name },
      signal: stop,
      async run(_shard, own) {
        await hold(own)
        await systemClock.sleep(STOP_MS, signal)
      },
    })
  const visit = async (): Promise<void> => {
    while (await systemClock.sleep(2 * STOP_MS, signal)) {
      const leaving = new AbortController()
      void systemClock.sleep(3 * STOP_MS, signal).then(() => leaving.abort())
      await work('fetcher-c', leaving.signal)
    }
  }
  // A visitor may revoke any of their leases.
  await Promise.allSettled([
    client.lead('scheduler', hold, { signal }),
    client.withLock('reindex', hold, { signal }),
    work('fetcher-a', signal),
    work('fetcher-b', signal),
    visit(),
  ])
}
