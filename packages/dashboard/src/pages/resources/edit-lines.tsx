/**
 * Lists the edits of a change or of an undo, with their values.
 *
 * @module
 */

import { editText, type ResourceEdit } from '@rollcall/protocol'
import { useState, type ReactNode } from 'react'
import { number, quoted } from '../../parts/text.tsx'

const FIRST_LINES = 100

export function EditLines({
  label,
  edits,
  tense,
  children,
}: {
  readonly label: string
  readonly edits: readonly ResourceEdit[]
  readonly tense: 'done' | 'planned'
  /** Lines to show first. */
  readonly children?: ReactNode
}): ReactNode {
  const [limit, setLimit] = useState(FIRST_LINES)
  return (
    <ul className="row-lines" aria-label={label} tabIndex={0}>
      {children}
      {edits.slice(0, limit).map((edit, at) => (
        <li key={at}>
          <b>
            <bdi>{editText(edit, tense)}</bdi>
          </b>{' '}
          <span className="soft">{placeText(edit)}</span> {valuesText(edit)}
        </li>
      ))}
      {edits.length > limit && (
        <li>
          <button type="button" className="inline" onClick={() => setLimit(Infinity)}>
            Show all {number(edits.length)}
          </button>
        </li>
      )}
    </ul>
  )
}

function placeText({ ns, from }: ResourceEdit): string {
  const [source, target] = [from, ns].map((path) =>
    path === null ? 'a hidden namespace' : path || 'the root',
  )
  return from === undefined ? `in ${target}` : `from ${source} to ${target}`
}

function valuesText({ before, after }: ResourceEdit): string {
  const textsOf = (name: string): string[] =>
    [before, after].flatMap((values) => {
      const value = Object.hasOwn(values, name) ? values[name] : undefined
      if (value === undefined) return []
      return value === null ? 'not set' : quoted(value)
    })
  return Object.keys({ ...before, ...after })
    .map((name) => `${name} ${textsOf(name).join(' → ')}`)
    .join(', ')
}
