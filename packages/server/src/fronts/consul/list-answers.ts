/**
 * Caches the answers with lists. A short list is one buffer. A long one has a piece for each of its
 * parts, so the next edition encodes and compresses only its new parts.
 *
 * @module
 */

import { andThen, stepwise, type Clock, type Later, type Steps } from '@rollcall/runtime'
import { LRUCache } from 'lru-cache'
import type { PlainAnswer } from '../../http/frequent-calls.ts'
import { GZIP_HEADERS, gzipNow } from '../shared/gzip.ts'
import { inflated, longBodyOf, pieceOf, type Piece } from '../shared/pieces.ts'
import { indexedAnswer } from './answers.ts'
import { nearZoneOf, SHORT_SIZE_MAX, textOf, type Edition } from './edition.ts'
import type { ListForm } from './list-forms.ts'
import { continuesKey, PART_STEPS, shownIn, type Part } from './row-parts.ts'

const CACHE_MAX_BYTES = 48 * 1_024 * 1_024
/** A longer list is kept only compressed, and decompressed for each client that needs that. */
const PLAIN_SIZE_MAX = 4 * 1_024 * 1_024
/** Measured. */
const ANSWER_BYTES = 1_024
const PIECE_BYTES = 512
const LEVEL = 3

interface Encoded {
  /** All that it depends on, except the part. */
  readonly context: string
  readonly heads: readonly string[]
  /** For each group of rows, if the part has any. Each row starts with a comma. */
  readonly pieces: readonly (Piece | undefined)[]
}

interface Made {
  readonly edition: Edition
  readonly answer: Later<PlainAnswer>
  readonly bytes: number
}

/** Of one list. */
interface Cached {
  plain?: Made
  gzip?: Made
  plainParts?: WeakMap<Part, Encoded>
  gzipParts?: WeakMap<Part, Encoded>
}

export class ListAnswers {
  readonly #cache = new LRUCache<ListForm, Cached>({ maxSize: CACHE_MAX_BYTES })
  readonly #clock: Clock

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get(edition: Edition, index: number, takesGzip: boolean): Later<PlainAnswer> {
    const cached = this.#cache.get(edition.form) ?? {}
    const known = takesGzip ? cached.gzip : cached.plain
    const answer =
      known?.edition === edition ? known.answer : this.#make(edition, cached, takesGzip)
    if (index === edition.state.index) return answer
    return andThen(answer, (shared) => {
      return { ...shared, headers: { ...shared.headers, 'x-consul-index': index }, isShared: false }
    })
  }

  #make(edition: Edition, cached: Cached, takesGzip: boolean): Later<PlainAnswer> {
    const isShort = edition.size <= SHORT_SIZE_MAX
    const work = isShort ? short(edition, takesGzip) : this.#long(edition, cached, takesGzip)
    const slot = takesGzip ? 'gzip' : 'plain'
    const answer = andThen(stepwise(this.#clock, work), ({ answer, bytes }) => {
      // The edition may outlive its list.
      const all = edition.parts.reduce((sum, part) => sum + part.bytes.length, bytes)
      cached[slot] = { edition, answer, bytes: all }
      this.#keep(edition.form, cached)
      return answer
    })
    if (answer instanceof Promise) {
      cached[slot] = { edition, answer, bytes: cached[slot]?.bytes ?? 0 }
      this.#keep(edition.form, cached)
    }
    return answer
  }

  #keep(form: ListForm, cached: Cached): void {
    const bytes = ANSWER_BYTES + (cached.plain?.bytes ?? 0) + (cached.gzip?.bytes ?? 0)
    // The cache keeps the old size of a value that is set again.
    this.#cache.delete(form)
    this.#cache.set(form, cached, { size: Math.min(bytes, CACHE_MAX_BYTES / 2) })
  }

  *#long(edition: Edition, cached: Cached, takesGzip: boolean): Steps<Sized> {
    const isGzip = takesGzip || edition.size > PLAIN_SIZE_MAX
    const known = (cached[isGzip ? 'gzipParts' : 'plainParts'] ??= new WeakMap())
    const pieces = yield* piecesOf(edition, known, isGzip)
    const { status, headers } = indexedAnswer(edition.state.index, '')
    const parts = longBodyOf(pieces, { clock: this.#clock, isGzip, inflates: !takesGzip })
    return {
      answer: { status, headers: { ...headers, ...(takesGzip && GZIP_HEADERS) }, parts },
      bytes: pieces.reduce((sum, { bytes }) => sum + PIECE_BYTES + bytes.length, 0),
    }
  }
}

interface Sized {
  readonly answer: PlainAnswer
  readonly bytes: number
}

function* short(edition: Edition, takesGzip: boolean): Steps<Sized> {
  const json = Buffer.from(yield* textOf(edition))
  const compressed = takesGzip ? gzipNow(json) : undefined
  // The buffer of zlib has at least 16 KiB.
  const body = compressed ? Buffer.from(compressed) : json
  const { status, headers } = indexedAnswer(edition.state.index, body)
  return {
    answer: {
      status,
      headers: { ...headers, ...(compressed && GZIP_HEADERS) },
      body,
      isShared: true,
    },
    // The fast path keeps a copy with its head.
    bytes: 2 * body.length,
  }
}

function* piecesOf(
  edition: Edition,
  known: WeakMap<Part, Encoded>,
  isGzip: boolean,
): Steps<Piece[]> {
  const { form, parts } = edition
  const zone = nearZoneOf(edition)
  const heads: string[] = []
  const groups: Piece[][] = []
  for (const [at, part] of parts.entries()) {
    const before = parts[at - 1]
    const context = `${continuesKey(part, before)} ${zone}`
    let encoded = known.get(part)
    if (encoded?.context !== context) {
      const arranged = form.arranged(shownIn(part, before), zone)
      const pieces = arranged.groups.map((items) =>
        items.length > 0 ? pieceOf(`,${items.join(',')}`, isGzip, LEVEL) : undefined,
      )
      known.set(part, (encoded = { context, heads: arranged.heads, pieces }))
      yield PART_STEPS
    }
    heads.push(...encoded.heads)
    for (const [group, piece] of encoded.pieces.entries()) {
      if (piece) (groups[group] ??= []).push(piece)
    }
    yield 1
  }
  const [start, end] = form.frame(heads)
  const [first, ...others] = groups.flat()
  const text = first ? (isGzip ? inflated(first) : first.bytes).toString('utf8', 1) : ''
  return [pieceOf(start + text, isGzip, LEVEL), ...others, pieceOf(end, isGzip)]
}
