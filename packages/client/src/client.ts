/**
 * The client of a registry, for Node.js.
 *
 * @module
 */

import { setMaxListeners } from 'node:events'
import {
  serverUrl,
  type AuditLine,
  type AuditQuery,
  type OverdueList,
  type SignInIssuer,
} from '@rollcall/protocol'
import { silentLog, systemClock, type Logger } from '@rollcall/runtime'
import { Backups } from './backups/backups.ts'
import { OwnServices, partsOf, type CommonOptions, type Platform } from './client-parts.ts'
import { CommonClient } from './common-client.ts'
import { Duties } from './coordination/duties.ts'
import { lead, type LeadOptions, type OwnLead } from './coordination/lead.ts'
import { withLock, type OwnLock, type WithLockOptions } from './coordination/with-lock.ts'
import { Calls } from './http/calls.ts'
import type { WatchOptions } from './http/reconnecting.ts'
import { TLS_OPTIONS, type TlsOptions } from './http/tls-options.ts'
import { followTokenFile } from './http/token-file.ts'
import { UndiciSender } from './http/undici-sender.ts'
import { checkGroupsOfCalls, COMMON_CALLS } from './options/known-options.ts'
import {
  _,
  checkCalls,
  only,
  warnAboutUnknown,
  type KnownOf,
  type Table,
} from './options/unknown-options.ts'
import { Sentinel } from './sentinel.ts'
import { work, type WorkOptions } from './work/work.ts'

export { DEFAULT_TIMEOUT_MS } from './client-parts.ts'

export const DEFAULT_SERVER = 'http://127.0.0.1:7070'

export interface ClientOptions extends CommonOptions, TlsOptions {
  /**
   * The registry servers, as URLs or `HOST:PORT`. The client uses one server until it fails, then
   * the next. Default: port 7070 of this machine.
   */
  readonly servers?: readonly string[]
  /**
   * The path of a file with the token. Each request reads the file again. `token` takes precedence.
   */
  readonly tokenFile?: string | undefined
}

const OPTIONS: KnownOf<ClientOptions> = only(
  'servers',
  'token',
  'tokenFile',
  'env',
  'zone',
  'consumer',
  'observer',
  'timeoutMs',
  ...TLS_OPTIONS,
  'clock',
  'random',
  'log',
)

const HELD = ['ttlMs', 'graceMs', 'signal'] as const

const CALLS: Table<RollcallClient> = {
  ...COMMON_CALLS,
  withLock: [_, _, only(...HELD, 'waitMs')],
  lead: [_, _, only(...HELD, 'value')],
  work: [_, only(...HELD, 'run', 'member', 'settings')],
  overdue: [_, only('env')],
  audit: [only('principal', 'name', 'limit')],
}

/**
 * Calls a registry. All calls throw `RegistryError`, with the code of the registry or `unavailable`
 * if no server answered. After `unavailable`, the request may have been applied.
 */
export class RollcallClient extends CommonClient {
  readonly backups: Backups
  /** The applications of Alibaba Sentinel. */
  readonly sentinel: Sentinel
  /** @internal */
  readonly ownServices: OwnServices
  readonly #parts: WatchOptions
  readonly #duties: Duties
  readonly #env: string | undefined

  /** Does not connect yet. Throws `invalid_argument` for a malformed server, token or certificate. */
  constructor(options: ClientOptions = {}) {
    const { tokenFile, log = silentLog } = options
    const servers = (options.servers ?? [DEFAULT_SERVER]).map((text) => serverUrl(text, options))
    const token =
      options.token ?? (tokenFile === undefined ? undefined : followTokenFile(tokenFile, log))
    const createSender: Platform['createSender'] = (given) =>
      new UndiciSender({ ...given, tls: options })
    const isTokenRotated = typeof token === 'function'
    const platform = { servers, clock: systemClock, isTokenRotated, createSender }
    const parts = partsOf({ ...options, token }, platform)
    warnAboutPlain(servers, options, parts.log)
    // Each pending request adds a listener, and there may be many.
    setMaxListeners(0, parts.transport.closing)
    super(options, parts)
    this.backups = new Backups(parts)
    this.sentinel = new Sentinel(new Calls(parts))
    this.ownServices = new OwnServices(parts.transport)
    this.#parts = parts
    this.#duties = new Duties(parts)
    this.#env = options.env
    warnAboutUnknown(options, { call: 'new RollcallClient()', known: OPTIONS, log: options.log })
    checkCalls<RollcallClient>(this, CALLS, { path: '', log: options.log })
    checkGroupsOfCalls(this, options.log)
  }

