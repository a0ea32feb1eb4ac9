/**
 * The content of each column in a table of resources, and the dialog that chooses the columns.
 *
 * @module
 */

import { faultsText } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import {
  ID,
  INSTANCES,
  NAME,
  NAMESPACE,
  offeredColumns,
  propertyIn,
  shownColumns,
  STATUS,
  type TableShape,
} from '../../model/inventory/columns.ts'
import type { MachineNotes } from '../../model/inventory/machine-rows.ts'
import { propertyOf, resourcesOf, valuesOf, type TableRow } from '../../model/inventory/rows.ts'
import { shownValue } from '../../model/inventory/shown-values.ts'
import { nameOf } from '../../model/names.ts'
import { MACHINE } from '../../model/tree.ts'
import { closeDialog } from '../../parts/dialog.tsx'
import { Checkbox } from '../../parts/fields.tsx'
import { refine, route, to, toResource } from '../../parts/route.ts'
import { InstancesUp, type InstanceCounts } from '../machines/instance-counts.tsx'
import { StateCell } from '../machines/machine-state.tsx'

export interface ColumnContent {
  readonly title: string
  /** The text by which the column is sorted. */
  readonly valueOf: (row: TableRow) => string
  /** The text that the cell shows, if it differs from `valueOf`. */
  readonly textOf?: (row: TableRow) => string
  readonly cell: (row: TableRow) => ReactNode
}

/** What the page knows of machines besides their resources. */
export interface MachineFacts {
  readonly counts?: InstanceCounts | undefined
  readonly notes?: MachineNotes
}

const NAMESPACE_COLUMN: ColumnContent = {
  title: 'Namespace',
  valueOf: (row) =>
    resourcesOf(row)
      .map(({ ns }) => ns)
      .join(', '),
  cell: (row) =>
    resourcesOf(row).flatMap(({ ns }, at) => [
      at > 0 && ', ',
      <a key={ns} href={to('namespaces', { ns })}>
        <bdi>{ns}</bdi>
      </a>,
    ]),
}

export function contentOf(
  column: string,
  shape: TableShape,
  { counts, notes }: MachineFacts = {},
): ColumnContent {
  if (column === NAME) return nameColumn(shape)
  if (column === NAMESPACE) return NAMESPACE_COLUMN
  if (column === ID) return textColumn('Id', ({ id }) => id)
  if (column === INSTANCES) {
    return {
      title: 'Instances',
      valueOf(row) {
        const found = counts?.of(nameOf(row))
        // The integer part sorts by the instances that are up. Of those, 1 of 3 precedes 1 of 1.
        return found ? (found.up + 1 / (found.instances + 1)).toFixed(9) : ''
      },
      cell: (row) => <InstancesUp counts={counts} hostname={nameOf(row)} />,
    }
  }
  const name = propertyIn(column)
  const textOf = (row: TableRow): string =>
    valuesOf(row, name)
      .map((value) => shownValue(shape.type, name, value))
      .join(', ')
  const plain = textColumn(name, (row) => valuesOf(row, name).join(', '), textOf)
  if (shape.type !== MACHINE || column !== STATUS) return plain
  return { ...plain, cell: (row) => <StateCell {...{ row, notes, counts }} /> }
}

function nameColumn({ nameProperty: property, isByMachine }: TableShape): ColumnContent {
  const valueOf = (row: TableRow): string => (property && propertyOf(row, property)) || nameOf(row)
  return {
    title: property ?? 'Name',
    valueOf,
    cell: (row) => (
      <>
        <a href={isByMachine ? to('machine', { name: nameOf(row) }) : toResource(row)}>
          {valueOf(row)}
        </a>
        {row.incomplete && (
          <small className="reason">Incomplete: {faultsText(row.incomplete)}</small>
        )}
      </>
    ),
  }
}

function textColumn(
  title: string,
  valueOf: ColumnContent['valueOf'],
  textOf = valueOf,
): ColumnContent {
  return {
    title,
    valueOf,
    textOf,
    cell: (row) => (
      <bdi className="clipped" title={valueOf(row)}>
        {textOf(row)}
      </bdi>
    ),
  }
}

export function ColumnChoice({ shape }: { readonly shape: TableShape }): ReactNode {
  const shown = shownColumns(shape, route.use().params.columns)
  const offered = [...new Set([...offeredColumns(shape), ...shown])].filter((one) => one !== NAME)
  const choose = (column: string, isShown: boolean): void => {
    const others = shown.filter((one) => one !== column)
    refine({ columns: (isShown ? [...others, column] : others).join() })
  }
  return (
    <>
      <p>A column that you add comes last. The address of the page keeps your choice.</p>
      <div className="pairs">
        {offered.map((column) => (
          <Checkbox
            key={column}
            value={shown.includes(column)}
            onChange={(isShown) => choose(column, isShown)}
          >
            {contentOf(column, shape).title}
          </Checkbox>
        ))}
      </div>
      <div className="actions">
        <button onClick={() => refine({ columns: NAME })}>None</button>
        <button onClick={() => refine({ columns: '' })}>Default</button>
        <button className="primary" onClick={closeDialog}>
          Done
        </button>
      </div>
    </>
  )
}
