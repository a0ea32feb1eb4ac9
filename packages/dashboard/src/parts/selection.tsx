/**
 * The rows of a table that the user has ticked, and the bar with the actions for them.
 *
 * @module
 */

import { useRef, useState, type ReactNode } from 'react'
import { number } from './text.tsx'

export interface Selection<Row> {
  /**
   * The selected rows that are still listed, so that no action affects a row that a filter hides.
   */
  readonly rows: readonly Row[]
  /** Names a row for screen readers. */
  readonly nameOf: (row: Row) => string
  readonly has: (row: Row) => boolean
  readonly set: (rows: readonly Row[], isSelected: boolean) => void
  readonly clear: () => void
}

export function useSelection<Row>(
  listed: readonly Row[] | undefined,
  keyOf: (row: Row) => string,
  nameOf: (row: Row) => string = keyOf,
): Selection<Row> {
  const [keys, setKeys] = useState<ReadonlySet<string>>(new Set())
  const has = (row: Row): boolean => keys.has(keyOf(row))
  const set: Selection<Row>['set'] = (rows, isSelected) =>
    setKeys((before) => {
      const next = new Set(before)
      for (const row of rows) {
        if (isSelected) next.add(keyOf(row))
        else next.delete(keyOf(row))
      }
      return next
    })
  const rows = keys.size === 0 ? [] : (listed?.filter(has) ?? [])
  return { rows, nameOf, has, set, clear: () => setKeys(new Set()) }
}

interface TickProps {
  readonly label: string
  readonly isTicked: boolean
  /** `isRange` is true if the user holds Shift. */
  readonly onTick: (tick: { readonly isTicked: boolean; readonly isRange: boolean }) => void
}

export function Tick({ label, isTicked, onTick }: TickProps): ReactNode {
  // Only the click says which keys are held, and it precedes the change.
  const isRange = useRef(false)
  return (
    <label>
      <input
        type="checkbox"
        aria-label={label}
        checked={isTicked}
        onClick={({ shiftKey }) => (isRange.current = shiftKey)}
        onChange={({ target }) => onTick({ isTicked: target.checked, isRange: isRange.current })}
      />
    </label>
  )
}

/** The checkbox for all rows of a table. Unticking it also forgets the ticks that a filter hides. */
export function TickAll<Row>(props: {
  readonly selection: Selection<Row>
  readonly rows: readonly Row[]
}): ReactNode {
  const { selection, rows } = props
  const onTick: TickProps['onTick'] = ({ isTicked }) => {
    if (!isTicked) {
      // Keep only the listed ticks, since some of them may be in another tab than `rows`.
      selection.clear()
      selection.set(selection.rows, true)
    }
    selection.set(rows, isTicked)
  }
  return <Tick label="Select all" isTicked={rows.every(selection.has)} onTick={onTick} />
}

/**
 * The bar with the actions for the selected rows. Put it before the table, so that keyboard users
 * can reach it however long the table is.
 */
export function SelectionBar<Row>(props: {
  readonly selection: Selection<Row>
  readonly children: ReactNode
}): ReactNode {
  const { rows, clear } = props.selection
  return (
    rows.length > 0 && (
      <div className="selection-bar" role="group" aria-label="Selection">
        <b>{number(rows.length)} selected</b>
        {props.children}
        <button className="inline" onClick={clear}>
          Clear
        </button>
      </div>
    )
  )
}
