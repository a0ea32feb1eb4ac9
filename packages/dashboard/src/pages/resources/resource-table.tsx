/**
 * The resources of one type, with a column for each property. The tab holds all rows, and sorts and
 * filters them itself.
 *
 * @module
 */

import type { Resource, SearchMode } from '@rollcall/protocol'
import { useMemo, useState, type ReactNode } from 'react'
import type { BulkResult } from '../../live/bulk-write.ts'
import { undescribed } from '../../live/catalog.ts'
import { api } from '../../live/connection.ts'
import { useVersion } from '../../live/roll.ts'
import { useList, useRead } from '../../live/use-read.ts'
import type { Refusal } from '../../model/inventory/bulk-plan.ts'
import {
  INSTANCES,
  NAME,
  shownColumns,
  sortingIn,
  widthOf,
  type TableShape,
} from '../../model/inventory/columns.ts'
import { inNaturalOrder } from '../../model/inventory/natural-order.ts'
import { filterRows, parseFilter } from '../../model/inventory/row-filter.ts'
import {
  keyOfRow,
  propertyNamesOf,
  withWrites,
  type WrittenRow,
} from '../../model/inventory/rows.ts'
import { openDialog } from '../../parts/dialog.tsx'
import { route, to } from '../../parts/route.ts'
import { useSelection } from '../../parts/selection.tsx'
import { sortHeading } from '../../parts/sort-heading.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { count, number } from '../../parts/text.tsx'
import { CountGaps, useInstanceCounts, type InstanceCounts } from '../machines/instance-counts.tsx'
import { BulkActions } from './bulk-actions.tsx'
import { Remaining } from './bulk-preview.tsx'
import { ColumnChoice, contentOf } from './resource-columns.tsx'
import { Sideways } from './sideways.tsx'

export interface RowQuery {
  readonly type: string
  readonly ns: string
  readonly q: string
  readonly mode: SearchMode
}

/** A longer list is read only on request, since the page reads it again after each change. */
const FIRST_ROWS = 50_000
const SAMPLE_ROWS = 500

/** Yields the rows that the node selects. In the mode `contains`, the caller applies the filter. */
export function everyRow({ type, ns, q, mode }: RowQuery): AsyncIterable<Resource> {
  return q && mode !== 'contains'
    ? api().everyHit({ type, ns, value: q, mode })
    : api().resources.every({ type, ns })
}

export function ResourceTable(props: RowQuery & { readonly isLeaf: boolean }): ReactNode {
  const { type, ns, q, mode, isLeaf } = props
  const typed = mode === 'contains' ? q : ''
  const versions = [q === typed ? '' : `${mode} ${q}`, useVersion('namespaces')]
  const list = useList(() => everyRow(props), versions, FIRST_ROWS)
  const { value: described = undescribed(type) } = useRead(() => api().types.get(type), [])
  const [written, setWritten] = useState<readonly WrittenRow[]>([])
  const [remaining, setRemaining] = useState<readonly Refusal[]>([])
  const all = useMemo(() => withWrites(list.value ?? [], written, ns), [list.value, written])
  const shape = useMemo(() => {
    const names = propertyNamesOf(all)
    const usual = ['hostname', 'name'].find((name) => names.includes(name))
    return { type, isLeaf, names, nameProperty: described.primaryKey ?? usual }
  }, [all, isLeaf, described.primaryKey])
  const { columns: chosen, sort } = route.use().params
  const used = [...shownColumns(shape, chosen), sortingIn(sort).column]
  const counts = useInstanceCounts(used.includes(INSTANCES))
  const sorted = useSorted(all, shape, counts.value)
  const rows = useMemo(() => filterRows(sorted, parseFilter(typed, shape.names)), [sorted, typed])
  const columns = useColumns(all, shape, counts.value)
  const nameOf = contentOf(NAME, shape).valueOf
  const selection = useSelection(rows, keyOfRow, nameOf)
  const onDone = (result: BulkResult): void => {
    setWritten((earlier) => [...earlier, ...result.written])
    setRemaining(result.remaining)
  }
  return (
    <>
      <Remaining refusals={remaining} nameOf={nameOf} onClose={() => setRemaining([])} />
      {list.more && (
        <p className="notice">
          <span>Filter, order and selection cover only the first {count(all.length, 'row')}.</span>
          <button onClick={list.more}>Read more</button>
        </p>
      )}
      {list.value && <Summary {...props} shape={shape} shown={rows.length} total={all.length} />}
      <CountGaps {...counts} />
      <BulkActions {...{ ns, described, selection, onDone }} names={shape.names} />
      <Sideways columns={rows.length > 0 ? columns : []}>
        <Table
          label="Resources"
          rows={{ value: list.value && rows, error: list.error }}
          columns={columns}
          keyOf={keyOfRow}
          selection={selection}
          empty="No resource matches."
        />
      </Sideways>
    </>
  )
}

function Summary(
  props: RowQuery & { readonly shape: TableShape; readonly shown: number; readonly total: number },
): ReactNode {
  const { ns, q, mode, shape, shown, total } = props
  const choose = (): void =>
    openDialog('Columns', <ColumnChoice shape={shape} />, { savesNothing: true })
  return (
    <div className="actions table-summary">
      <span className="soft">
        <b>
          {shown < total && `${number(shown)} of `}
          {count(total, 'row')}.
        </b>{' '}
        {q && <a href={to('namespaces', { ns, q, mode })}>Search all types</a>}
        {!q && mode === 'contains' && 'Filter by words, or by conditions such as rack=r7.'}
      </span>
      <button onClick={choose}>Columns</button>
    </div>
  )
}

/** Sorts by the column in the URL, and then by name. */
function useSorted(
  all: readonly Resource[],
  shape: TableShape,
  counts: InstanceCounts | undefined,
): readonly Resource[] {
  const { column, direction } = sortingIn(route.use().params.sort)
  const byName = useMemo(() => inNaturalOrder(all, contentOf(NAME, shape).valueOf), [all, shape])
  return useMemo(() => {
    if (column === NAME) return direction === 'ascending' ? byName : byName.toReversed()
    return inNaturalOrder(byName, contentOf(column, shape, counts).valueOf, direction)
  }, [byName, column, direction, column === INSTANCES && counts])
}

/** The widths come from a sample of all rows, so that they stay while the user filters and scrolls. */
function useColumns(
  all: readonly Resource[],
  shape: TableShape,
  counts: InstanceCounts | undefined,
): readonly Column<Resource>[] {
  const { columns, sort } = route.use().params
  return useMemo(() => {
    const sorting = sortingIn(sort)
    const step = Math.ceil(all.length / SAMPLE_ROWS)
    const sample = all.filter((_, at) => at % step === 0)
    return shownColumns(shape, columns).map((column) => {
      const { title, valueOf, cell } = contentOf(column, shape, counts)
      const texts = column === INSTANCES ? [] : sample.map(valueOf)
      return {
        title: column,
        ...sortHeading(title, sorting, { column, direction: 'ascending' }),
        width: `calc(${widthOf([title, ...texts])}ch + 2.25rem)`,
        cell,
      }
    })
  }, [all, shape, counts, columns, sort])
}
