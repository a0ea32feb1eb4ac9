/**
 * Caches the answers with lists. An answer consists of runs of about a hundred instances, and after a
 * change only the runs with other instances are encoded and compressed again. Other requests are
 * answered between the runs. A long answer is kept only compressed, and is sent run by run.
 *
 * @module
 */

import type { IncomingHttpHeaders } from 'node:http'
import { limitExceeded } from '@rollcall/protocol'
import { stepwise, type Clock, type Steps } from '@rollcall/runtime'
import { LRUCache } from 'lru-cache'
import type { PlainAnswer } from '../../http/frequent-calls.ts'
import { acceptsGzip, VARY } from '../shared/gzip.ts'
import {
  crcOf,
  GZIP_HEADER,
  gzipTrailer,
  longBodyOf,
  pieceOf,
  type Piece,
} from '../shared/pieces.ts'
import { formatFor, type Format, type Frame } from './formats.ts'
import { present, type Row } from './rows.ts'

export interface List {
  /** Contains all that the answer depends on, except the state and the headers of the request. */
  readonly id: string
  /** Changes whenever the answer may change. */
  readonly state: number
  /** Takes the state at once, and then selects its rows, with those of one application next to each other. */
  rows(): Steps<readonly Row[]>
  /** Called together with `rows`, since the directory may change while they are encoded. */
  hash?(): string
  frame(format: Format, content: Content): Frame
}

interface Content {
  readonly rows: readonly Row[]
  readonly hash: string
  /** Changes with the rows. */
  readonly crc: number
}

interface Run extends Piece {
  bytes: Buffer
  /** The application of the row before the run. */
  readonly after: string | undefined
  readonly serials: readonly number[]
}

interface Cached {
  readonly state: number
  readonly answer: PlainAnswer
  readonly bytes: number
  /** Whether the runs are compressed. */
  readonly isPacked: boolean
  /** By the serial of the first row. */
  readonly runs: ReadonlyMap<number | undefined, Run>
}

/** An answer that is being encoded. */
interface Making {
  readonly answer: Promise<PlainAnswer>
  readonly state: number
  /** Requests that came after a further change share the next encoding. */
  next?: Promise<PlainAnswer>
  latest: List
}

/** About 200 MB as plain text. */
const ROWS_MAX = 200_000
/** Longer lists are kept compressed for all clients, which takes a twentieth of the memory. */
const PLAIN_ROWS_MAX = 16_000
/** Longer answers are sent in parts. */
const JOINED_MAX_BYTES = 1_024 * 1_024
const CACHE_MAX_BYTES = 128 * 1_024 * 1_024
/** Clients choose the names of vips, so empty answers must fill the cache soon. */
const ENTRY_BYTES = 16_384
const RUN_MAX = 512

export class ListAnswers {
  readonly #cache = new LRUCache<string, Cached>({
    maxSize: CACHE_MAX_BYTES,
    sizeCalculation: ({ bytes }, id) => ENTRY_BYTES + 2 * id.length + bytes,
  })
  readonly #making = new Map<string, Making>()
  readonly #clock: Clock

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Fails with `limit_exceeded`. */
  get(list: List, headers: IncomingHttpHeaders): PlainAnswer | Promise<PlainAnswer> {
    const format = formatFor(headers)
    const isGzip = acceptsGzip({ headers })
    const id = `${format.type} ${isGzip} ${list.id}`
    const before = this.#cache.get(id)
    if (before?.state === list.state) return before.answer
    const making = this.#making.get(id)
    if (making?.state === list.state) return making.answer
    if (making) {
      making.latest = list
      const again = () => this.get(making.latest, headers)
      return (making.next ??= making.answer.then(again, again))
    }
    const keep = (made: Cached): PlainAnswer => {
      this.#cache.set(id, made)
      return made.answer
    }
    const clock = this.#clock
    const made = stepwise(clock, encode(list, { format, isGzip, before, clock }))
    if (!(made instanceof Promise)) return keep(made)
    const answer = made.then(keep).finally(() => this.#making.delete(id))
    this.#making.set(id, { answer, state: list.state, latest: list })
    return answer
  }
}

