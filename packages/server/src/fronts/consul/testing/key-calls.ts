/**
 * Calls of Consul's routes for keys and sessions.
 *
 * @module
 */

import type { Answer, AppHarness } from '../../../testing/index.ts'

export const indexOf = ({ headers }: Answer): number => Number(headers['x-consul-index'])
export const entriesOf = ({ text }: Answer) => JSON.parse(text) as Record<string, unknown>[]

export async function put(
  t: AppHarness,
  path: string,
  body: string | Buffer = 'v',
): Promise<string> {
  return (await t.ask(`PUT /v1/kv/${path}`, { body })).text
}

export async function session(t: AppHarness, body: object = {}, call = {}): Promise<string> {
  t.cluster.hidesOthers = true
  return String((await t.ask('PUT /v1/session/create', { body, ...call })).body['ID'])
}
