/**
 * The calls for keys and values.
 *
 * @module
 */

import {
  HEADERS,
  RegistryError,
  type KeySession,
  type KeyWatchers,
  type KvEntry as SentEntry,
  type KvHistory,
  type KvPutAnswer,
  type KvRetention as Retention,
  type KvRetentionRule,
  type KvSyntax as Syntax,
  type KvVersion,
} from '@rollcall/protocol'
import {
  deletion,
  numberIn,
  revisionOf,
  unlessAbsent,
  type Deleted,
  type ReadOptions,
  type WriteOptions,
} from '../catalog/catalog-calls.ts'
import { bytesOf, fromBase64, type Value } from '../catalog/values.ts'
import type { Answer } from '../http/answers.ts'
import type { Calls } from '../http/calls.ts'
import { everyItem } from '../http/pages.ts'
import { follow, type WatchOptions } from '../http/reconnecting.ts'
import {
  rollBack,
  type KvRollbackOptions,
  type KvRolledBack,
  type VersionedKeys,
} from './kv-rollback.ts'
import { sendTxn } from './txn.ts'
import { KvEventFeed, type KvWatchEvent, type KvWatchQuery } from './kv-watch.ts'

export interface KvEntry {
  readonly key: string
  readonly value: Uint8Array
  /** The revision of the key's last put. */
  readonly modRevision: number
  /** The revision of the put that created the key. */
  readonly createRevision: number
  /** The lease to which the key is attached. The key is deleted together with the lease. */
  readonly lease?: number
  /**
   * The session that holds the key. `get` returns only the session's id; lists have its details.
   */
  readonly session?: KeySession
}

/** An entry of a list; without a value if the query has `keysOnly`. */
export interface ListedKey
  extends Omit<KvEntry, 'value'>, Readonly<Pick<SentEntry, 'bytes' | 'changed' | 'lines'>> {
  readonly value?: Uint8Array
  /** The flags that Consul clients store with a key, in decimal. Absent if they are 0. */
  readonly flags?: string
}

/**
 * One version of a key. `value` is absent if the version is a delete, or if the value was not kept.
 */
export type KvVersionValue = Omit<KvVersion, 'valueBase64'> & { readonly value?: Uint8Array }

export interface KvPage {
  readonly entries: readonly ListedKey[]
  /** Only with `separator`. */
  readonly folders?: readonly string[]
  /** The cursor of the next page; null after the last. */
  readonly next: string | null
  readonly revision: number
}

export interface KvListQuery extends ReadOptions {
  /** Default: every key. */
  readonly prefix?: string
  /** The page size: up to 1,000, default 100. */
  readonly limit?: number
  readonly cursor?: string
  readonly keysOnly?: boolean
  /** Keys that contain this separator after the prefix are grouped into `folders`. */
  readonly separator?: string
  /**
   * Only keys that contain all of these words, ignoring case. A page may be empty even if more
   * pages follow.
   */
  readonly contains?: string
  /**
   * Only keys whose value contains this text, ignoring case. Entries then have the matching
   * `lines`.
   */
  readonly valueContains?: string
  /** Adds to each entry the size of its value (`bytes`) and when it last changed (`changed`). */
  readonly details?: boolean
}

export interface KvPutOptions extends WriteOptions {
  /**
   * Requires this modRevision; 0 requires that the key does not exist. Otherwise the put throws
   * `revision_conflict`.
   */
  readonly ifRevision?: number
  /**
   * Deletes the key when this lease expires or is revoked. Without this option, the put detaches
   * the key from its current lease.
   */
  readonly lease?: number
}

export interface KvDeleteOptions extends WriteOptions {
  /** Requires this modRevision. Otherwise the delete throws `revision_conflict`. */
  readonly ifRevision?: number
}

/** The key-value store. Keys have 1 to 1,900 bytes of UTF-8, and values have up to 1 MiB. */
export class Kv {
  /** The prefixes whose keys have a history. */
  readonly retention: KvRetention
  /** The prefixes under which the registry rejects values with syntax errors. */
  readonly syntax: KvSyntax
  readonly #calls: Calls
  readonly #watchOptions: WatchOptions

