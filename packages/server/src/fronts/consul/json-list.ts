/**
 * Encodes lists of keys and sessions, which have no pages.
 *
 * @module
 */

import { andThen, stepwise, type Clock, type Later, type Steps } from '@rollcall/runtime'

/** Longer text leaves the heap at once, so that the collector need not copy it. */
const PART_LENGTH = 64 * 1_024
/** The steps of an item, which has one more for each `STEP_LENGTH` characters. */
const ITEM_STEPS = 8
const STEP_LENGTH = 256

export interface JsonList<Item> {
  readonly items: Iterable<Item>
  /** Returns undefined to omit the item. */
  readonly encode: (item: Item) => string | undefined
  /** The text around the brackets. */
  readonly before?: string
  readonly after?: string
}

type Body = string | Buffer

/** Calls `answer` with the JSON: at once if the list is short. `items` must not change. */
export function withJsonList<Item, Answer>(
  clock: Clock,
  list: JsonList<Item>,
  answer: (json: Body) => Answer,
): Later<Answer> {
  return andThen(stepwise(clock, encoded(list)), answer)
}

function* encoded<Item>({ items, encode, before = '', after = '' }: JsonList<Item>): Steps<Body> {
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
    yield ITEM_STEPS + (json?.length ?? 0) / STEP_LENGTH
  }
  text += `]${after}`
  return parts.length === 0 ? text : yield* joined([...parts, Buffer.from(text)])
}

/** One buffer, since the hook that compresses answers skips those in parts. */
function* joined(parts: readonly Buffer[]): Steps<Buffer> {
  const whole = Buffer.allocUnsafeSlow(parts.reduce((sum, { length }) => sum + length, 0))
  let at = 0
  for (const part of parts) {
    at += part.copy(whole, at)
    yield part.length / STEP_LENGTH
  }
  return whole
}
