/**
 * Lists what a change of many resources will do, and afterwards the rows that it did not reach.
 *
 * @module
 */

import type { Resource } from '@rollcall/protocol'
import { useEffect, useMemo, useState, type ReactNode } from 'react'
import { checkPlan } from '../../live/bulk-write.ts'
import { useRead } from '../../live/use-read.ts'
import type { BulkChange, BulkPlan, PlannedRow, Refusal } from '../../model/inventory/bulk-plan.ts'
import { keyOfRow, propertyOf } from '../../model/inventory/rows.ts'
import { Failure } from '../../parts/page.tsx'
import { count, number, quoted } from '../../parts/text.tsx'

interface Naming {
  readonly nameOf: (row: Resource) => string
}

const FIRST_LINES = 100
const VERBS = { move: 'move', set: 'change', delete: 'delete' } as const

export function BulkPreview(
  props: Naming & { readonly type: string; readonly plan: BulkPlan },
): ReactNode {
  const { type, plan, nameOf } = props
  const outdated = useMemo(() => new AbortController(), [plan])
  useEffect(() => () => outdated.abort(), [outdated])
  const { value, error } = useRead(
    async () => ({ plan, refusals: await checkPlan(type, plan, outdated.signal) }),
    [plan],
  )
  const isChecked = value?.plan === plan
  const refusals = [...plan.refusals, ...(isChecked ? value.refusals : [])]
  const refused = new Set(refusals.map(({ row }) => row))
  const accepted = plan.rows.filter((row) => !refused.has(row))
  const total = accepted.reduce((sum, { duplicates = [] }) => sum + 1 + duplicates.length, 0)
  const verb = VERBS[plan.change.kind]
  return (
    <>
      <p role="status">
        {isChecked ? <b>{`${number(total)} to ${verb}. `}</b> : !error && 'Checking. '}
        {plan.unchanged.length > 0 && `${number(plan.unchanged.length)} without a change. `}
        {refusals.length > 0 && (
          <b className="reason">{number(refusals.length)} will be skipped.</b>
        )}
      </p>
      <Failure error={error} />
      <Lines
        label="Preview"
        lines={[...refusals, ...accepted.map((row) => ({ row }))]}
        change={plan.change}
        nameOf={nameOf}
      />
    </>
  )
}

export function Remaining(
  props: Naming & { readonly refusals: readonly Refusal[]; readonly onClose: () => void },
): ReactNode {
  const { refusals, nameOf, onClose } = props
  return (
    refusals.length > 0 && (
      <div className="notice">
        <span>
          The action did not finish for {count(refusals.length, 'row')}. Check the current values,
          and repeat the action.
        </span>
        <button onClick={onClose}>Dismiss</button>
        <Lines label="Remaining rows" lines={refusals} nameOf={nameOf} />
      </div>
    )
  )
}

interface LinesProps extends Naming {
  readonly label: string
  readonly lines: readonly { readonly row: Resource; readonly reason?: string }[]
  readonly change?: BulkChange
}

function Lines({ label, lines, change, nameOf }: LinesProps): ReactNode {
  const [limit, setLimit] = useState(FIRST_LINES)
  return (
    <ul className="row-lines" aria-label={label} tabIndex={0}>
      {lines.slice(0, limit).map(({ row, reason }) => (
        <li key={keyOfRow(row)}>
          <b>{nameOf(row)}</b> <span className="soft">in {row.ns}</span>{' '}
          {reason ? <span className="reason">{reason}</span> : change && effectOn(row, change)}
        </li>
      ))}
      {lines.length > limit && (
        <li>
          <button type="button" className="inline" onClick={() => setLimit(Infinity)}>
            Show all {number(lines.length)}
          </button>
        </li>
      )}
    </ul>
  )
}

function effectOn(row: PlannedRow, change: BulkChange): string {
  if (change.kind === 'delete') return ''
  const others = (row.duplicates ?? []).map(({ ns }) => `and ${ns} `).join('')
  if (change.kind === 'move') return `${others}→ ${change.to}`
  return [propertyOf(row, change.name) ?? null, change.value]
    .map((value) => (value === null ? 'not set' : quoted(value)))
    .join(' → ')
}