interface Encoding {
  readonly format: Format
  readonly isGzip: boolean
  readonly before: Cached | undefined
  readonly clock: Clock
}

function* encode(list: List, encoding: Encoding): Steps<Cached> {
  const { format, isGzip, before, clock } = encoding
  const hash = list.hash?.() ?? ''
  const rows = yield* list.rows()
  if (rows.length > ROWS_MAX)
    throw limitExceeded('instances in a list of Eureka', ROWS_MAX, rows.length)
  const isPacked = isGzip || rows.length > PLAIN_ROWS_MAX
  const known = before?.isPacked === isPacked ? before.runs : undefined
  const runs = yield* runsOf(rows, { format, isPacked, known })
  const [start, end] = list.frame(format, { rows, hash, crc: crcOf(runs) })
  const tail = (runs.length > 0 ? format.endOfApp : '') + end
  const pieces = [pieceOf(start, isPacked), ...runs, pieceOf(tail, isPacked)]
  const bytes = pieces.reduce((sum, piece) => sum + piece.bytes.length, 0)
  const content =
    isPacked === isGzip && bytes <= JOINED_MAX_BYTES
      ? { body: joined(pieces, isGzip) }
      : { parts: longBodyOf(pieces, { clock, isGzip: isPacked, inflates: !isGzip }) }
  const headers = {
    'content-type': format.type,
    vary: `accept, ${VARY}`,
    ...(isGzip && { 'content-encoding': 'gzip' }),
  }
  return {
    state: list.state,
    answer: { status: 200, headers, ...content, isShared: true },
    bytes,
    isPacked,
    runs: new Map(runs.map((run) => [run.serials[0], run])),
  }
}

/** Lets the pieces point into the result, so that the text is in memory only once. */
function joined(pieces: readonly (Piece & { bytes: Buffer })[], isGzip: boolean): Buffer {
  const parts = pieces.map(({ bytes }) => bytes)
  const body = Buffer.concat(isGzip ? [GZIP_HEADER, ...parts, gzipTrailer(pieces)] : parts)
  let at = isGzip ? GZIP_HEADER.length : 0
  for (const piece of pieces) piece.bytes = body.subarray(at, (at += piece.bytes.length))
  return body
}

interface Running extends Pick<Cached, 'isPacked'> {
  readonly format: Format
  readonly known: Cached['runs'] | undefined
}

/** The rows themselves decide where a run starts, so a new or missing row does not move later runs. */
function* runsOf(rows: readonly Row[], { format, isPacked, known }: Running): Steps<Run[]> {
  const runs: Run[] = []
  for (let from = 0, to = 1; from < rows.length; from = to, to += 1) {
    while (to - from < RUN_MAX && !startsRun(rows[to])) to += 1
    const own = rows.slice(from, to)
    const after = rows[from - 1]?.app
    const run = known?.get(own[0]?.serial)
    if (run && run.after === after && hasRows(run, own)) runs.push(run)
    else {
      const text = yield* textOf(own, after, format)
      runs.push({ ...pieceOf(text, isPacked), after, serials: own.map(({ serial }) => serial) })
    }
    yield own.length
  }
  return runs
}

/** True for one row of 128, in no regular pattern, and at the end. */
function startsRun(row: Row | undefined): boolean {
  return row === undefined || Math.imul(row.serial, 0x9e_37_79_b1) >>> 25 === 0
}

function hasRows({ serials }: Run, rows: readonly Row[]): boolean {
  return serials.length === rows.length && rows.every(({ serial }, at) => serial === serials[at])
}

function* textOf(rows: readonly Row[], after: string | undefined, format: Format): Steps<string> {
  let [text, app] = ['', after]
  for (const row of rows) {
    if (app !== undefined) text += (row.app === app ? '' : format.endOfApp) + format.separator
    if (row.app !== app) text += format.startOfApp(row.app)
    text += format.instance(present(row))
    app = row.app
    yield 1
  }
  return text
}
