/**
 * Lists, deltas, applications, vips and instances.
 *
 * @module
 */

import { escapeName, isLoopback } from '@rollcall/protocol'
import { andThen, type Steps } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import { LRUCache } from 'lru-cache'
import { declareFrequent, type PlainAnswer, type PlainRequest } from '../../http/frequent-calls.ts'
import { checkComplete, checkStarted, inCapitals, toReadSome } from '../../operations/index.ts'
import type { AnswerCache } from '../shared/answers/answer-cache.ts'
import { isMirror, lookUpsOf } from '../shared/readers.ts'
import {
  Directory,
  FAR,
  NEAR,
  type DirectoryOptions,
  type RowCounts,
  type App,
  type RowChange,
} from './directory.ts'
import { FORMAT_VARY, formatFor, formatOfWholeList, WHOLE_LIST_VARY } from './formats.ts'
import { listAnswer, type List } from './list-answers.ts'
import { ListKey } from './list-key.ts'
import { presentEurekaRow, type Row } from './rows.ts'
import { STATUSES } from './names.ts'
import { NOT_FOUND } from './write-routes.ts'

export type Scope = DirectoryOptions['scope']
type Fits = (row: Row) => boolean

type Params = { readonly app: string; readonly id: string; readonly vip: string }
type Request = PlainRequest<{ Params: Params }>
type Answer = PlainAnswer | Promise<PlainAnswer>
type Read = (reader: EurekaReads, request: Request, view: View) => Answer

/** What a caller sees. */
interface View {
  /** Equal for callers that see the same rows. */
  readonly id: string
  readonly sees: (share: Pick<RowCounts, 'service' | 'audiences'>) => boolean
}

/**
 * A client that fetched a delta within this time is assumed to have a copy. A client whose hash
 * differs asks for the whole list right after the delta.
 */
const RECONCILE_MS = 3_000
const RECONCILERS_MAX = 10_000

/** `/apps/delta` comes before `/apps/:app`, since the fast path takes the first match. */
const READS: readonly (readonly [string, Read])[] = [
  ['/apps', (reader, request, view) => reader.all(request, view)],
  ['/apps/delta', (reader, request, view) => reader.delta(request, view)],
  ['/apps/:app', (reader, request, view) => reader.app(request, view)],
  ['/apps/:app/:id', (reader, request, view) => reader.instance(request, view)],
  ['/instances/:id', (reader, request, view) => reader.instance(request, view)],
  ['/vips/:vip', (reader, request, view) => reader.vip(request, view, 'vipAddress')],
  ['/svips/:vip', (reader, request, view) => reader.vip(request, view, 'secureVipAddress')],
]

/** Adds the read routes. `end` is appended to each path. */
export function addReadRoutes(
  api: FastifyInstance,
  end: string,
  readerOf: (scope: Scope) => EurekaReads,
): void {
  for (const [path, read] of READS) {
    declareFrequent<{ Params: Params }>(api, {
      method: 'GET',
      url: path + end,
      ...(path === '/apps/delta' && { config: { sharesPathWith: `/apps/:app${end}` } }),
      handle(request) {
        const { operations } = request
        const { env, sites } = operations.instances.place
        if (!operations.caller.rights.isAll) {
          operations.demand('instances.list', [{ env, ...toReadSome('services') }])
        }
        note(request, path, env)
        // During a fall-back, a tool that asks for a drained instance of this site must still find it.
        const needsOwn = sites !== 'all' && (path.endsWith(':id') || isMirror(request))
        const reader = readerOf(needsOwn ? 'own-and-chosen' : 'chosen')
        return andThen(reader.update(), () => read(reader, request, reader.viewOf(request)))
      },
    })
  }
}

/** Records what a request looks up. A read of an instance by its id alone names no service. */
function note(request: Request, path: string, env: string): void {
  const { app, vip } = request.params as Partial<Params>
  const name = app ?? vip
  const lookUps = lookUpsOf(request, 'eureka')
  if (name !== undefined) lookUps.service({ env, service: escapeName(name.trim()) })
  else if (path.startsWith('/apps')) lookUps.all(env)
}

interface ReadsOptions extends DirectoryOptions {
  readonly answers: AnswerCache
}

