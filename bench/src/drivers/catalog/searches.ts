/**
 * Driver: one client that repeats searches of one kind after the other, and checks their results.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { searchCases, searchPath, type SearchCase } from '../../resources/searches.ts'
import { quantile } from '../../tools/quantile.ts'
import { Connection, mustSucceed } from '../connections/connection.ts'
import { input, report } from '../conversation.ts'

export interface Searching {
  readonly url: string
  /** The number of resources in the node. */
  readonly count: number
  readonly size: 'quick' | 'full'
}

export interface SearchReport {
  readonly times: number
  /** Earlier searches of the same kind, which are not part of the following figures. */
  readonly warmUp: number
  readonly warmUpP99Ms: number
  readonly p50Ms: number
  readonly p99Ms: number
  readonly maxMs: number
  /** The number of results of the last search. */
  readonly hits: number
  readonly scanned: number
}

/** The part of an answer that is checked. */
interface Answer {
  readonly hits: readonly unknown[]
  readonly scanned: number
}

/** Occurs once in each result and nowhere else, since quotes in values are escaped. */
const OF_A_HIT = Buffer.from('"matched":[')

/**
 * The warm-up of each kind of search. The compiler of the node shares its core, and finishes only
 * after some thousand requests.
 */
const WARM_UP_MS = { quick: 1_000, full: 3_000 }

const { url, count, size } = input() as Searching
const connection = new Connection(url)
let last: Buffer = Buffer.alloc(0)
for (const [at, one] of searchCases(count).entries()) {
  const times = one.times[size]
  const warmMs: number[] = []
  const warmFromMs = systemClock.monotonicMs()
  while (systemClock.monotonicMs() - warmFromMs < WARM_UP_MS[size]) {
    warmMs.push(await ask(one, warmMs.length))
  }
  const tookMs: number[] = []
  while (tookMs.length < times) tookMs.push(await ask(one, warmMs.length + tookMs.length))
  const { hits, scanned } = JSON.parse(last.toString()) as Answer
  const sorted = Float64Array.from(tookMs).sort()
  report(`searched ${at}`, {
    times,
    warmUp: warmMs.length,
    warmUpP99Ms: quantile(Float64Array.from(warmMs).sort(), 0.99),
    p50Ms: quantile(sorted, 0.5),
    p99Ms: quantile(sorted, 0.99),
    maxMs: quantile(sorted, 1),
    hits: hits.length,
    scanned,
  } satisfies SearchReport)
}
process.exit(0)

/** Sends search number `n`, and returns its duration in milliseconds. */
async function ask(one: SearchCase, n: number): Promise<number> {
  const path = searchPath(one, n)
  const sinceMs = systemClock.monotonicMs()
  const { body } = await mustSucceed(connection, 'GET', path)
  const tookMs = systemClock.monotonicMs() - sinceMs
  last = body
  const hits = countHits(body)
  if (hits < one.hitsMin) {
    throw new Error(`GET ${path} found ${hits} instead of at least ${one.hitsMin}.`)
  }
  return tookMs
}

/** Does not parse the answer, since a garbage collection could delay a later search. */
function countHits(body: Buffer): number {
  let count = 0
  for (let at = body.indexOf(OF_A_HIT); at >= 0; at = body.indexOf(OF_A_HIT, at + 1)) count += 1
  return count
}
