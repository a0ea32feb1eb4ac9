/**
 * The resources of one type, with a column for each property. The tab holds all rows, and sorts and
 * filters them itself.
 *
 * @module
 */

import { useMemo, useState, type ReactNode } from 'react'
import type { BulkResult } from '../../live/bulk-write.ts'
import { undescribed } from '../../live/catalog.ts'
import { api } from '../../live/connection.ts'
import { useRead } from '../../live/use-read.ts'
import type { Refusal } from '../../model/inventory/bulk-plan.ts'
import {
  INSTANCES,
  NAME,
  shownColumns,
  sortingIn,
  STATUS,
  widthOf,
  type TableShape,
} from '../../model/inventory/columns.ts'
import { rankOfMachine } from '../../model/inventory/machine-rows.ts'
import { inNaturalOrder } from '../../model/inventory/natural-order.ts'
import { filterRows, matchingResources, parseFilter } from '../../model/inventory/row-filter.ts'
import {
  keyOfRow,
  propertyNamesOf,
  resourcesOf,
  type TableRow,
} from '../../model/inventory/rows.ts'
import { byRank } from '../../model/order.ts'
import type { Sorting } from '../../model/sorting.ts'
import { MACHINE } from '../../model/tree.ts'
import { openDialog } from '../../parts/dialog.tsx'
import { route, to } from '../../parts/route.ts'
import { useSelection } from '../../parts/selection.tsx'
import { sortHeading } from '../../parts/sort-heading.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { count, number } from '../../parts/text.tsx'
import { CountGaps, useInstanceCounts } from '../machines/instance-counts.tsx'
import { BulkActions } from './bulk-actions.tsx'
import { Remaining } from './bulk-preview.tsx'
import { FilterMeaning } from './filter-meaning.tsx'
import { ColumnChoice, contentOf, type MachineFacts } from './resource-columns.tsx'
import { useRows, type RowQuery, type Rows } from './resource-rows.ts'
import { Sideways } from './sideways.tsx'

interface TableQuery extends RowQuery {
  readonly isLeaf: boolean
}

const SAMPLE_ROWS = 500
/** The order of the page Machines until the user chooses a column. */
const BY_TROUBLE: Sorting = { column: '', direction: 'ascending' }
/** Leaves room for the notes below a status. */
const NOTES_SAMPLE = 'failing: a long name'

export function ResourceTable(props: TableQuery): ReactNode {
  return <RowTable {...props} rows={useRows(props)} />
}

