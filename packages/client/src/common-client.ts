/**
 * The part of the client that Node.js and browsers share.
 *
 * @module
 */

import {
  HEADERS,
  type AuditPage,
  type Cluster,
  type ChangeList,
  type ChangeQuery,
  type ClusterAuditQuery,
  type ClusterDiagnosis,
  type Diagnosis,
  type Explanation,
  type FoundInstances,
  type HeartbeatItem,
  type HeartbeatsAnswer,
  type Identity,
  type Instance,
  type MemberList,
  type MemberRemoval,
  type PatchBody,
  type PrincipalList,
  type ProtectionAction,
  type ProtectionAnswer,
  type RegisterBody,
  type RegistrationItem,
  type RegistrationsAnswer,
  type SearchAnswer,
  type SearchHit,
  type ServiceConsumers,
  type ServiceDependencies,
  type ServiceList,
  type ServiceSummary,
  type ServiceTimeline,
  type ServiceView,
} from '@rollcall/protocol'
import type { WriteOptions } from './catalog/catalog-calls.ts'
import type { CommonOptions } from './client-parts.ts'
import { Elections } from './coordination/elections.ts'
import { Holders } from './coordination/holders.ts'
import { Leases } from './coordination/leases.ts'
import { Locks } from './coordination/locks.ts'
import { Calls } from './http/calls.ts'
import type { HttpTransport } from './http/http-transport.ts'
import { everyItem } from './http/pages.ts'
import { defined, filterQuery, type Filters, type InstanceAt, type Where } from './http/paths.ts'
import { follow, type WatchOptions } from './http/reconnecting.ts'
import { pathTo } from './http/routes.ts'
import { Kv } from './kv/kv.ts'
import { sendTxn, type Txn, type TxnAnswer } from './kv/txn.ts'
import { readPrincipals } from './read-principals.ts'
import { Namespaces } from './resources/namespaces.ts'
import { ResourceTypes } from './resources/resource-types.ts'
import { Resources, search, type SearchQuery } from './resources/resources.ts'
import { Machines } from './services/machines.ts'
import { OVERVIEW, type OverviewEvent } from './services/overview.ts'
import { ServiceViews } from './services/service-views.ts'
import { ServiceFeed, type WatchEvent, type WatchQuery } from './services/watch.ts'
import { Groups } from './work/groups.ts'

export interface ServiceQuery extends Filters {
  readonly env?: string
  /** Lists the instances of this zone first. Default: the instances at the node's site. */
  readonly near?: string
  /** The token of an earlier view. The call resolves to undefined if nothing has changed since. */
  readonly after?: string
  /** How long the server may hold the request until a change, up to 5 min. */
  readonly waitMs?: number
  /** Aborts the call, which then throws the signal's reason. */
  readonly signal?: AbortSignal
}

/**
 * Calls a registry. All calls throw `RegistryError`, with the code of the registry or `unavailable`
 * if no server answered. After `unavailable`, the request may have been applied.
 */
export class CommonClient implements AsyncDisposable {
  /** Keys and values. */
  readonly kv: Kv
  readonly leases: Leases
  /** Leases and sessions, with the keys that they hold. */
  readonly holders: Holders
  readonly elections: Elections
  /** Worker groups. */
  readonly groups: Groups
  readonly locks: Locks
  /** The instances of a machine, and their drain. */
  readonly machines: Machines
  readonly namespaces: Namespaces
  readonly resources: Resources
  /** The requirements of resource types. */
  readonly types: ResourceTypes
  readonly #transport: HttpTransport
  readonly #calls: Calls
  readonly #views = new ServiceViews()
  readonly #watchOptions: WatchOptions
  readonly #env: string | undefined
  readonly #zone: string | undefined

