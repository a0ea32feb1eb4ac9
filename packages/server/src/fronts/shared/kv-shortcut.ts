/**
 * Answers the most frequent requests of the catalog without the router: reading a key, from the view
 * or linearizable, and setting a key without a condition. An `Idempotency-Key` is supported. The
 * answers are the same as those of the routes, byte for byte.
 *
 * @module
 */

import { STATUS_CODES, type IncomingHttpHeaders } from 'node:http'
import { API_BASE, HEADERS, LIMITS, RegistryError } from '@rollcall/protocol'
import type { Clock, Logger } from '@rollcall/runtime'
import {
  keyNotFound,
  type Catalog,
  type ClusterView,
  type HeldKey,
  type KvPutAnswer,
  type ReadPoint,
} from '../../operations/index.ts'
import type { Metrics } from '../../telemetry/index.ts'
import type { ClosingLines } from '../../http/closing-lines.ts'
import { idempotencyOf } from './idempotency-key.ts'
import { areSeparate } from './separate-catalogs.ts'
import type { PlainLine } from '../../http/plain-head.ts'
import { INTERNAL, PROBLEM_TYPE, problemOf, RETRY_AFTER_S } from '../../http/problem.ts'
import { JSON_TYPE } from './json-type.ts'

export interface KvShortcutOptions {
  readonly node: string
  readonly catalog: Pick<Catalog, 'kv' | 'readable' | 'readNow' | 'status'>
  readonly cluster: Pick<ClusterView, 'hasOthers'>
  readonly metrics: Pick<Metrics, 'http'>
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly log: Logger
  readonly limits: { readonly catalogBodyMaxBytes: number }
  readonly closing: ClosingLines
}

/** A key, and the state of the catalog from which it was read. */
export interface Found {
  readonly held: HeldKey
  readonly point: ReadPoint
}

export type KvWish =
  /** From the view. */
  | { readonly kind: 'get'; readonly key: string }
  /** Linearizable. */
  | { readonly kind: 'get_latest'; readonly key: string }
  | KvPutWish

export interface KvPutWish {
  readonly kind: 'put'
  readonly key: string
  readonly bytes: number
  /** The URL as sent, which identifies a retry. */
  readonly url: string
  readonly headers: IncomingHttpHeaders
}

const KEYS = `${API_BASE}/kv/`
const ROUTE = `${KEYS}*`
const SLASH = '%2F'
const LINEARIZABLE = '?consistency=linearizable'
/** Keys that need no escapes in a path except for slashes; the router handles others. */
const KEY = /^[A-Za-z0-9._:/-]+$/
const LENGTH = /^(?:0|[1-9][0-9]{0,6})$/
/** The routes accept any valid content type; these need no validation. */
const TYPES: ReadonlySet<string> = new Set([
  'application/octet-stream',
  'application/json',
  'text/plain',
  'text/plain;charset=utf-8',
  'text/plain;charset=UTF-8',
])

export class KvShortcut {
  readonly #options: KvShortcutOptions
  readonly #observeGet: (durationMs: number) => void
  readonly #observePut: (durationMs: number) => void
  #start = { revision: -1, text: '' }

  constructor(options: KvShortcutOptions) {
    this.#options = options
    const { http } = options.metrics
    this.#observeGet = http.observer({ method: 'GET', route: ROUTE, status: 200 })
    this.#observePut = http.observer({ method: 'PUT', route: ROUTE, status: 200 })
  }

  /** Recognizes the requests. The caller has checked the other headers. */
  wishOf({ method, url }: PlainLine, headers: IncomingHttpHeaders): KvWish | undefined {
    if (!url.startsWith(KEYS)) return undefined
    const isLatest = method === 'GET' && url.endsWith(LINEARIZABLE)
    const keyEnd = isLatest ? -LINEARIZABLE.length : undefined
    const key = url.slice(KEYS.length, keyEnd).replaceAll(SLASH, '/')
    if (key.length > LIMITS.kvKeyMaxBytes || !KEY.test(key)) return undefined
    const length = headers['content-length']
    if (method === 'GET') {
      if (length !== undefined && length !== '0') return undefined
      return { kind: isLatest ? 'get_latest' : 'get', key }
    }
    const type = headers['content-type']
    if (method !== 'PUT' || length === undefined || type === undefined) return undefined
    if (!LENGTH.test(length) || !TYPES.has(type)) return undefined
    const bytes = Number(length)
    return bytes > this.#options.limits.catalogBodyMaxBytes
      ? undefined
      : { kind: 'put', key, bytes, url, headers }
  }

  /** Returns a key; undefined if it does not exist or the view is stale, which the route handles. */
  find(key: string): Found | undefined {
    const { catalog } = this.#options
    const point = catalog.readNow()
    if (!point || point.staleMs !== undefined) return undefined
    const held = catalog.kv.peek(key)
    return held && { held, point }
  }

