/**
 * A real Consul beside a node of Rollcall, for tests that send the same calls to both.
 *
 * @module
 */

import { systemRandom } from '@rollcall/runtime'
import { startConsul } from '../../../../bench/src/tools/consul.ts'
import { Leftovers } from '../../../../bench/src/tools/leftovers.ts'
import { startServer } from '../../support/spawn-server.ts'

/** Tests print it in their names. `SEED=…` repeats a run. */
export const SEED = Number(process.env['SEED'] ?? Math.floor(systemRandom() * 2 ** 31))

export interface Answer {
  readonly status: number
  /** Of `X-Consul-Index`; 0 without one. */
  readonly index: number
  /** Parsed if it is JSON. */
  readonly body: unknown
}

/** Sends a line such as `GET /v1/kv/a`. A body is sent as JSON, unless it is a string. */
export type Ask = (line: string, body?: unknown) => Promise<Answer>

export interface Pair extends AsyncDisposable {
  readonly urls: { readonly consul: string; readonly rollcall: string }
  readonly consul: Ask
  readonly rollcall: Ask
  /** Resolves with the answers of Consul and of Rollcall, in this order. */
  both(line: string, body?: unknown): Promise<[Answer, Answer]>
}

export async function startPair(): Promise<Pair> {
  await using started = new Leftovers()
  // By default, the catalog of Consul gets a new output of a check only after minutes.
  const settings = { check_update_interval: '0s' }
  const urls = {
    consul: started.use(await startConsul('any', settings)).url,
    rollcall: started.use(await startServer({})).url,
  }
  const [consul, rollcall] = [askerOf(urls.consul), askerOf(urls.rollcall)]
  const running = started.move()
  return {
    urls,
    consul,
    rollcall,
    both: (line, body) => Promise.all([consul(line, body), rollcall(line, body)]),
    [Symbol.asyncDispose]: () => running[Symbol.asyncDispose](),
  }
}

export function askerOf(url: string): Ask {
  return async (line, body) => {
    const [method = '', path = ''] = line.split(' ', 2)
    const payload = typeof body === 'string' ? body : JSON.stringify(body)
    const answer = await fetch(url + path, { method, ...(body !== undefined && { body: payload }) })
    const text = await answer.text()
    const isJson = text !== '' && answer.headers.get('content-type')?.includes('json') === true
    const index = Number(answer.headers.get('x-consul-index'))
    return { status: answer.status, index, body: isJson ? (JSON.parse(text) as unknown) : text }
  }
}

/** Returns a copy without the fields of these names, at any depth. */
export function without(value: unknown, names: readonly string[]): unknown {
  return JSON.parse(JSON.stringify(value), (name, inner: unknown) =>
    names.includes(name) ? undefined : inner,
  )
}