/** Answers the reads, and holds all their state. */
export class EurekaReads implements Disposable {
  readonly #options: ReadsOptions
  readonly #directory: Directory
  /** When each client address last fetched a delta. Recorded only while the node is cut off. */
  readonly #deltaAtMs = new LRUCache<string, number>({
    maxSize: RECONCILERS_MAX,
    sizeCalculation: () => 1,
  })

  constructor(options: ReadsOptions) {
    this.#options = options
    this.#directory = new Directory(options)
  }

  /** Brings the directory up to date. Call it before each read. */
  update(): void | Promise<void> {
    return this.#directory.update()
  }

  viewOf({ operations, socket }: Request): View {
    const { rights, address = '' } = operations.caller
    const isNear = !this.#directory.hasAudiences || isWithNode(address, socket.localAddress)
    const audience = isNear ? NEAR : FAR
    const isReadable =
      !rights.isAll && operations.instances.readable(operations.instances.place.env)
    const { scope } = this.#options
    const id = isNear ? scope : `${scope} far`
    if (!isReadable) return { id, sees: ({ audiences }) => (audiences & audience) !== 0 }
    const allowed = new Map<string, boolean>()
    return {
      id: id + rights.digest,
      sees({ service, audiences }) {
        if (!allowed.has(service)) allowed.set(service, isReadable(service))
        return allowed.get(service) === true && (audiences & audience) !== 0
      },
    }
  }

  all(request: Request, view: View): Answer {
    this.#mustBeComplete(request)
    const { apps, state } = this.#directory
    const list: List = {
      view: view.id,
      key: new ListKey('apps'),
      format: formatOfWholeList(request.headers),
      vary: WHOLE_LIST_VARY,
      state,
      rows: () => rowsOf([...apps.values()], view.sees),
      hash: () => hashOfApps([...apps.values()], view),
      frame: (format, { hash }) => format.list(1, hash),
    }
    return listAnswer(this.#options.answers, list, request)
  }

  /**
   * Answers with the delta. Even an incomplete node may answer, since a client removes only the
   * instances that a delta names.
   */
  delta({ headers, operations }: Request, view: View): Answer {
    const { clock } = this.#options
    if (operations.instances.gapToPeers)
      this.#deltaAtMs.set(operations.caller.address ?? '', clock.monotonicMs())
    const list: List = {
      view: view.id,
      key: new ListKey('delta'),
      state: this.#directory.deltaState,
      rows: () => rowsOfDelta([...this.#directory.recent.values()], view.sees),
      hash: () => hashOfApps([...this.#directory.apps.values()], view),
      // Use the checksum as the version. Some clients skip a delta with the same version as their
      // last delta, which may have come from another node. Eureka's version is a small counter,
      // so keep ours within a signed 32-bit integer.
      frame: (format, { crc, hash }) => format.list(crc >>> 1, hash),
    }
    return listAnswer(this.#options.answers, list, { headers })
  }

  app(request: Request, view: View): Answer {
    this.#mustBeComplete(request)
    const { apps } = this.#directory
    const asked = request.params.app
    // Most clients send capitals, and converting the case costs more than the look-up.
    const app = apps.get(asked) ?? apps.get(asked.toUpperCase())
    if (app?.shares.some(view.sees) !== true) return NOT_FOUND
    const list: List = {
      view: view.id,
      key: app.key,
      state: app.state,
      rows: () => rowsOf([app], view.sees),
      frame: (format) => format.root('application'),
    }
    return listAnswer(this.#options.answers, list, request)
  }

  /**
   * Answers with the instances of a vip. An instance of another protocol has its service name as
   * its vip, ignoring case.
   */
  vip(request: Request, view: View, field: 'vipAddress' | 'secureVipAddress'): Answer {
    this.#mustBeComplete(request)
    const { vip } = request.params
    const { apps, state } = this.#directory
    const list: List = {
      view: view.id,
      key: new ListKey(`${field} ${vip}`),
      state,
      rows() {
        const name = vip.toUpperCase()
        const { names, place } = request.operations.instances
        const key = { env: place.env, service: escapeName(vip.trim()) }
        const fits = (row: Row): boolean =>
          row.target ? row.app === name : row[field]?.split(',').includes(vip) === true
        const found = [...names.inAnySpelling(key), ...names.withAlias(key)]
        const some = new Set(found.map(({ service }) => inCapitals(service)))
        return rowsOf(
          [...some].flatMap((one) => apps.get(one) ?? []),
          (row) => fits(row) && view.sees(row),
        )
      },
      frame: (format, { rows }) => format.list(-1, hashOfRows(rows)),
    }
    return listAnswer(this.#options.answers, list, request)
  }

  /**
   * Answers with one instance. If several applications have an instance with the id, the instance
   * that registered first is returned.
   */
  instance({ params, headers, operations }: Request, view: View): PlainAnswer {
    const { apps } = this.#directory
    const name = (params as Partial<Params>).app?.toUpperCase()
    const [row] = (name === undefined ? [...apps.values()] : [apps.get(name)])
      .map((app) => app?.rows.get(params.id))
      .filter((found) => found !== undefined)
      .filter(view.sees)
      .sort((a, b) => a.record.content.registeredAtMs - b.record.content.registeredAtMs)
    if (!row) return NOT_FOUND
    const { instances } = operations
    const { service, zone, storedId: id } = row
    const { lastRenewedAtMs } = instances.instance({ env: instances.place.env, service, zone, id })
    const format = formatFor(headers)
    const [start, end] = format.root('instance')
    const body = start + format.instance(presentEurekaRow(row, format, lastRenewedAtMs)) + end
    return { status: 200, headers: { 'content-type': format.type, vary: FORMAT_VARY }, body }
  }

  [Symbol.dispose](): void {
    this.#directory[Symbol.dispose]()
  }

  /**
   * Throws if this node may lack instances. A client replaces its copy with any list that it gets,
   * but keeps its copy after an error. A node that is cut off has removed nothing and may be the
   * last node running, so it refuses only the clients that have a copy.
   */
  #mustBeComplete({ operations }: Request): void {
    const { clock } = this.#options
    const deltaAtMs = this.#deltaAtMs.get(operations.caller.address ?? '')
    const hasCopy = deltaAtMs !== undefined && clock.monotonicMs() - deltaAtMs <= RECONCILE_MS
    if (hasCopy) checkComplete(operations.instances)
    else checkStarted(operations.instances)
  }
}

function* hashOfApps(apps: readonly App[], { sees }: View): Steps<string> {
  const sums = STATUSES.map(() => 0)
  for (const { shares } of apps) {
    for (const share of shares) {
      if (sees(share)) share.counts.forEach((count, at) => (sums[at] = (sums[at] ?? 0) + count))
    }
    yield 1
  }
  return hashOf(sums)
}

function hashOfRows(rows: readonly Row[]): string {
  const counts = STATUSES.map(() => 0)
  for (const { status } of rows) {
    const at = STATUSES.indexOf(status)
    counts[at] = (counts[at] ?? 0) + 1
  }
  return hashOf(counts)
}

function hashOf(counts: readonly number[]): string {
  return STATUSES.map((status, at) => (counts[at] ? `${status}_${counts[at]}_` : '')).join('')
}

function isWithNode(address: string, own = ''): boolean {
  const [caller = '', node] = [address, own].map((ip) => ip.replace(/^::ffff:(?=.*\.)/i, ''))
  return isLoopback(caller) || caller === node
}

export function* rowsOf(apps: readonly App[], fits: Fits): Steps<Row[]> {
  const found: Row[] = []
  for (const { rows } of apps) {
    for (const row of rows.values()) {
      if (fits(row)) found.push(row)
      yield 1
    }
  }
  return found
}

/**
 * Orders the rows of a delta. Removals normally come last: if the Java client lacks an application,
 * it adopts all the application's rows in the delta, and undoes only later removals. But
 * eureka-js-client removes by host and port, so a removal comes first if a live instance has the
 * same address.
 */
function* rowsOfDelta(apps: readonly (readonly RowChange[])[], fits: Fits): Steps<Row[]> {
  const found: Row[] = []
  for (const changes of apps) {
    const [live, removed]: [Row[], Row[]] = [[], []]
    for (const { row } of changes) {
      ;(row.action === 'DELETED' ? removed : live).push(row)
      yield 1
    }
    const used = new Set<string | undefined>()
    for (const row of removed.length > 0 ? live : []) {
      used.add(addressOf(row))
      yield 1
    }
    yield* append(found, removed, (row) => used.has(addressOf(row)) && fits(row))
    yield* append(found, live, fits)
    yield* append(found, removed, (row) => !used.has(addressOf(row)) && fits(row))
  }
  return found
}

function* append(found: Row[], rows: readonly Row[], fits: Fits): Steps {
  for (const row of rows) {
    if (fits(row)) found.push(row)
    yield 1
  }
}

function addressOf({ record }: Row): string | undefined {
  return record.content.addresses[0]
}
