/**
 * A staged incident: a changed setting makes `ledger` fail, on which `payments` depends.
 *
 * @module
 */

import { RollcallClient } from '@rollcall/client'

const KEY = 'config/ledger'
const INSTANCES = [1, 2, 3]
const TTL_MS = 86_400_000

const settingOf = (poolSize: number): string =>
  `{\n  "database": "db-2",\n  "poolSize": ${poolSize},\n  "timeoutMs": 500\n}`

/** Starts `ledger` with a working setting, and returns the function that causes the incident. */
export async function prepareIncident(
  client: RollcallClient,
  url: string,
): Promise<() => Promise<void>> {
  await client.kv.retention.set('config/', 10)
  await client.kv.put(KEY, settingOf(40))
  await deployNewsletter(client, '1.4.0')
  await reportHealth(client)
  await using payments = new RollcallClient({ servers: [url], consumer: 'payments' })
  await payments.service('ledger')
  return async () => {
    await deployNewsletter(client, '1.4.1')
    await client.machines.drain('db-6', { holdMs: 14_400_000, reason: 'kernel update' })
    await client.kv.put(KEY, settingOf(0))
    await reportHealth(client)
  }
}

/** Registers `ledger` with the status that follows from its stored setting. */
async function reportHealth(client: RollcallClient): Promise<void> {
  const stored = new TextDecoder().decode((await client.kv.get(KEY))?.value)
  const { poolSize } = JSON.parse(stored) as { readonly poolSize: number }
  const failure = { status: 'down', statusReason: 'no free database connection' } as const
  for (const at of INSTANCES) {
    const body = { addresses: [`http://10.5.1.${at}:7000`], hostname: `db-${at}`, version: '3.0.2' }
    await client.register(
      { service: 'ledger', id: `l-${at}` },
      { ...body, ttlMs: TTL_MS, ...(poolSize === 0 && failure) },
    )
  }
}

/** A harmless deployment at the same time, which the reader has to rule out. */
async function deployNewsletter(client: RollcallClient, version: string): Promise<void> {
  for (const at of INSTANCES) {
    const body = { addresses: [`http://10.5.2.${at}:8080`], version, ttlMs: TTL_MS }
    await client.register({ service: 'newsletter', id: `n-${at}` }, body)
  }
}
