/**
 * Requests of this protocol, as curl, its agents and its page send them.
 *
 * @module
 */

import { expect } from 'vitest'
import { setUpApp, type Answer, type AppSetUp } from '../../../testing/index.ts'

export type Fields = Readonly<Record<string, string>>

/** An answer without its envelope. */
export interface Unwrapped {
  readonly status: number
  readonly data: unknown
  readonly msg: string
}

/** The default of curl for every body. */
const FORM = { 'content-type': 'application/x-www-form-urlencoded' }

/** A node's app with the root `loda`, and helpers for `/api/v1`. */
export async function setUpLodastack(setUp: AppSetUp = {}) {
  const t = await setUpApp({ fronts: ['lodastack'], rootName: 'loda', ...setUp })
  const withPrefix = (line: string) => line.replace(' ', ' /api/v1')
  const query = async (line: string, fields: Fields = {}): Promise<Unwrapped> =>
    unwrap(await t.ask(`${withPrefix(line)}?${new URLSearchParams(fields).toString()}`))
  const form = async (line: string, fields: Fields): Promise<Unwrapped> => {
    const body = new URLSearchParams(fields).toString()
    return unwrap(await t.ask(withPrefix(line), { body, headers: FORM }))
  }
  const json = async (line: string, body: unknown): Promise<Unwrapped> =>
    unwrap(await t.ask(withPrefix(line), { body: JSON.stringify(body), headers: FORM }))
  return {
    t,
    /** Parameters in the query. */
    query,
    /** Parameters in a form, as `curl -d` sends it. */
    form,
    /** A body of JSON, as `curl -d` sends it. */
    json,
    /** Creates namespaces, each with its name, type and pattern for machines. */
    async grow(...all: readonly (readonly [ns: string, type: 0 | 1, machinereg?: string])[]) {
      for (const [ns, type, machinereg = ''] of all) {
        const [name = '', ...parent] = ns.split('.')
        const fields = { ns: parent.join('.'), name, type: String(type), machinereg }
        dataOf(await query('POST /ns', fields))
      }
    },
    /** Adds a resource and returns its id. */
    async add(ns: string, type: string, resource: Fields): Promise<string> {
      return dataOf(await json('POST /resource/add', { ns, type, resource })) as string
    },
    /** Returns the resources of a type. */
    async list(ns: string, type: string): Promise<readonly Fields[]> {
      return dataOf(await query('GET /resource', { ns, type })) as Fields[]
    },
    async search(fields: Fields): Promise<Readonly<Record<string, readonly Fields[]>>> {
      return dataOf(await query('GET /resource/search', fields)) as Record<string, Fields[]>
    },
    /** Sends the request of an agent for its namespaces, as it does each minute. */
    async register(machine: Fields): Promise<Readonly<Record<string, string>>> {
      return dataOf(await json('POST /agent/ns', machine)) as Record<string, string>
    },
    [Symbol.asyncDispose]: () => t[Symbol.asyncDispose](),
  }
}

/** Returns the data of an answer, which must be successful. */
export function dataOf(response: Unwrapped): unknown {
  expect(response).toMatchObject({ status: 200 })
  return response.data
}

/** Unwraps an answer, and checks that the envelope has the HTTP status. */
export function unwrap({ status, text, headers }: Answer): Unwrapped {
  expect(headers['content-type']).toBe('application/json; charset=utf-8')
  const body = JSON.parse(text) as { httpstatus: number; data: unknown; msg: string }
  expect(Object.keys(body)).toEqual(['httpstatus', 'data', 'msg'])
  expect(body.httpstatus).toBe(status)
  return { status, data: body.data, msg: body.msg }
}