  /** Returns the headers of the answer to a read as alternating names and values. */
  headersOf({ held, point }: Found): string[] {
    const { value, modRevision, createRevision, lease } = held
    const headers = [HEADERS.node, this.#options.node, HEADERS.revision, String(point.revision)]
    headers.push('etag', `"${modRevision}"`, HEADERS.createRevision, String(createRevision))
    if (lease > 0) headers.push(HEADERS.lease, String(lease))
    headers.push('content-type', 'application/octet-stream')
    headers.push('content-length', String(value.length))
    return headers
  }

  observeGet(sinceMs: number): void {
    this.#observeGet(this.#options.clock.monotonicMs() - sinceMs)
  }

  /** Returns the complete answer to a read, as latin1 text or as bytes. */
  get(key: string): string | Buffer | undefined {
    const sinceMs = this.#options.clock.monotonicMs()
    const found = this.find(key)
    return found && this.#read(found, sinceMs)
  }

  /** Returns the complete answer to a linearizable read. Never rejects. */
  async getLatest(key: string): Promise<string | Buffer> {
    const { catalog, clock } = this.#options
    const sinceMs = clock.monotonicMs()
    try {
      const point = await catalog.readable({ consistency: 'linearizable' })
      const held = catalog.kv.peek(key)
      if (!held) throw keyNotFound(key)
      return this.#read({ held, point }, sinceMs)
    } catch (error) {
      return this.#refused(error, { method: 'GET', sinceMs })
    }
  }

  /** Sets a key and returns the complete answer. Never rejects. */
  async put({ key, url, headers }: KvPutWish, value: Buffer): Promise<Buffer | string> {
    const { catalog, clock } = this.#options
    const sinceMs = clock.monotonicMs()
    try {
      const idempotency = idempotencyOf({ method: 'PUT', url, headers, body: value })
      const written = await catalog.kv.put(key, value, { idempotency })
      const answer = this.#written(written)
      this.#observePut(clock.monotonicMs() - sinceMs)
      return answer
    } catch (error) {
      return this.#refused(error, { method: 'PUT', sinceMs })
    }
  }

  #read(found: Found, sinceMs: number): string | Buffer {
    const { value } = found.held
    const head = this.#headOfRead(found)
    const wire = typeof value === 'string' ? head + value : withBytes(head, value)
    this.observeGet(sinceMs)
    return wire
  }

  #written(written: KvPutAnswer): string {
    const { key, modRevision, createRevision, created, revision, isBehind } = written
    const body = `{"key":"${key}","modRevision":${modRevision},"createRevision":${createRevision},"created":${created}}`
    const headers = [HEADERS.node, this.#options.node, HEADERS.revision, String(revision)]
    if (areSeparate(this.#options)) headers.push(HEADERS.catalog, 'local')
    if (isBehind) headers.push(HEADERS.view, 'behind')
    headers.push('content-type', JSON_TYPE, 'content-length', String(body.length))
    return this.#head(200, headers) + body
  }

  #refused(
    error: unknown,
    { method, sinceMs }: { readonly method: 'GET' | 'PUT'; readonly sinceMs: number },
  ): Buffer {
    const { node, catalog, metrics, clock, log } = this.#options
    const isExpected = error instanceof RegistryError
    if (!isExpected) {
      log.error({ err: error, method, route: ROUTE }, 'a request failed; this is a bug')
    }
    const problem = problemOf(isExpected ? error : INTERNAL)
    const { status } = problem
    const body = JSON.stringify(problem)
    const revision = catalog.readNow()?.revision ?? 0
    const headers = [HEADERS.node, node, HEADERS.revision, String(revision)]
    const retryAfterS = RETRY_AFTER_S[problem.code]
    if (retryAfterS !== undefined) headers.push('retry-after', String(retryAfterS))
    headers.push(
      'content-type',
      `${PROBLEM_TYPE}; charset=utf-8`,
      'content-length',
      String(Buffer.byteLength(body)),
    )
    const durationMs = clock.monotonicMs() - sinceMs
    metrics.http.observe({ method, route: ROUTE, status, durationMs })
    return Buffer.from(this.#head(status, headers) + body)
  }

  /** Returns the same headers as `headersOf`, as text. */
  #headOfRead({ held, point }: Found): string {
    const { value, modRevision, createRevision, lease } = held
    return (
      this.#startOf(point.revision) +
      `etag: "${modRevision}"\r\n${HEADERS.createRevision}: ${createRevision}\r\n` +
      (lease > 0 ? `${HEADERS.lease}: ${lease}\r\n` : '') +
      `content-type: application/octet-stream\r\ncontent-length: ${value.length}\r\n` +
      this.#options.closing.now().text
    )
  }

  /** Returns the first lines of every answer at one revision. */
  #startOf(revision: number): string {
    if (this.#start.revision !== revision) {
      const text = `HTTP/1.1 200 OK\r\n${HEADERS.node}: ${this.#options.node}\r\n${HEADERS.revision}: ${revision}\r\n`
      this.#start = { revision, text }
    }
    return this.#start.text
  }

  #head(status: number, headers: readonly string[]): string {
    let text = `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n`
    for (let at = 0; at < headers.length; at += 2) text += `${headers[at]}: ${headers[at + 1]}\r\n`
    return text + this.#options.closing.now().text
  }
}

function withBytes(head: string, value: Uint8Array): Buffer {
  const wire = Buffer.allocUnsafe(head.length + value.length)
  wire.write(head, 0, 'latin1')
  wire.set(value, head.length)
  return wire
}
