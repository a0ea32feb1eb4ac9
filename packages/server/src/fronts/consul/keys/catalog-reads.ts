/**
 * Reads of keys and sessions: how fresh they are, and when they block.
 *
 * @module
 */

import { allOf, type Clock, type Later } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import {
  declareFrequent,
  type PlainAnswer,
  type PlainRequest,
} from '../../../http/frequent-calls.ts'
import type { WaitingRequest } from '../../../http/waiting.ts'
import type { Catalog, WatchTargets } from '../../../operations/index.ts'
import { lookUpsOf } from '../../shared/readers.ts'
import { answerBlocking, type BlockingRead, type BlockingResult } from '../blocking.ts'
import type { ConsulOptions, NamedRoute } from '../options.ts'
import { Query } from '../query.ts'
import type { SentIndex } from '../sent-index.ts'

const CUT_OFF_LOOK_MS = 2_000

export interface CatalogRead {
  /** The keys that a blocking query waits for. */
  readonly watched?: WatchTargets
  /** See `KeyView.wraps`. */
  readonly wraps?: boolean
  /** The index of the last change of the result. */
  index(): number
  /** Returns the answer. A list may be newer than `index`, and then carries its own index. */
  answer(index: number): PlainAnswer | Promise<PlainAnswer>
  /** See `BlockingRead.listen`. */
  listen(wake: () => void): () => void
}

type ReadOf = (request: PlainRequest<NamedRoute>, query: Query) => CatalogRead

/**
 * Waits until the view is fresh enough for the query; returns undefined if it can be read at once.
 * Unless the query has `stale`, the view then contains all acknowledged writes.
 */
export function fresh(catalog: Catalog, query: Query): Promise<unknown> | undefined {
  const isStrict = needsQuorum(catalog, query)
  if (!isStrict && catalog.readNow()) return catalog.marked.agree()
  const consistency = isStrict ? 'linearizable' : 'view'
  return catalog.readable({ consistency }).then(() => catalog.marked.agree())
}

function needsQuorum(catalog: Catalog, query: Query): boolean {
  return query.has('consistent') || (!query.has('stale') && catalog.isShared)
}

/**
 * Calls `fail` if the node is cut off from its cluster. Otherwise the holder of a lock would not
 * notice that.
 */
function onCutOff(catalog: Catalog, clock: Clock, fail: (error: unknown) => void): () => void {
  const look = (): void => {
    cancel = clock.after(CUT_OFF_LOOK_MS, look)
    if (catalog.readNow()?.staleMs === undefined) return
    catalog.readable({ consistency: 'linearizable' }).catch(fail)
  }
  let cancel = clock.after(CUT_OFF_LOOK_MS, look)
  return () => {
    cancel()
  }
}

export function declareRead(
  api: FastifyInstance,
  options: ConsulOptions,
  { url, readOf }: { readonly url: string; readonly readOf: ReadOf },
): void {
  declareFrequent<NamedRoute>(api, {
    method: 'GET',
    url,
    handle: (request, wait) => {
      const query = new Query(request)
      const read = readOf(request, query)
      if (query.index !== 0) return readChanged(options, { request, query, read }, wait())
      const answer = (): Later<PlainAnswer> => read.answer(read.index())
      return fresh(request.operations.catalog, query)?.then(answer) ?? answer()
    },
  })
}

async function readChanged(
  options: ConsulOptions,
  { request, query, read }: { request: PlainRequest<NamedRoute>; query: Query; read: CatalogRead },
  waiting: WaitingRequest,
): Promise<PlainAnswer> {
  const { catalog } = request.operations
  using noted = read.watched && lookUpsOf(request, 'consul').watch(read.watched)
  await fresh(catalog, query)
  const failures: unknown[] = []
  const watched: BlockingRead = {
    read: () => {
      if (failures.length > 0) throw failures[0]
      return readingOf(catalog, read, query)
    },
    listen: (wake) => {
      const stop = read.listen(wake)
      const fail = (error: unknown): void => {
        failures.push(error)
        wake()
      }
      return needsQuorum(catalog, query)
        ? allOf(stop, onCutOff(catalog, options.clock, fail))
        : stop
    },
  }
  const answer = await answerBlocking(waiting, options, { query, watched })
  noted?.answered()
  return answer
}

function readingOf(catalog: Catalog, read: CatalogRead, sent: SentIndex): BlockingResult {
  const index = read.index()
  const answer = (): Later<PlainAnswer> => read.answer(index)
  if (read.wraps === true) return { since: index === sent.index ? 'same' : 'changed', answer }
  return { since: compareRevision(catalog, index, sent), answer }
}

function compareRevision(
  catalog: Catalog,
  index: number,
  sent: SentIndex,
): BlockingResult['since'] {
  if (index > sent.index + sent.tolerance) return 'changed'
  // A rounded index stands for many revisions, so the client may have missed the last change.
  if (sent.tolerance > 0) return 'unplaced'
  // An empty catalog may be at revision 0, and an index is at least 1.
  const isAhead = sent.index > Math.max(index, catalog.readNow()?.revision ?? 0)
  return isAhead ? 'unplaced' : 'same'
}
