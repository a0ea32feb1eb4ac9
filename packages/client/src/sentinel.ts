/**
 * The calls for the applications of Alibaba Sentinel.
 *
 * @module
 */

import {
  storedName,
  type SentinelActivity,
  type SentinelAdoptBody,
  type SentinelAdoption,
  type SentinelApp,
  type SentinelAppList,
  type SentinelHeldRules,
  type SentinelHistory,
  type SentinelMetrics,
  type SentinelRemoval,
  type SentinelResources,
  type SentinelRule,
  type SentinelRuleKind,
  type SentinelRules,
  type SentinelRulesHistory,
  type SentinelSortField,
} from '@rollcall/protocol'
import type { ReadOptions, WriteOptions } from './catalog/catalog-calls.ts'
import type { Calls } from './http/calls.ts'
import { everyItem } from './http/pages.ts'

/** Identifies one kind of an application's rules. */
export interface SentinelRulesAt {
  readonly app: string
  readonly kind: SentinelRuleKind
}

export interface SentinelWriteOptions extends WriteOptions {
  /**
   * Requires this revision of the rules; 0 requires that no rules are stored. Otherwise the write
   * throws `revision_conflict`.
   */
  readonly ifRevision?: number
}

export interface SentinelQuery {
  /** Only names that contain this text. */
  readonly search?: string
  readonly limit?: number
  /** Aborts the call, which then throws the signal's reason. */
  readonly signal?: AbortSignal
}

export interface SentinelActivityQuery extends SentinelQuery {
  /** Default: `list`. */
  readonly view?: 'list' | 'tree'
  /** Only this machine, as `IP:PORT`. Default: the sum over all healthy machines. */
  readonly machine?: string
  /** Only this resource. A list then also has its figures on each machine. */
  readonly resource?: string
  /** Default: `minutePassed`. */
  readonly sort?: SentinelSortField
  /** Default: `asc` for `resource`, and `desc` for the other fields. */
  readonly order?: 'asc' | 'desc'
}

/**
 * The applications of Alibaba Sentinel. An application's name is either the value of `project.name`
 * or the form in which the registry stores it.
 */
export class Sentinel {
  readonly #calls: Calls

  constructor(calls: Calls) {
    this.#calls = calls
  }

