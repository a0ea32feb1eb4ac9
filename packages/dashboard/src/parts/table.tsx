/**
 * A virtualised table of any length. Only the rows near the viewport are rendered.
 *
 * @module
 */

import { useWindowVirtualizer } from '@tanstack/react-virtual'
import { memo, useLayoutEffect, useRef, useState, type ReactNode } from 'react'
import { SCAN_MAX, type ListRead } from '../live/use-read.ts'
import { Failure } from './page.tsx'
import { Tick, TickAll, type Selection } from './selection.tsx'
import { useSteadyRows } from './steady-rows.ts'
import { number } from './text.tsx'

export interface Column<Row> {
  readonly title: string
  /** Shown instead of the title, such as a button that sorts. */
  readonly heading?: ReactNode
  /** Set if the rows are sorted by this column. */
  readonly sorted?: 'ascending' | 'descending' | undefined
  readonly cell: (row: Row) => ReactNode
  /** A second line in small type. */
  readonly note?: (row: Row) => ReactNode
  readonly width?: string
  /** `end`: aligned to the right. `wide`: omitted on narrow screens. */
  readonly look?: 'end' | 'wide' | 'end wide'
}

export interface TableProps<Row> {
  readonly label: string
  readonly rows: ListRead<Row>
  readonly columns: readonly Column<Row>[]
  /**
   * Returns the identity of a row. Without it, rows are identified by index, and the order is
   * fixed.
   */
  readonly keyOf?: (row: Row) => string | number
  /** Shown if there are no rows. */
  readonly empty?: ReactNode
  /** True if the position of a row has a meaning, so that the pointer must not freeze the order. */
  readonly isOrderFixed?: boolean
  /** Gives each row a checkbox. */
  readonly selection?: Selection<Row> | undefined
}

const ROW_PX = 44

export function Table<Row>(props: TableProps<Row>): ReactNode {
  const { value, error, more, beyondScan } = props.rows
  if (!value) return <Failure error={error} />
  const cut = beyondScan && (
    <p className="empty">
      The list is long. Beyond its first {number(SCAN_MAX)} entries, the filter finds only{' '}
      {beyondScan}.
    </p>
  )
  if (value.length === 0)
    return (
      <>
        <p className="empty">{props.empty}</p>
        {cut}
      </>
    )
  return (
    <>
      <table aria-label={props.label} aria-rowcount={value.length + 1}>
        <thead>
          <tr aria-rowindex={1}>
            {props.selection && (
              <td className="tick">
                <TickAll selection={props.selection} rows={value} />
              </td>
            )}
            {props.columns.map(({ title, heading = title, sorted, width, look }) => (
              <th key={title} className={look} style={{ width }} aria-sort={sorted}>
                {heading}
              </th>
            ))}
          </tr>
        </thead>
        <Body {...props} latest={value} />
      </table>
      {more && <button onClick={more}>Show more</button>}
      {cut}
    </>
  )
}

function Body<Row>({
  latest,
  columns,
  keyOf,
  selection,
  isOrderFixed = !keyOf,
}: TableProps<Row> & { readonly latest: readonly Row[] }): ReactNode {
  const { all, freeze, release } = useSteadyRows(latest, keyOf)
  const body = useRef<HTMLTableSectionElement>(null)
  const [top, setTop] = useState(0)
  // Track the table's offset, because the content above the table may change its height.
  useLayoutEffect(() => {
    const observer = new ResizeObserver(() =>
      setTop(Math.round((body.current?.getBoundingClientRect().top ?? 0) + scrollY)),
    )
    observer.observe(document.body)
    return () => observer.disconnect()
  }, [])
  const list = useWindowVirtualizer({
    count: all.length,
    estimateSize: () => ROW_PX,
    overscan: 8,
    scrollMargin: top,
  })
  const items = list.getVirtualItems()
  const lastTicked = useRef<string | number>(undefined)
  const rowsOfTick = (index: number, isRange: boolean): readonly Row[] => {
    const keyAt = (at: number): string | number => keyOf?.(all[at] as Row) ?? at
    const last = isRange ? all.findIndex((_, at) => keyAt(at) === lastTicked.current) : -1
    const start = last === -1 ? index : last
    lastTicked.current = keyAt(index)
    return all.slice(Math.min(start, index), Math.max(start, index) + 1)
  }
  return (
    <tbody ref={body} onPointerMove={isOrderFixed ? undefined : freeze} onPointerLeave={release}>
      <tr aria-hidden style={{ height: (items[0]?.start ?? top) - top }} />
      {items.map(({ index }) => {
        const row = all[index] as Row
        return (
          <tr
            key={keyOf?.(row) ?? index}
            ref={list.measureElement}
            data-index={index}
            aria-rowindex={index + 2}
          >
            {selection && (
              <td className="tick">
                <Tick
                  label={`Select ${selection.nameOf(row)}`}
                  isTicked={selection.has(row)}
                  onTick={({ isTicked, isRange }) =>
                    selection.set(rowsOfTick(index, isRange && selection.rows.length > 0), isTicked)
                  }
                />
              </td>
            )}
            <KeptCells row={row} columns={columns} />
          </tr>
        )
      })}
      <tr aria-hidden style={{ height: list.getTotalSize() + top - (items.at(-1)?.end ?? top) }} />
    </tbody>
  )
}

function Cells<Row>({
  row,
  columns,
}: Pick<TableProps<Row>, 'columns'> & { readonly row: Row }): ReactNode {
  return columns.map(({ title, cell, note, look }) => (
    <td key={title} className={look}>
      {cell(row)}
      {note && <small>{note(row)}</small>}
    </td>
  ))
}

const KeptCells = memo(Cells) as typeof Cells
