/**
 * A registry with much of everything, under the names that the calls of `every-route.ts` use.
 *
 * @module
 */

import { MACHINE_SERVICE } from '@rollcall/protocol'
import { chunksOf } from '@rollcall/runtime'
import { CALLERS } from '../../security/index.ts'
import type { AppHarness } from '../app-harness.ts'
import { fill, newSession } from './sound-calls.ts'

export const LARGE = {
  services: 1_000,
  /** In these services together, and again in the service `web`. */
  instances: 20_000,
  keys: 20_000,
  /** Each has an instance and a resource, and runs a client of Sentinel. */
  machines: 10_000,
  namespaces: 1_000,
  /** Of raftd; and as many sessions. */
  leases: 10_000,
} as const

const VALUE = Buffer.from('v'.repeat(100))
const WRITES_AT_ONCE = 1_000

const ipOf = (at: number): string => `10.${at >> 16}.${(at >> 8) & 255}.${at & 255}`

export async function fillLarge(t: AppHarness): Promise<void> {
  const { kv, keyedLeases, namespaces, resources } = t.catalog.catalog
  await fill(t)
  t.register()
  for (let at = 0; at < LARGE.instances; at += 1) {
    const facts = { addresses: [`http://${ipOf(at)}:80`], hostname: `host-${at}`, tags: ['blue'] }
    t.register({ service: `s${at % LARGE.services}`, id: `i${at}` }, facts)
    t.register({ service: 'web', id: `w${at}` }, facts)
    const lookUps = t.operationsOf({ ...CALLERS.root, address: ipOf(at) }).lookUps('native')
    for (const service of ['web', `s${at % LARGE.services}`])
      lookUps.service({ env: 'default', service })
    lookUps.watch({ prefixes: ['config/'] })
  }
  await times(LARGE.keys, (at) => kv.put(`a/${at}`, VALUE))
  await kv.put('nacos/public/g/a', VALUE)
  await times(LARGE.namespaces, (at) =>
    namespaces.create('shop/parts', { name: `p${at}`, kind: 'leaf' }),
  )
  await times(LARGE.leases, async (at) => {
    const { id } = await keyedLeases.grant({ ttlMs: 3_600_000, name: `n${at}` })
    await keyedLeases.keepAlive(id, { key: 'k', value: VALUE })
    await newSession(t)
  })
  await times(LARGE.machines, (at) => {
    const [hostname, ip] = [`host-${at}`, ipOf(at)]
    const facts = { addresses: [`tcp://${ip}:22`], hostname, metadata: { ip } }
    t.register({ service: MACHINE_SERVICE, id: hostname }, facts)
    const app = at % LARGE.services === 0 ? 'shop' : `app${at % LARGE.services}`
    t.sentinel.beat({ app, ip, port: 8719, hostname, appType: 0, version: '1.8.8' })
    return resources.add({ type: 'machine', ns: 'shop/db' }, { properties: { hostname, ip } })
  })
}

/** Changes something in each list. `round` makes the change a new one. */
export async function changeLarge(t: AppHarness, round: number): Promise<void> {
  const metadata = { round: String(round) }
  for (const service of ['web', 's1', `new${round}`]) t.register({ service }, { metadata })
  await t.catalog.catalog.kv.put('a/1', Buffer.from(metadata.round))
}

async function times(count: number, write: (at: number) => Promise<unknown>): Promise<void> {
  const all = Array.from({ length: count }, (_, at) => at)
  for (const some of chunksOf(all, WRITES_AT_ONCE)) await Promise.all(some.map(write))
}