  constructor(calls: Calls, watchOptions: WatchOptions) {
    this.retention = new KvRetention(calls)
    this.syntax = new KvSyntax(calls)
    this.#calls = calls
    this.#watchOptions = watchOptions
  }

  /** Reads a key; undefined if it does not exist. */
  async get(key: string, options: ReadOptions = {}): Promise<KvEntry | undefined> {
    const read = this.#calls.read('GET /kv/{key}', { params: { key }, expects: 'bytes' }, options)
    const answer = await unlessAbsent('key_not_found', read)
    return answer && entryOf(key, answer)
  }

  /**
   * Writes a key. Throws `revision_conflict`, or `lease_not_found` if the lease no longer exists.
   */
  async put(key: string, value: Value, options: KvPutOptions = {}): Promise<KvPutAnswer> {
    const { ifRevision, lease } = options
    const request = { params: { key }, query: { ifRevision, lease }, bytes: bytesOf(value) }
    return (await this.#calls.write('PUT /kv/{key}', request, options)).body
  }

  /** Deletes a key. `deleted` is false if it did not exist. Throws `revision_conflict`. */
  async delete(key: string, options: KvDeleteOptions = {}): Promise<Deleted> {
    const request = { params: { key }, query: { ifRevision: options.ifRevision } }
    return await deletion('key_not_found', this.#calls.write('DELETE /kv/{key}', request, options))
  }

  /**
   * Deletes all keys with a prefix, which must not be empty. Throws `limit_exceeded` if there are
   * more than 10,000 such keys.
   */
  async deletePrefix(
    prefix: string,
    options: WriteOptions = {},
  ): Promise<{ readonly deleted: number; readonly revision: number }> {
    const answer = await this.#calls.write('DELETE /kv', { query: { prefix } }, options)
    return { ...answer.body, revision: revisionOf(answer) }
  }

  /** Reads one page of keys, in byte order. */
  async list(query: KvListQuery = {}): Promise<KvPage> {
    const { prefix, limit, cursor, separator, contains, valueContains } = query
    const keysOnly = query.keysOnly === true ? '1' : undefined
    const details = query.details === true ? '1' : undefined
    const request = {
      query: { prefix, limit, cursor, separator, contains, valueContains, keysOnly, details },
    } as const
    const answer = await this.#calls.read('GET /kv', request, query)
    const { entries, folders, next, revision } = answer.body
    return { entries: entries.map(listed), ...(folders && { folders }), next, revision }
  }

  /** Iterates over all keys with a prefix and fetches pages on demand. */
  every(
    query: Omit<KvListQuery, 'limit' | 'cursor' | 'separator'> = {},
  ): AsyncGenerator<ListedKey, void, undefined> {
    return everyItem('entries', (page) => this.list({ ...query, ...page }))
  }

  /**
   * Reads when a key last changed, and its recent versions, newest first and without their values.
   */
  async history(key: string, options: ReadOptions = {}): Promise<KvHistory> {
    return (await this.#calls.read('GET /kv-history/{key}', { params: { key } }, options)).body
  }

  /**
   * Lists the clients that watch a key or have watched it in the last day. `arrival` counts the
   * running clients that have been sent the key's current version. Needs the right to write the
   * key.
   */
  async watchers(key: string, { limit }: { limit?: number } = {}): Promise<KeyWatchers> {
    return (await this.#calls.send('GET /kv-watchers/{key}', { params: { key }, query: { limit } }))
      .body
  }

  /** Reads one version of a key. Throws `key_not_found` if the history does not have it. */
  async version(key: string, revision: number, options: ReadOptions = {}): Promise<KvVersionValue> {
    const request = { params: { key }, query: { revision } }
    const [found] = (await this.#calls.read('GET /kv-history/{key}', request, options)).body
      .versions
    if (!found) throw new RegistryError('internal', 'The response of the registry has no version.')
    const { valueBase64, ...version } = found
    return valueBase64 === undefined ? version : { ...version, value: fromBase64(valueBase64) }
  }

  /**
   * Writes an earlier version again, without a lease. A Nacos configuration also gets the type of
   * that version. Throws `key_not_found` if there is no such version, and `revision_conflict` if
   * the key changes meanwhile.
   */
  rollback(key: string, options: KvRollbackOptions = {}): Promise<KvRolledBack> {
    const keys: VersionedKeys = {
      history: (...args) => this.history(...args),
      version: (...args) => this.version(...args),
      put: (...args) => this.put(...args),
      delete: (...args) => this.delete(...args),
      txn: (...args) => sendTxn(this.#calls, ...args),
    }
    return rollBack(keys, key, options)
  }

  /**
   * Watches one key, or those with a prefix, until `signal` aborts or the client is closed. Yields the
   * existing keys, then the changes of each revision, once and in order. Resumes after a lost
   * connection. Throws errors that a retry cannot fix, such as an invalid token.
   */
  watch(query: KvWatchQuery): AsyncIterable<KvWatchEvent> {
    return follow(this.#watchOptions, new KvEventFeed(query), query.signal)
  }
}

/** Decodes the value of an entry. */
function listed({ valueBase64, ...entry }: SentEntry): ListedKey {
  if (valueBase64 === undefined) return entry
  return { ...entry, value: fromBase64(valueBase64) }
}

function entryOf(key: string, answer: Answer): KvEntry {
  const lease = answer.header(HEADERS.lease)
  const id = answer.header(HEADERS.session)
  return {
    key,
    value: answer.bytes,
    modRevision: taggedRevision(answer),
    createRevision: numberIn(answer, HEADERS.createRevision),
    ...(lease === undefined ? {} : { lease: Number(lease) }),
    ...(id === undefined ? {} : { session: { id } }),
  }
}

/**
 * Reads the key's revision from the ETag, which is the revision in quotes. A compressing proxy
 * turns it into a weak ETag.
 */
function taggedRevision(answer: Answer): number {
  const [, revision] = /^(?:W\/)?"(\d+)/.exec(answer.header('etag') ?? '') ?? []
  if (revision !== undefined) return Number(revision)
  throw new RegistryError('internal', 'The response of the registry has no revision for the key.')
}

/**
 * Retention rules, which say how many earlier versions of a key are kept. For each key, the rule
 * with the longest matching prefix applies. The calls need rights in the area `operator`.
 */
export class KvRetention {
  readonly #calls: Calls

  constructor(calls: Calls) {
    this.#calls = calls
  }

  async list(options: ReadOptions = {}): Promise<Retention> {
    return (await this.#calls.read('GET /kv-retention', {}, options)).body
  }

  /**
   * Keeps up to 100 earlier versions of each key below a prefix. With `versions` 0, the prefix is
   * exempt from the rule of a shorter prefix.
   */
  async set(prefix: string, versions: number): Promise<KvRetentionRule> {
    const request = { query: { prefix }, body: { versions } }
    return (await this.#calls.send('PUT /kv-retention', request)).body
  }

  /** Removes a rule, and the versions that no other rule keeps. */
  async delete(prefix: string): Promise<Deleted> {
    const answer = await this.#calls.send('DELETE /kv-retention', { query: { prefix } })
    return { deleted: answer.body.deleted > 0, revision: revisionOf(answer) }
  }
}

export interface KvSyntaxOptions {
  /**
   * Whether the rule also rejects the YAML and properties that Spring Boot does not load, such as
   * custom tags. By default, an existing rule keeps its setting, and a new rule is not strict.
   */
  readonly strict?: boolean | undefined
}

/**
 * Syntax rules, which make the registry reject malformed values below a prefix. Changing a rule
 * needs the right to write all keys below its prefix.
 */
export class KvSyntax {
  readonly #calls: Calls

  constructor(calls: Calls) {
    this.#calls = calls
  }

  async list(options: ReadOptions = {}): Promise<Syntax> {
    return (await this.#calls.read('GET /kv-syntax', {}, options)).body
  }

  /**
   * Adds a syntax rule. From now on, writing a value below the prefix fails with `invalid_argument`
   * if the value is not valid in its format.
   */
  async set(prefix: string, { strict }: KvSyntaxOptions = {}): Promise<void> {
    const setting = strict ? '1' : '0'
    await this.#calls.send('PUT /kv-syntax', {
      query: { prefix, strict: strict === undefined ? undefined : setting },
    })
  }

  async delete(prefix: string): Promise<Deleted> {
    const answer = await this.#calls.send('DELETE /kv-syntax', { query: { prefix } })
    return { deleted: answer.body.deleted > 0, revision: revisionOf(answer) }
  }
}
