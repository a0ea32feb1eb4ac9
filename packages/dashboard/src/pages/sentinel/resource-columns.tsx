/**
 * The columns of the table of Sentinel resources. On a narrow screen, the buttons and most figures
 * move below the name.
 *
 * @module
 */

import type { SentinelFigures, SentinelRuleKind, SentinelSortField } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { FIGURE_TITLES, figureText, type ActivityRow, type RowOrder } from '../../model/activity.ts'
import { to } from '../../parts/route.ts'
import { sortHeading } from '../../parts/sort-heading.tsx'
import type { Column } from '../../parts/table.tsx'
import { rulesOn, type TabProps } from './cards.tsx'
import { AddRule } from './editor.tsx'

interface ColumnOptions extends RowOrder, Pick<TabProps, 'app' | 'stored'> {
  readonly mayWrite: boolean
  readonly onToggle: (id: string) => void
}

type CellProps = ColumnOptions & { readonly row: ActivityRow }

const FIGURES = Object.keys(FIGURE_TITLES) as (keyof SentinelFigures)[]
const WIDE_FIGURES = FIGURES.slice(2)
const INDENTED_LEVELS_MAX = 6
const BUTTONS: readonly (readonly [SentinelRuleKind, string])[] = [
  ['flow', 'Limit'],
  ['degrade', 'Breaker'],
  ['param', 'Parameter'],
  ['authority', 'Authority'],
]

export function resourceColumns(options: ColumnOptions): Column<ActivityRow>[] {
  const buttons: Column<ActivityRow> = {
    title: 'Rules',
    look: 'end wide',
    width: 'min(17rem, 19vw)',
    cell: (row) => <RuleButtons {...options} row={row} />,
  }
  return [
    {
      ...sortable('Resource', 'resource', options),
      cell: (row) => <Name {...options} row={row} />,
    },
    ...FIGURES.map((figure) => figureColumn(figure, options)),
    ...(options.mayWrite ? [buttons] : []),
  ]
}

function sortable(
  title: string,
  field: SentinelSortField,
  current: RowOrder,
): Omit<Column<ActivityRow>, 'cell'> {
  const direction = field === 'resource' ? 'ascending' : 'descending'
  return { title, ...sortHeading(title, current, { column: field, direction }) }
}

function figureColumn(figure: keyof SentinelFigures, order: RowOrder): Column<ActivityRow> {
  return {
    ...sortable(FIGURE_TITLES[figure], figure, order),
    width: '5.2rem',
    look: WIDE_FIGURES.includes(figure) ? 'end wide' : 'end',
    cell: (row) => <span className={row[figure] ? 'nonzero' : ''}>{figureText(row[figure])}</span>,
  }
}

function Name(props: CellProps): ReactNode {
  const { app, stored, row, onToggle } = props
  const { resource, id = '', depth, isOpen } = row
  const indent = depth === undefined ? 0 : 1.5 + Math.min(depth, INDENTED_LEVELS_MAX)
  return (
    <div className="call-row" style={{ marginLeft: `${indent}rem` }}>
      {isOpen !== undefined && (
        <button
          aria-label={`${isOpen ? 'Collapse' : 'Expand'} ${resource}`}
          aria-expanded={isOpen}
          onClick={() => onToggle(id)}
        />
      )}
      {depth === 0 ? (
        <bdi>{resource}</bdi>
      ) : (
        <a href={to('application', { name: app, resource })}>{resource}</a>
      )}
      <small>{depth === 0 ? 'entrance' : rulesOn(resource, stored)}</small>
      <div className="folded">
        <small>
          {WIDE_FIGURES.map((figure) => (
            <span key={figure}>
              {FIGURE_TITLES[figure]}: {figureText(row[figure])}
            </span>
          ))}
        </small>
        <RuleButtons {...props} />
      </div>
    </div>
  )
}

/** An entrance has no buttons, since a rule for its name would have no effect on it. */
function RuleButtons({ app, row: { resource, depth } }: CellProps): ReactNode {
  return (
    depth !== 0 && (
      <div className="rule-buttons">
        {BUTTONS.map(([kind, label]) => (
          <AddRule key={kind} {...{ app, resource, kind, label }} />
        ))}
      </div>
    )
  )
}