  /**
   * Waits for a lock, runs `work` while this process holds the lock, and returns the work's result.
   *
   * If the lock is lost, aborts the work's signal, waits for the work to finish, and throws
   * `lease_lost` or `not_holder`. Throws `lock_held` if the lock does not become free in time, and
   * `unavailable` if the client is closed first.
   */
  withLock<T>(
    name: string,
    work: (lock: OwnLock) => Promise<T> | T,
    options: WithLockOptions = {},
  ): Promise<T> {
    const parts = { ...this.#parts, client: this }
    return this.#duties.run(options, (signal) =>
      withLock(parts, { ...options, name, signal }, work),
    )
  }

  /**
   * Waits until this process is the leader of an election, runs `work` while it is the leader, and
   * returns the work's result.
   *
   * If leadership is lost, aborts the work's signal, waits for the work to finish, and campaigns
   * again, until `options.signal` aborts. Resolves to undefined if the client is closed before
   * there is a result.
   */
  lead<T>(
    name: string,
    work: (lead: OwnLead) => Promise<T> | T,
    options: LeadOptions = {},
  ): Promise<T | undefined> {
    const parts = { ...this.#parts, client: this }
    return this.#duties.runUntilEnd(options, (signal) =>
      lead(parts, { ...options, name, signal }, work),
    )
  }

  /**
   * Joins a worker group, and works on the shards that the group assigns to this process. If the
   * membership is lost, stops all work and joins again. Resolves when `options.signal` aborts or the
   * client is closed, after the work has ended.
   */
  work(group: string, options: WorkOptions): Promise<void> {
    const parts = { ...this.#parts, client: this }
    const env = this.#env
    return this.#duties.run(options, (signal) => work(parts, { ...options, group, env, signal }))
  }

  /** Returns the instances of a service that are still listed, although their heartbeats have stopped. */
  async overdue(service: string, where: { env?: string } = {}): Promise<OverdueList> {
    const request = { params: { service }, query: { env: where.env ?? this.#env } }
    return (await new Calls(this.#parts).send('GET /services/{service}/overdue', request)).body
  }

  /** Lists the token issuers with which people can sign in. Needs no token. */
  async signInIssuers(): Promise<SignInIssuer[]> {
    return (await new Calls(this.#parts).send('GET /sign-in', {})).body.issuers
  }

  /** Reads the newest lines of the audit log of the node that answers, oldest first. */
  async audit(query: AuditQuery = {}): Promise<AuditLine[]> {
    return (await new Calls(this.#parts).send('GET /audit', { query })).body.lines
  }

  /**
   * Aborts the running calls of `withLock`, `lead` and `work`, and resolves when their work has
   * stopped and other processes can take over. The client stays usable.
   */
  handOver(): Promise<void> {
    return this.#duties.handOver()
  }

  /**
   * Calls `handOver`, then aborts pending calls and watches and closes all connections. Safe to
   * repeat.
   */
  override async close(): Promise<void> {
    await this.#duties.close()
    await super.close()
  }
}

/**
 * Warns about `http` servers if the options also have a CA, a client certificate or an `https`
 * server, because the user then expects encryption.
 */
function warnAboutPlain(servers: readonly string[], tls: TlsOptions, log: Logger): void {
  const plain = servers.filter((url) => new URL(url).protocol === 'http:')
  const hasTls = TLS_OPTIONS.some((field) => tls[field] !== undefined)
  if (plain.length === 0 || (plain.length === servers.length && !hasTls)) return
  const reason = `Calls to ${plain.join(', ')} are not encrypted, and present no client certificate; use https://.`
  log.warn({ reason }, 'a registry server is used without TLS')
}
