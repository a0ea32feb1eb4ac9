/**
 * Instances, keys and leases that never return under the same name, like the pods of a deployment. They
 * leave tombstones and changes behind, which must never make the node refuse a write.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import { Connection, mustSucceed } from '../../../bench/src/drivers/connections/connection.ts'
import { LoadClient } from './asking.ts'
import { steadily } from './pace.ts'
import type { Churn } from './writers.ts'

/** Per second. Each is created, and removed some seconds later. */
const RATES = { instances: 20, keys: 5, sessions: 1 }
const LIFE_S = 5
const SERVICES = 20
/** Every so many instances have nearly as much metadata as a node accepts. */
const LARGE_EVERY = 20
const SMALL = registrationWith('x'.repeat(100))
const LARGE = registrationWith('x'.repeat(45_000))
const VALUE = JSON.stringify('x'.repeat(4_000))
const CONNECTIONS = 16

type Request = readonly [method: string, path: string, json?: string]

interface Kind {
  readonly name: keyof typeof RATES
  readonly requestsOf: (n: number) => { readonly create: Request; readonly remove?: Request }
}

const KINDS: readonly Kind[] = [
  { name: 'instances', requestsOf: (n) => instanceRequests('pod', n) },
  {
    name: 'keys',
    requestsOf: (n) => ({
      create: ['PUT', `${API_BASE}/kv/passing/${n}`, VALUE],
      remove: ['DELETE', `${API_BASE}/kv/passing/${n}`],
    }),
  },
  // A session expires by itself.
  {
    name: 'sessions',
    requestsOf: () => ({ create: ['PUT', '/v1/session/create', '{"TTL":"10s"}'] }),
  },
]

/** Creates and removes each kind at its rate until `signal` aborts. */
export async function pass({ url, tally }: Churn, signal: AbortSignal): Promise<void> {
  const run = async ({ name, requestsOf }: Kind): Promise<void> => {
    const client = new LoadClient(url, tally)
    const ask = (what: string, request: Request): Promise<void> =>
      client.ask({ name: `${what} ${name}`, expects: (status) => status < 300, request })
    let n = 0
    await steadily(RATES[name], signal, async () => {
      await ask('new', requestsOf(n).create)
      const oldest = n - LIFE_S * RATES[name]
      const remove = oldest < 0 ? undefined : requestsOf(oldest).remove
      if (remove) await ask('removed', remove)
      n += 1
    })
    client.close()
  }
  await Promise.all(KINDS.map(run))
}

/** Registers and cancels the instances with the numbers from `first` to `end` at full speed. */
export async function passQuickly(url: string, first: number, end: number): Promise<void> {
  let next = first
  const client = async (): Promise<void> => {
    const connection = new Connection(url)
    while (next < end) {
      const { create, remove } = instanceRequests('old', next)
      next += 1
      await mustSucceed(connection, ...create)
      await mustSucceed(connection, ...remove)
    }
    connection.close()
  }
  await Promise.all(Array.from({ length: CONNECTIONS }, client))
}

function instanceRequests(prefix: string, n: number): Record<'create' | 'remove', Request> {
  const path = `${API_BASE}/services/passing-${n % SERVICES}/instances/${prefix}-${n}`
  return { create: ['PUT', path, n % LARGE_EVERY === 0 ? LARGE : SMALL], remove: ['DELETE', path] }
}

function registrationWith(text: string): string {
  return JSON.stringify({ addresses: ['http://10.0.0.1:8080'], metadata: { text } })
}