export function RowTable(props: TableQuery & { readonly rows: Rows }): ReactNode {
  const { type, ns, q, mode, isLeaf, isByMachine } = props
  const { list, all, notes, addWrites } = props.rows
  const isCut = list.more !== undefined
  const typed = mode === 'contains' ? q : ''
  const { value: described = undescribed(type) } = useRead(() => api().types.get(type), [])
  const [remaining, setRemaining] = useState<readonly Refusal[]>([])
  const shape = useMemo(() => {
    const names = propertyNamesOf(all.flatMap(resourcesOf))
    const usual = ['hostname', 'name'].find((name) => names.includes(name))
    return { type, isLeaf, isByMachine, names, nameProperty: described.primaryKey ?? usual }
  }, [all, isLeaf, described.primaryKey])
  const { columns: chosen, sort } = route.use().params
  const used = [...shownColumns(shape, chosen), sortingIn(sort).column]
  const counts = useInstanceCounts(
    used.includes(INSTANCES) || (type === MACHINE && used.includes(STATUS)),
  )
  const facts = { counts: counts.value, notes }
  const sorted = useSorted(all, shape, facts)
  const filter = useMemo(() => parseFilter(typed, all, notes.textsOf), [all, typed, notes])
  const rows = useMemo(() => filterRows(sorted, filter, notes.textsOf), [sorted, filter, notes])
  const columns = useColumns(all, shape, facts)
  const nameOf = contentOf(NAME, shape).valueOf
  const keyOf = isByMachine ? nameOf : keyOfRow
  const selection = useSelection(rows, keyOf, nameOf)
  const onDone = (result: BulkResult): void => {
    addWrites(result.written)
    setRemaining(result.remaining)
  }
  return (
    <>
      <Remaining refusals={remaining} nameOf={nameOf} onClose={() => setRemaining([])} />
      {list.more && (
        <p className="notice">
          <span>
            Conditions, order and selection cover only the first {number(list.value?.length ?? 0)}{' '}
            resources. Among the others, the filter finds up to 500 that contain its whole text.
          </span>
          <button onClick={list.more}>Read more</button>
          {isByMachine && <a href={to('namespaces', { type, q })}>Select and edit</a>}
        </p>
      )}
      {list.value && <Summary {...props} shape={shape} shown={rows.length} total={all.length} />}
      {list.value && <FilterMeaning filter={filter} isCut={isCut} />}
      <CountGaps {...counts} />
      <BulkActions
        {...{ ns, described, selection, onDone, isCut }}
        names={shape.names}
        targetsOf={(ticked) => matchingResources(ticked, filter, notes.textsOf)}
      />
      <Sideways columns={rows.length > 0 ? columns : []}>
        <Table
          label={isByMachine ? 'Machines' : 'Resources'}
          rows={{ value: list.value && rows, error: list.error }}
          columns={columns}
          keyOf={keyOf}
          selection={selection}
          empty={isByMachine ? 'No machine matches.' : 'No resource matches.'}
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
        {!q && mode === 'contains' && (
          <span className="wide">
            Filter by words, or by conditions such as rack=r7,r8.
            {shape.type === MACHINE && ' You can also paste hostnames.'}
          </span>
        )}
      </span>
      <button onClick={choose}>Columns</button>
    </div>
  )
}

function useSorting({ isByMachine }: TableShape): Sorting {
  const { sort } = route.use().params
  return isByMachine && !sort ? BY_TROUBLE : sortingIn(sort)
}

/** Sorts by the column in the URL, and then by name. */
function useSorted(
  all: readonly TableRow[],
  shape: TableShape,
  facts: Required<MachineFacts>,
): readonly TableRow[] {
  const sorting = useSorting(shape)
  const { column, direction } = sorting
  const byName = useMemo(() => inNaturalOrder(all, contentOf(NAME, shape).valueOf), [all, shape])
  return useMemo(() => {
    if (sorting === BY_TROUBLE) return byRank(byName, (row) => rankOfMachine(row, facts.notes))
    if (column === NAME) return direction === 'ascending' ? byName : byName.toReversed()
    return inNaturalOrder(byName, contentOf(column, shape, facts).valueOf, direction)
  }, [
    byName,
    column,
    direction,
    column === INSTANCES && facts.counts,
    sorting === BY_TROUBLE && facts.notes,
  ])
}

/** The widths come from a sample of all rows, so that they stay while the user filters and scrolls. */
function useColumns(
  all: readonly TableRow[],
  shape: TableShape,
  facts: MachineFacts,
): readonly Column<TableRow>[] {
  const { columns, sort } = route.use().params
  const sorting = useSorting(shape)
  return useMemo(() => {
    const step = Math.ceil(all.length / SAMPLE_ROWS)
    const sample = all.filter((_, at) => at % step === 0)
    return shownColumns(shape, columns).map((column) => {
      const { title, valueOf, textOf = valueOf, cell } = contentOf(column, shape, facts)
      const texts = column === INSTANCES ? [] : sample.map(textOf)
      if (column === STATUS && shape.type === MACHINE) texts.push(NOTES_SAMPLE)
      return {
        title: column,
        ...sortHeading(title, sorting, { column, direction: 'ascending' }),
        width: `calc(${widthOf([title, ...texts])}ch + 2.25rem)`,
        cell,
      }
    })
  }, [all, shape, facts.counts, facts.notes, columns, sort])
}