  constructor(options: CommonOptions, parts: WatchOptions) {
    this.#transport = parts.transport
    this.#watchOptions = parts
    this.#env = options.env
    this.#zone = options.zone
    this.#calls = new Calls(parts)

    this.kv = new Kv(this.#calls, this.#watchOptions)
    this.leases = new Leases(this.#calls)
    this.holders = new Holders(this.#calls)
    this.elections = new Elections(this.#calls, this.#watchOptions)
    this.groups = new Groups(this.#calls)
    this.locks = new Locks(this.#calls)
    this.machines = new Machines(this.#calls)
    this.namespaces = new Namespaces(this.#calls, this.#watchOptions)
    this.resources = new Resources(this.#calls)
    this.types = new ResourceTypes(this.#calls)
  }

  /** Registers an instance or updates its content. `created` is false for an update. */
  async register(
    at: InstanceAt,
    body: RegisterBody,
  ): Promise<{ created: boolean; instance: Instance }> {
    const request = { ...this.#instance(at), body }
    const answer = await this.#calls.send('PUT /services/{service}/instances/{id}', request)
    return { created: answer.status === 201, instance: answer.body }
  }

  /**
   * Registers up to 1,000 instances (1 MiB as JSON) in one request. Each result has the `instance`,
   * or a `problem` that says why the node rejected the instance.
   */
  async registerMany(items: readonly RegistrationItem[]): Promise<RegistrationsAnswer> {
    const instances = items.map((item) => ({ ...item, ...defined(this.#where(item)) }))
    const request = { query: { full: '1' as const }, body: { instances } }
    return (await this.#calls.send('PUT /instances', request)).body
  }

  /** Renews one instance. `home` is the node that tracks its deadline, or empty if unknown. */
  async renew(
    at: InstanceAt,
    evidence: { session?: number; content?: number } = {},
  ): Promise<{ home: string }> {
    const { session, content } = evidence
    const request = { params: at, query: { ...this.#where(at), session, content } }
    const answer = await this.#calls.send(
      'POST /services/{service}/instances/{id}/heartbeat',
      request,
    )
    return { home: answer.header(HEADERS.home) ?? '' }
  }

  /** Renews up to 10,000 instances (4 MiB as JSON) in one request. */
  async renewMany(items: readonly HeartbeatItem[]): Promise<HeartbeatsAnswer> {
    const instances = items.map((item) => ({ ...defined(this.#where(item)), ...item }))
    return (await this.#calls.send('POST /heartbeats', { body: { instances } })).body
  }

  /** Applies an operator's patch to an instance. Null removes the override or a metadata pair. */
  async patch(at: InstanceAt, patch: PatchBody): Promise<Instance> {
    const request = { ...this.#instance(at), body: patch }
    return (await this.#calls.send('PATCH /services/{service}/instances/{id}', request)).body
  }

  /**
   * Cancels (deregisters) an instance. With `session`, the instance is cancelled only if no newer
   * process has registered it.
   */
  async cancel(at: InstanceAt, { session }: { session?: number } = {}): Promise<void> {
    const query = { ...this.#where(at), session }
    await this.#calls.send('DELETE /services/{service}/instances/{id}', { params: at, query })
  }

  /**
   * Reads one page of services. On nodes of 0.5.0 or later, filters limit the list to services with
   * a matching instance, and only matching instances are counted.
   */
  async services(
    query: Filters & { env?: string; prefix?: string; limit?: number; cursor?: string } = {},
  ): Promise<ServiceList> {
    const { env = this.#env, prefix, limit, cursor } = query
    const request = { query: { ...filterQuery(query), env, prefix, limit, cursor } }
    return (await this.#calls.send('GET /services', request)).body
  }

  /** Iterates over all services and fetches pages on demand. */
  everyService(
    query: Filters & { env?: string; prefix?: string } = {},
  ): AsyncGenerator<ServiceSummary, void, undefined> {
    return everyItem('services', (page) => this.services({ ...query, ...page }))
  }

  /**
   * Reads one service. Resolves to undefined if nothing has changed since `after` within `waitMs`.
   * If the response is incomplete, for example because the node has just started, the client adds
   * the missing instances from the previous response.
   */
  async service(name: string, query: ServiceQuery = {}): Promise<ServiceView | undefined> {
    const { near, after, waitMs, signal } = query
    const filters = { ...filterQuery(query), ...this.#where(query), near }
    const wait = waitMs === undefined ? undefined : `${waitMs}ms`
    const plain = { params: { service: name }, query: filters, signal }
    const poll = { ...plain, query: { ...filters, after, wait }, waitMs: waitMs ?? 0 }
    const line = 'GET /services/{service}'
    const read = (request: typeof plain) => () => this.#calls.send(line, request)
    return this.#views.read(pathTo(line, plain), read(poll), read(plain))
  }

  /** Reads one instance. */
  async instance(at: InstanceAt): Promise<Instance> {
    return (await this.#calls.send('GET /services/{service}/instances/{id}', this.#instance(at)))
      .body
  }

  /** Finds up to 20 instances of any service by a part of their id, hostname or address. */
  async findInstances(text: string): Promise<Instance[]> {
    return (await this.#calls.send('GET /instances', { query: { q: text } })).body.instances
  }

  /** Reads up to 1,000 instances with this hostname, of any service and env. */
  async instancesOn(hostname: string): Promise<FoundInstances> {
    return (await this.#calls.send('GET /instances', { query: { hostname } })).body
  }

  /** Explains why a service or an instance is listed or missing. */
  async explain(query: Where & { service: string; id?: string }): Promise<Explanation> {
    const { service, id } = query
    const request = { query: { service, id, ...this.#where(query) } }
    return (await this.#calls.send('GET /explain', request)).body
  }

  /**
   * Explains why a service had too few instances, either in the minute that starts at `at`, or
   * after the largest loss of instances since `since`. Both are epoch milliseconds. By default, the
   * call examines the last hour.
   */
  async timeline(
    service: string,
    query: { env?: string; at?: number; since?: number } = {},
  ): Promise<ServiceTimeline> {
    const { env = this.#env, at, since } = query
    const request = { params: { service }, query: { env, at, since } }
    return (await this.#calls.send('GET /services/{service}/timeline', request)).body
  }

  /**
   * Reads one page of what has changed, newest first: deployments, failures, drains, keys, Sentinel
   * rules and resources. By default, it covers the last hour. `gaps` says what the page may lack.
   */
  async changes(query: ChangeQuery = {}): Promise<ChangeList> {
    const env = query.env ?? this.#env
    return (await this.#calls.send('GET /changes', { query: { ...query, env } })).body
  }

  /**
   * Lists the clients that watch a service or have looked it up in the last day. Needs the right to
   * write the service.
   */
  async consumers(
    service: string,
    { env = this.#env, limit }: { env?: string; limit?: number } = {},
  ): Promise<ServiceConsumers> {
    const request = { params: { service }, query: { env, limit } }
    return (await this.#calls.send('GET /services/{service}/consumers', request)).body
  }

  /** Lists the services that a service watches, or has looked up in the last day. */
  async dependencies(
    service: string,
    { env = this.#env }: { env?: string } = {},
  ): Promise<ServiceDependencies> {
    const request = { params: { service }, query: { env } }
    return (await this.#calls.send('GET /services/{service}/dependencies', request)).body
  }

  /** Ends, forbids or allows the protection that keeps a service's lapsed instances visible. */
  async protect(
    service: string,
    action: ProtectionAction,
    where: { env?: string } = {},
  ): Promise<ProtectionAnswer> {
    const query = { env: where.env ?? this.#env }
    const request = { params: { service }, query, body: { action } }
    return (await this.#calls.send('POST /services/{service}/protection', request)).body
  }

  /** Runs a transaction on keys. */
  txn(txn: Txn, options: WriteOptions = {}): Promise<TxnAnswer> {
    return sendTxn(this.#calls, txn, options)
  }

  /**
   * Reads one page of a search. Throws `namespace_not_found`, or `invalid_argument` for the
   * pattern.
   */
  search(query: SearchQuery): Promise<SearchAnswer> {
    return search(this.#calls, query)
  }

  /** Iterates over all results of a search and fetches pages on demand. */
  everyHit(
    query: Omit<SearchQuery, 'limit' | 'cursor'>,
  ): AsyncGenerator<SearchHit, void, undefined> {
    return everyItem('hits', (page) => search(this.#calls, { ...query, ...page }))
  }

  /** Reads the principal of this client, and its rules. */
  async whoami(): Promise<Identity> {
    return (await this.#calls.send('GET /whoami', {})).body
  }

  /** Reads all principals of the access file, and when each token was last used in the cluster. */
  principals(): Promise<PrincipalList> {
    return readPrincipals(this.#calls)
  }

  /** Reads the state of the cluster, as the node that answers sees it. */
  async cluster(): Promise<Cluster> {
    return (await this.#calls.send('GET /cluster', {})).body
  }

  /** Reads one page of the audit logs of all nodes, newest first. */
  async clusterAudit(query: ClusterAuditQuery = {}): Promise<AuditPage> {
    return (await this.#calls.send('GET /cluster/audit', { query })).body
  }

  /** Asks the node that answers to check itself and its cluster for risks. */
  async diagnose(): Promise<Diagnosis> {
    return (await this.#calls.send('GET /doctor', {})).body
  }

  /**
   * Asks the node that answers to examine all nodes of its site. A node of an earlier release answers
   * `route_not_found`.
   */
  async diagnoseCluster(): Promise<ClusterDiagnosis> {
    return (await this.#calls.send('GET /cluster/doctor', {})).body
  }

  /** Reads the metrics of the node that answers, in the text format of Prometheus. */
  async metricsText(): Promise<string> {
    const text = { expects: 'bytes', bytesType: 'text/plain' } as const
    const answer = await this.#transport.call({ method: 'GET', path: '/metrics', ...text })
    return new TextDecoder().decode(answer.bytes)
  }

  /** Reads the members of the cluster, as the node that answers sees them. */
  async members(): Promise<MemberList> {
    return (await this.#calls.send('GET /cluster/members', {})).body
  }

  /**
   * Removes a member from the cluster. If the member is running, `planes` lists the planes that it
   * will leave by itself. If the member was dead, `planes` is empty.
   */
  async removeMember(id: string): Promise<MemberRemoval> {
    const answer = await this.#calls.send('DELETE /cluster/members/{id}', { params: { id } })
    return answer.status === 202 ? answer.body : { planes: [] }
  }

  /** Removes a zone that was shut down, with its instances. Throws `not_empty` while its nodes run. */
  async removeZone(zone: string): Promise<void> {
    await this.#calls.send('DELETE /cluster/zones/{zone}', { params: { zone } })
  }

  /** Transfers the leadership of the catalog, to any node by default. Returns the new leader. */
  async transferLeadership(to?: string): Promise<string> {
    return (await this.#calls.send('POST /cluster/leader/transfer', { body: { to } })).body.leader
  }

  /**
   * Starts a recovery, after which the node that answers is the only member of the catalog. Throws
   * `precondition_failed` if the catalog still has a majority, or if another node has newer writes.
   */
  async recoverCatalog(): Promise<void> {
    await this.#calls.send('POST /cluster/members/recover', { body: { force: true } })
  }

  /** Returns whether any of the servers is ready. */
  ready(): Promise<boolean> {
    return this.#transport.anyAnswers({ method: 'GET', path: '/readyz' }, 200)
  }

  /**
   * Watches services until `signal` aborts or the client is closed. Resumes after a lost
   * connection. Throws errors that a retry cannot fix, such as an invalid query or token.
   */
  watch(query: WatchQuery): AsyncIterable<WatchEvent> {
    const feed = new ServiceFeed({ ...query, ...defined(this.#where(query)) })
    return follow(this.#watchOptions, feed, query.signal)
  }

  /** Like `watch`, but yields summaries of all services and notices of changes in the catalog. */
  overview({ signal }: { readonly signal: AbortSignal }): AsyncIterable<OverviewEvent> {
    return follow(this.#watchOptions, OVERVIEW, signal)
  }

  /** Aborts pending calls and watches and closes all connections. Safe to repeat. */
  close(): Promise<void> {
    return this.#transport.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #instance(at: InstanceAt) {
    return { params: at, query: this.#where(at) }
  }

  #where(at: { readonly env?: string | undefined; readonly zone?: string | undefined }) {
    return { env: at.env ?? this.#env, zone: at.zone ?? this.#zone }
  }
}
