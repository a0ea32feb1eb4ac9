/**
 * A client of the lodastack API that uses only curl, as the agents, scripts and pages of lodastack
 * do.
 *
 * @module
 */

import { curl, type CurlAnswer, type CurlOptions } from './curl.ts'

/** The common fields of every response. */
interface Envelope {
  readonly httpstatus: number
  readonly data: unknown
  readonly msg: string
}

export type Row = Readonly<Record<string, string>>
export type Fields = Readonly<Record<string, string>>
export type Method = NonNullable<CurlOptions['method']>

export interface TreeNode {
  readonly id: string
  readonly name: string
  readonly type: number
  readonly machinereg: string
  readonly children: readonly TreeNode[]
}

export class Lodastack {
  /** The URL of the node. It may change, as behind a load balancer. */
  url: string

  constructor(url: string) {
    this.url = url
  }

  /** Returns any response. Rejects without one. */
  raw(path: string, options: CurlOptions = {}): Promise<CurlAnswer> {
    return curl(`${this.url}/api/v1${path}`, options)
  }

  /** Sends parameters in the query. Rejects unless the status is 200. */
  async ask<T>(method: Method, path: string, fields: Fields = {}): Promise<T> {
    const query = new URLSearchParams(fields).toString()
    return dataOf(`${method} ${path}`, await this.raw(`${path}?${query}`, { method })) as T
  }

  /** Sends a JSON body. Rejects unless the status is 200. */
  async send<T>(method: Method, path: string, body: unknown): Promise<T> {
    const bytes = Buffer.from(JSON.stringify(body))
    return dataOf(`${method} ${path}`, await this.raw(path, { method, bytes })) as T
  }

  /** Creates namespaces with their names, types and match patterns. */
  async grow(
    ...all: readonly (readonly [ns: string, type: '0' | '1', machinereg?: string])[]
  ): Promise<void> {
    for (const [ns, type, machinereg = ''] of all) {
      const [name = '', ...parent] = ns.split('.')
      await this.ask('POST', '/ns', { ns: parent.join('.'), name, type, machinereg })
    }
  }

  tree(): Promise<TreeNode> {
    return this.ask<TreeNode>('GET', '/ns')
  }

  machines(ns: string): Promise<readonly Row[]> {
    return this.ask<readonly Row[]>('GET', '/resource', { ns, type: 'machine' })
  }

  /** Registers a hostname as an agent does, and returns its namespaces and ids. */
  register(hostname: string, more: Fields = {}): Promise<Readonly<Record<string, string>>> {
    return this.send('POST', '/agent/ns', { hostname, ...more })
  }

  /** Sends a report. Like an agent, includes the old hostname only if it has changed. */
  report(hostname: string, more: object = {}): Promise<null> {
    const report = { oldhostname: '', newhostname: hostname, version: '0.2', ...more }
    return this.send('POST', '/agent/report', report)
  }

  search(fields: Fields): Promise<Readonly<Record<string, readonly Row[]>>> {
    return this.ask('GET', '/resource/search', { ns: 'loda', type: 'machine', ...fields })
  }

  /** Returns the status of a machine in each of its rows. */
  async statuses(hostname: string): Promise<readonly (string | undefined)[]> {
    const found = await this.search({ k: 'hostname', v: hostname })
    return Object.values(found).flatMap((rows) => rows.map(({ status }) => status))
  }
}

function dataOf(what: string, { status, text }: CurlAnswer): unknown {
  const envelope = JSON.parse(text) as Envelope
  if (status === 200 && envelope.httpstatus === 200) return envelope.data
  throw new Error(`${what} was answered with ${status}: ${text}`)
}
