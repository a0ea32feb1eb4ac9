/**
 * Caches the answers with lists. An answer consists of runs of about a hundred instances, and after a
 * change only the runs with other instances are encoded and compressed again. Other requests are
 * answered between the runs.
 *
 * @module
 */

import type { IncomingHttpHeaders } from 'node:http'
import { limitExceeded } from '@rollcall/protocol'
import { Slices, type Clock } from '@rollcall/runtime'
import { LRUCache } from 'lru-cache'
import type { PlainAnswer } from '../../http/frequent-calls.ts'
import { acceptsGzip, VARY } from '../shared/gzip.ts'
import { crcOf, GZIP_HEADER, gzipTrailer, pieceOf, type Piece } from '../shared/pieces.ts'
import { formatFor, type Format, type Frame } from './formats.ts'
import { present, type Row } from './rows.ts'

export interface List {
  /** Contains all that the answer depends on, except the state and the headers of the request. */
  readonly id: string
  /** Changes whenever the answer may change. */
  readonly state: number
  /** Returns the rows, with those of one application next to each other. */
  rows(): readonly Row[]
  /** Called right after `rows`, since the directory may change while they are encoded. */
  hash?(rows: readonly Row[]): string
  /** `crc` changes with the content. */
  frame(format: Format, content: { readonly hash: string; readonly crc: number }): Frame
}

interface Run extends Piece {
  bytes: Buffer
  /** The application of the row before the run. */
  readonly after: string | undefined
  readonly serials: readonly number[]
}

interface Cached {
  readonly state: number
  readonly answer: PlainAnswer & { readonly body: Buffer }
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
const CACHE_MAX_BYTES = 256 * 1_024 * 1_024
/** Clients choose the names of vips, so empty answers must fill the cache soon. */
const ENTRY_BYTES = 16_384
const RUN_MAX = 512

export class ListAnswers {
  readonly #cache = new LRUCache<string, Cached>({
    maxSize: CACHE_MAX_BYTES,
    sizeCalculation: ({ answer }, id) => ENTRY_BYTES + 2 * id.length + answer.body.length,
  })
  readonly #making = new Map<string, Making>()
  readonly #clock: Clock

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Rejects with `limit_exceeded`. */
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
    const answer = encode(list, { format, isGzip, before, slices: new Slices(this.#clock) })
      .then((made) => {
        this.#cache.set(id, made)
        return made.answer
      })
      .finally(() => this.#making.delete(id))
    this.#making.set(id, { answer, state: list.state, latest: list })
    return answer
  }
}

interface Encoding {
  readonly format: Format
  readonly isGzip: boolean
  readonly before: Cached | undefined
  readonly slices: Slices
}

async function encode(list: List, encoding: Encoding): Promise<Cached> {
  const { format, isGzip } = encoding
  const rows = list.rows()
  if (rows.length > ROWS_MAX)
    throw limitExceeded('instances in a list of Eureka', ROWS_MAX, rows.length)
  const hash = list.hash?.(rows) ?? ''
  const runs = await runsOf(rows, encoding)
  const [start, end] = list.frame(format, { hash, crc: crcOf(runs) })
  const head = pieceOf(start, isGzip)
  const pieces = [head, ...runs, pieceOf((runs.length > 0 ? format.endOfApp : '') + end, isGzip)]
  const parts = pieces.map(({ bytes }) => bytes)
  const body = Buffer.concat(isGzip ? [GZIP_HEADER, ...parts, gzipTrailer(pieces)] : parts)
  // The runs point into the new body, so that the text is in memory only once.
  let at = (isGzip ? GZIP_HEADER.length : 0) + head.bytes.length
  for (const run of runs) run.bytes = body.subarray(at, (at += run.bytes.length))
  const headers = {
    'content-type': format.type,
    vary: `accept, ${VARY}`,
    ...(isGzip && { 'content-encoding': 'gzip' }),
  }
  return {
    state: list.state,
    answer: { status: 200, headers, body, isShared: true },
    runs: new Map(runs.map((run) => [run.serials[0], run])),
  }
}

/** The rows themselves decide where a run starts, so a new or missing row does not move later runs. */
async function runsOf(rows: readonly Row[], encoding: Encoding): Promise<Run[]> {
  const { format, isGzip, before, slices } = encoding
  const runs: Run[] = []
  for (let from = 0, to = 1; from < rows.length; from = to, to += 1) {
    while (to - from < RUN_MAX && !startsRun(rows[to])) to += 1
    const own = rows.slice(from, to)
    const after = rows[from - 1]?.app
    const known = before?.runs.get(own[0]?.serial)
    if (known && known.after === after && hasRows(known, own)) runs.push(known)
    else {
      const serials = own.map(({ serial }) => serial)
      runs.push({ ...pieceOf(textOf(own, after, format), isGzip), after, serials })
      if (slices.isOver(own.length)) await slices.pause()
    }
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

function textOf(rows: readonly Row[], after: string | undefined, format: Format): string {
  let [text, app] = ['', after]
  for (const row of rows) {
    if (app !== undefined) text += (row.app === app ? '' : format.endOfApp) + format.separator
    if (row.app !== app) text += format.startOfApp(row.app)
    text += format.instance(present(row))
    app = row.app
  }
  return text
}
