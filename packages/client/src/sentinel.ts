/**
 * The calls for the applications of Alibaba Sentinel.
 *
 * @module
 */

import {
  API_BASE,
  storedName,
  type SentinelAdoptBody,
  type SentinelAdoption,
  type SentinelApp,
  type SentinelAppList,
  type SentinelMetrics,
  type SentinelResources,
  type SentinelRule,
  type SentinelRuleKind,
  type SentinelRules,
  type SentinelRulesHistory,
} from '@rollcall/protocol'
import type { CatalogCalls, ReadOptions, WriteOptions } from './catalog/catalog-calls.ts'
import { everyPage, type PageQuery } from './http/pages.ts'
import { withQuery, type Query } from './http/paths.ts'

const PATH = `${API_BASE}/sentinel/apps`

/** The rules of one kind of an application. */
export interface SentinelRulesAt {
  readonly app: string
  readonly kind: SentinelRuleKind
}

export interface SentinelWriteOptions extends WriteOptions {
  /** Throws `revision_conflict` unless the rules have this revision; 0: unless none are stored. */
  readonly ifRevision?: number
}

export interface SentinelQuery {
  /** A part of the name. */
  readonly search?: string
  readonly limit?: number
  /** Aborts the call, which then throws the signal's reason. */
  readonly signal?: AbortSignal
}

/** Sentinel's applications. A name may be that of `project.name`, or its stored form. */
export class Sentinel {
  readonly #calls: CatalogCalls

  constructor(calls: CatalogCalls) {
    this.#calls = calls
  }

  /** Reads one page of the applications. `search` also finds the address or hostname of a machine. */
  list(query: SentinelQuery & { readonly cursor?: string } = {}): Promise<SentinelAppList> {
    const { search, limit, cursor } = query
    return this.#read(PATH, query, { search, limit, cursor })
  }

  /** Iterates over all applications, and fetches pages on demand. */
  async *every(
    query: Omit<SentinelQuery, 'limit'> = {},
  ): AsyncGenerator<SentinelAppList['apps'][number], void, undefined> {
    const read = (page: PageQuery) => this.list({ ...query, ...page })
    for await (const page of everyPage(read)) yield* page.apps
  }

  /** Reads the machines of an application, and whether each has the stored rules. */
  get(app: string, options: ReadOptions = {}): Promise<SentinelApp> {
    return this.#read(appPath(app), options)
  }

  /** Reads the stored rules. Their revision is 0 if there are none. */
  rules(at: SentinelRulesAt, options: ReadOptions = {}): Promise<SentinelRules> {
    return this.#read(rulesPath(at), options)
  }

  /** Replaces the rules of one kind, also on the machines. An empty list removes theirs. */
  async putRules(
    at: SentinelRulesAt,
    rules: readonly SentinelRule[],
    { ifRevision, ...options }: SentinelWriteOptions = {},
  ): Promise<SentinelRules> {
    const call = { method: 'PUT', path: rulesPath(at), body: { rules, ifRevision } } as const
    return (await this.#calls.write(call, options)).body as SentinelRules
  }

  /** Deletes the stored rules of one kind. Machines keep those that they have. */
  async deleteRules(
    at: SentinelRulesAt,
    { ifRevision, ...options }: SentinelWriteOptions = {},
  ): Promise<SentinelRules> {
    const path = withQuery(rulesPath(at), { ifRevision })
    return (await this.#calls.write({ method: 'DELETE', path }, options)).body as SentinelRules
  }

  /** Reads the last versions of the rules, newest first. */
  history(at: SentinelRulesAt, options: ReadOptions = {}): Promise<SentinelRulesHistory> {
    return this.#read(`${rulesPath(at)}/history`, options)
  }

  /** Stores the version `to` again; by default, the one before the current one. */
  async rollback(
    at: SentinelRulesAt,
    { to, ifRevision, ...options }: SentinelWriteOptions & { readonly to?: number } = {},
  ): Promise<SentinelRules> {
    const body = { revision: to, ifRevision }
    const call = { method: 'POST', path: `${rulesPath(at)}/rollback`, body } as const
    return (await this.#calls.write(call, options)).body as SentinelRules
  }

  /** Stores the rules that a running machine has. */
  async adopt(
    app: string,
    choice: SentinelAdoptBody = {},
    options: WriteOptions = {},
  ): Promise<SentinelAdoption> {
    const call = { method: 'POST', path: `${appPath(app)}/adopt`, body: choice } as const
    return (await this.#calls.write(call, options)).body as SentinelAdoption
  }

  /** Reads the resources that the machines of an application know. */
  resources(app: string, query: SentinelQuery = {}): Promise<SentinelResources> {
    const { search, limit } = query
    return this.#read(`${appPath(app)}/resources`, query, { search, limit })
  }

  /** Reads the calls of each second of the last five minutes, summed over the machines. */
  metrics(
    app: string,
    query: SentinelQuery & { readonly resource?: string } = {},
  ): Promise<SentinelMetrics> {
    const { search, resource, limit } = query
    return this.#read(`${appPath(app)}/metrics`, query, { search, resource, limit })
  }

  async #read<Body>(path: string, options: ReadOptions, query: Query = {}): Promise<Body> {
    return (await this.#calls.read(path, options, { query })).body as Body
  }
}

function appPath(app: string): string {
  return `${PATH}/${encodeURIComponent(storedName(app))}`
}

function rulesPath({ app, kind }: SentinelRulesAt): string {
  return `${appPath(app)}/rules/${encodeURIComponent(kind)}`
}
