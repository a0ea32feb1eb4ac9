/**
 * The difference between two values.
 *
 * @module
 */

import { useMemo, type ReactNode } from 'react'
import { differenceOf, type DiffLine } from '../../model/difference.ts'
import { editableText } from '../../model/key-text.ts'
import { size } from '../../parts/text.tsx'

interface Compared<Value> {
  readonly before: Value
  readonly after: Value
}

const ELEMENTS = { same: 'div', added: 'ins', removed: 'del', note: 'small' } as const
const NOTHING = new Uint8Array()

/** Compares two values, as text if both are text. */
export function ValueDifference({
  before = NOTHING,
  after = NOTHING,
}: Compared<Uint8Array | undefined>): ReactNode {
  const from = editableText(before)
  const to = editableText(after)
  if (from !== undefined && to !== undefined) return <Difference before={from} after={to} />
  return (
    <p className="soft">
      At least one value is not text. The size goes from {size(before.length)} to{' '}
      {size(after.length)}.
    </p>
  )
}

export function Difference({ before, after }: Compared<string>): ReactNode {
  const lines = useMemo(() => differenceOf(before, after), [before, after])
  if (lines.length === 0) return <p className="soft">The values are equal.</p>
  return (
    <div className="difference" role="group" aria-label="Difference" tabIndex={0}>
      {lines.map((line, at) => (
        <Line key={at} {...line} />
      ))}
    </div>
  )
}

function Line({ kind, text, words = [{ text, isChanged: false }], end }: DiffLine): ReactNode {
  const Element = ELEMENTS[kind]
  const isChange = kind === 'added' || kind === 'removed'
  const blankAt = isChange ? text.trimEnd().length : text.length
  let next = 0
  return (
    <Element data-end={end}>
      {words.map(({ text: part, isChanged }, at) => {
        const shown = part.slice(0, Math.max(0, blankAt - next))
        next += part.length
        return isChanged && shown ? <mark key={at}>{shown}</mark> : shown
      })}
      {blankAt < text.length && (
        <mark title="Whitespace at the end of the line">
          {text.slice(blankAt).replaceAll(/[^\t]/g, '·').replaceAll('\t', '→')}
        </mark>
      )}
    </Element>
  )
}
