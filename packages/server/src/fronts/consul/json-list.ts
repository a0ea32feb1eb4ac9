/**
 * Encodes lists of keys and sessions, which have no pages.
 *
 * @module
 */

import { Slices, type Clock } from '@rollcall/runtime'

/** Longer text leaves the heap at once, so that the collector need not copy it. */
const PART_LENGTH = 64 * 1_024
/** An item counts as one more step of a slice for each this many characters. */
const STEP_LENGTH = 1_024

export interface JsonList<Item> {
  readonly items: Iterable<Item>
  /** Returns undefined to omit the item. */
  readonly encode: (item: Item) => string | undefined
  /** The text around the brackets. */
  readonly before?: string
  readonly after?: string
}

type Body = string | Buffer

/** Calls `answer` with the JSON: at once if one slice is enough for it. `items` must not change. */
export function withJsonList<Item, Answer>(
  clock: Clock,
  list: JsonList<Item>,
  answer: (json: Body) => Answer,
): Answer | Promise<Answer> {
  const slices = new Slices(clock)
  const work = encoded(list, slices)
  const resume = (): Answer | Promise<Answer> => {
    const step = work.next()
    return step.done === true ? answer(step.value) : slices.pause().then(resume)
  }
  return resume()
}

/** Yields at the end of each slice. */
function* encoded<Item>(
  { items, encode, before = '', after = '' }: JsonList<Item>,
  slices: Slices,
): Generator<void, Body> {
  const parts: Buffer[] = []
  let text = `${before}[`
  let comma = ''
  for (const item of items) {
    const json = encode(item)
    if (json !== undefined) {
      text += comma + json
      comma = ','
    }
    if (text.length >= PART_LENGTH) {
      parts.push(Buffer.from(text))
      text = ''
    }
    if (slices.isOver(1 + (json?.length ?? 0) / STEP_LENGTH)) yield
  }
  text += `]${after}`
  return parts.length === 0 ? text : yield* joined([...parts, Buffer.from(text)], slices)
}

function* joined(parts: readonly Buffer[], slices: Slices): Generator<void, Buffer> {
  const whole = Buffer.allocUnsafeSlow(parts.reduce((sum, { length }) => sum + length, 0))
  let at = 0
  for (const part of parts) {
    at += part.copy(whole, at)
    if (slices.isOver(part.length / STEP_LENGTH)) yield
  }
  return whole
}
