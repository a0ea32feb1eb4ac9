/**
 * The difference between two values. Its libraries are large, so `key-editor.tsx` loads it on demand.
 *
 * @module
 */

import { useMemo, type ReactNode } from 'react'
import { differenceOf } from '../../model/difference.ts'
import { syntaxWarning } from '../../model/syntax.ts'

export interface DifferenceProps {
  readonly before: string
  readonly after: string
  /** The key that `after` is about to be saved to. Its syntax is then checked. */
  readonly savedTo?: string
}

const ELEMENTS = { same: 'div', added: 'ins', removed: 'del', note: 'small' } as const

export function Difference({ before, after, savedTo: key }: DifferenceProps): ReactNode {
  const lines = useMemo(() => differenceOf(before, after), [before, after])
  const warning = useMemo(() => key && syntaxWarning({ key, before, after }), [key, before, after])
  return (
    <>
      {warning && (
        <p className="notice" role="alert">
          {warning}. You can save it all the same.
        </p>
      )}
      {lines.length === 0 ? (
        <p className="soft">The values are equal.</p>
      ) : (
        <div className="difference" role="group" aria-label="Difference" tabIndex={0}>
          {lines.map(({ kind, text }, at) => {
            const Element = ELEMENTS[kind]
            return <Element key={at}>{text}</Element>
          })}
        </div>
      )}
    </>
  )
}
