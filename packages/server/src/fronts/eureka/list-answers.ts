/**
 * Encodes the answers that contain lists. An answer consists of runs of about a hundred instances.
 * After a change, only the runs whose instances have changed are encoded and compressed again.
 *
 * @module
 */

import { checkLimit } from '@rollcall/protocol'
import type { Later, Steps } from '@rollcall/runtime'
import type { PlainAnswer, PlainRequest } from '../../http/frequent-calls.ts'
import type { AnswerCache, CacheRecipe } from '../shared/answers/answer-cache.ts'
import { crcOf, Piece } from '../shared/answers/pieces.ts'
import { SharedBody, type Slot } from '../shared/answers/shared-body.ts'
import { FORMAT_VARY, formatFor, type Format, type Frame } from './formats.ts'
import type { ListKey } from './list-key.ts'
import { presentEurekaRow, type Row } from './rows.ts'

export interface List {
  /** Identifies the rows that the caller may see. */
  readonly view: string
  readonly key: ListKey
  /** Default: the format that the request accepts. */
  readonly format?: Format
  /** The request headers on which `format` depends. */
  readonly vary?: string
  /** Changes whenever the answer may change. */
  readonly state: number
  /** Captures the current state at once, and then selects its rows, grouped by application. */
  rows(): Steps<readonly Row[]>
  /**
   * Captures the current state at once, and then computes the hash of the list. It is called
   * together with `rows`, since the directory may change between two steps.
   */
  hash?(): Steps<string>
  frame(format: Format, content: Content): Frame
}

interface Content {
  readonly rows: readonly Row[]
  readonly hash: string
  /** A checksum that changes with the rows. */
  readonly crc: number
}

/** The most rows in one list, which is about 200 MB as plain text. */
const ROWS_MAX = 200_000
/** A list with more rows than this is compressed at once, which cuts its memory to a twentieth. */
const PLAIN_ROWS_MAX = 16_000
const RUN_MAX = 512

class Run extends Piece {
  /** The application of the row before the run. */
  readonly after: string | undefined
  readonly serials: readonly number[]

  constructor(text: string, rows: readonly Row[], after: string | undefined) {
    super(text)
    this.after = after
    this.serials = rows.map(({ serial }) => serial)
  }
}

/** Returns the answer for a list, from the cache if possible. Fails with `limit_exceeded`. */
export function listAnswer(
  answers: AnswerCache,
  list: List,
  request: Pick<PlainRequest, 'headers'>,
): Later<PlainAnswer> {
  const format = list.format ?? formatFor(request.headers)
  const wanted: CacheRecipe<SharedBody> = {
    id: list.key.for(list.view, format),
    version: () => list.state,
    make: (slot, before) => bodyOf({ list, format, slot }, before),
  }
  return answers.answer(wanted, request)
}

function* bodyOf(
  { list, format, slot }: { readonly list: List; readonly format: Format; readonly slot: Slot },
  before: SharedBody | undefined,
): Steps<SharedBody> {
  const hashing = list.hash?.()
  const rows = yield* list.rows()
  checkLimit('instances in a list of Eureka', ROWS_MAX, rows.length)
  const hash = hashing ? yield* hashing : ''
  const runs = yield* runsOf(rows, format, before?.pieces ?? [])
  const [start, end] = list.frame(format, { rows, hash, crc: crcOf(runs) })
  const tail = (runs.length > 0 ? format.endOfApp : '') + end
  const headers = { 'content-type': format.type, vary: list.vary ?? FORMAT_VARY }
  const pieces = [new Piece(start), ...runs, new Piece(tail)]
  return new SharedBody(slot, { status: 200, headers, gzipMinBytes: 0 }, pieces)
}

/**
 * Splits rows into runs, and reuses the unchanged runs of `before`. The rows themselves decide
 * where a run starts, so adding or removing a row does not move later runs.
 */
function* runsOf(rows: readonly Row[], format: Format, before: readonly Piece[]): Steps<Run[]> {
  const known = new Map(
    before.filter((one) => one instanceof Run).map((run) => [run.serials[0], run]),
  )
  const runs: Run[] = []
  for (let from = 0, to = 1; from < rows.length; from = to, to += 1) {
    while (to - from < RUN_MAX && !startsRun(rows[to])) to += 1
    const own = rows.slice(from, to)
    const after = rows[from - 1]?.app
    let run = known.get(own[0]?.serial)
    if (!run || run.after !== after || !hasRows(run, own)) {
      run = new Run(yield* encodeRows(own, after, format), own, after)
    }
    if (rows.length > PLAIN_ROWS_MAX) run.packed()
    else run.checksum()
    runs.push(run)
    yield own.length
  }
  return runs
}

/**
 * Whether a row starts a new run. True for a pseudo-random 1 in 128 rows, and after the last row.
 */
function startsRun(row: Row | undefined): boolean {
  return row === undefined || Math.imul(row.serial, 0x9e_37_79_b1) >>> 25 === 0
}

function hasRows({ serials }: Run, rows: readonly Row[]): boolean {
  return serials.length === rows.length && rows.every(({ serial }, at) => serial === serials[at])
}

function* encodeRows(
  rows: readonly Row[],
  after: string | undefined,
  format: Format,
): Steps<string> {
  let text = ''
  let app = after
  for (const row of rows) {
    if (app !== undefined) text += (row.app === app ? '' : format.endOfApp) + format.separator
    if (row.app !== app) text += format.startOfApp(row.app)
    text += format.instance(presentEurekaRow(row, format))
    app = row.app
    yield 1
  }
  return text
}