  /** Reads one page of the applications. `search` also finds the address or hostname of a machine. */
  async list(query: SentinelQuery & { readonly cursor?: string } = {}): Promise<SentinelAppList> {
    const { search, limit, cursor, signal } = query
    const request = { query: { search, limit, cursor }, signal }
    return (await this.#calls.send('GET /sentinel/apps', request)).body
  }

  /** Iterates over all applications, and fetches pages on demand. */
  every(
    query: Omit<SentinelQuery, 'limit'> = {},
  ): AsyncGenerator<SentinelAppList['apps'][number], void, undefined> {
    return everyItem('apps', (page) => this.list({ ...query, ...page }))
  }

  /** Reads the machines of an application, and whether each has the stored rules. */
  async get(app: string, options: ReadOptions = {}): Promise<SentinelApp> {
    const request = { params: { app: storedName(app) } }
    return (await this.#calls.read('GET /sentinel/apps/{app}', request, options)).body
  }

  /** Reads the stored rules. Their revision is 0 if there are none. */
  async rules(at: SentinelRulesAt, options: ReadOptions = {}): Promise<SentinelRules> {
    const request = { params: paramsOf(at) }
    return (await this.#calls.read('GET /sentinel/apps/{app}/rules/{kind}', request, options)).body
  }

  /**
   * Replaces the rules of one kind, in the registry and on the machines. An empty list removes the
   * machines' rules of that kind.
   */
  async putRules(
    at: SentinelRulesAt,
    rules: readonly SentinelRule[],
    { ifRevision, ...options }: SentinelWriteOptions = {},
  ): Promise<SentinelRules> {
    const request = { params: paramsOf(at), body: { rules, ifRevision } }
    return (await this.#calls.write('PUT /sentinel/apps/{app}/rules/{kind}', request, options)).body
  }

  /** Deletes the stored rules of one kind. The machines keep their current rules. */
  async deleteRules(
    at: SentinelRulesAt,
    { ifRevision, ...options }: SentinelWriteOptions = {},
  ): Promise<SentinelRules> {
    const request = { params: paramsOf(at), query: { ifRevision } }
    return (await this.#calls.write('DELETE /sentinel/apps/{app}/rules/{kind}', request, options))
      .body
  }

  /** Reads the last versions of the rules, newest first. */
  async history(at: SentinelRulesAt, options: ReadOptions = {}): Promise<SentinelRulesHistory> {
    const request = { params: paramsOf(at) }
    return (
      await this.#calls.read('GET /sentinel/apps/{app}/rules/{kind}/history', request, options)
    ).body
  }

  /** Restores version `to` of the rules. Default: the version before the current version. */
  async rollback(
    at: SentinelRulesAt,
    { to, ifRevision, ...options }: SentinelWriteOptions & { readonly to?: number } = {},
  ): Promise<SentinelRules> {
    const request = { params: paramsOf(at), body: { revision: to, ifRevision } }
    return (
      await this.#calls.write('POST /sentinel/apps/{app}/rules/{kind}/rollback', request, options)
    ).body
  }

  /**
   * Reads the rules that a running machine has. Throws `route_not_found` on a node before 0.8.0.
   */
  async heldRules(
    at: SentinelRulesAt,
    { signal }: Pick<WriteOptions, 'signal'> = {},
  ): Promise<SentinelHeldRules> {
    const request = { params: paramsOf(at), signal }
    return (await this.#calls.send('GET /sentinel/apps/{app}/rules/{kind}/held', request)).body
  }

  /** Copies the rules of a running machine into the registry. */
  async adopt(
    app: string,
    choice: SentinelAdoptBody = {},
    options: WriteOptions = {},
  ): Promise<SentinelAdoption> {
    const request = { params: { app: storedName(app) }, body: choice, signal: options.signal }
    return (await this.#calls.send('POST /sentinel/apps/{app}/adopt', request)).body
  }

  /**
   * Removes the machine `IP:PORT` from the list, until its next heartbeat. `removed` is empty if it
   * is not listed. Throws `route_not_found` on a node before 0.6.0.
   */
  async removeMachine(
    app: string,
    machine: string,
    { signal }: Pick<WriteOptions, 'signal'> = {},
  ): Promise<SentinelRemoval> {
    const request = { params: { app: storedName(app), machine }, signal }
    return (await this.#calls.send('DELETE /sentinel/apps/{app}/machines/{machine}', request)).body
  }

  /**
   * Removes all machines that send no heartbeats. Throws `route_not_found` on a node before 0.6.0.
   */
  async removeUnhealthy(
    app: string,
    { signal }: Pick<WriteOptions, 'signal'> = {},
  ): Promise<SentinelRemoval> {
    const request = { params: { app: storedName(app) }, signal }
    return (await this.#calls.send('DELETE /sentinel/apps/{app}/unhealthy-machines', request)).body
  }

  /** Reads the resources that the machines of an application know. */
  async resources(app: string, query: SentinelQuery = {}): Promise<SentinelResources> {
    const { search, limit, signal } = query
    const request = { params: { app: storedName(app) }, query: { search, limit }, signal }
    return (await this.#calls.send('GET /sentinel/apps/{app}/resources', request)).body
  }

  /**
   * Reads the current rates, threads and response time of each resource. Throws `route_not_found`
   * on a node before 0.7.0.
   */
  async activity(app: string, options: SentinelActivityQuery = {}): Promise<SentinelActivity> {
    const { view, machine, search, resource, sort, order, limit, signal } = options
    const query = { view, machine, search, resource, sort, order, limit }
    const request = { params: { app: storedName(app) }, query, signal }
    return (await this.#calls.send('GET /sentinel/apps/{app}/activity', request)).body
  }

  /** Reads the call counts for each second of the last five minutes, summed over the machines. */
  async metrics(
    app: string,
    query: SentinelQuery & { readonly resource?: string } = {},
  ): Promise<SentinelMetrics> {
    const { search, resource, limit, signal } = query
    const request = { params: { app: storedName(app) }, query: { search, resource, limit }, signal }
    return (await this.#calls.send('GET /sentinel/apps/{app}/metrics', request)).body
  }

  /**
   * Reads the call counts that fetchers have stored for the last `sinceMs` (default: one hour), and
   * the rule changes in that time. Repeat the call while the response has `incomplete`. Throws
   * `store_failed`, and `route_not_found` on a node before 0.5.0.
   */
  async metricsHistory(
    app: string,
    query: SentinelQuery & { readonly resource?: string; readonly sinceMs?: number } = {},
  ): Promise<SentinelHistory> {
    const { sinceMs, search, resource, limit, signal } = query
    const since = sinceMs === undefined ? undefined : `${Math.ceil(sinceMs)}ms`
    const params = { app: storedName(app) }
    const request = { params, query: { since, search, resource, limit }, signal }
    return (await this.#calls.send('GET /sentinel/apps/{app}/metrics/history', request)).body
  }
}

function paramsOf({ app, kind }: SentinelRulesAt): SentinelRulesAt {
  return { app: storedName(app), kind }
}
