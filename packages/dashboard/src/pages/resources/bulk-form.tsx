/**
 * The dialog that previews and applies one change of the selected resources.
 *
 * @module
 */

import type { Resource } from '@rollcall/protocol'
import { useEffect, useMemo, useState, type ReactNode } from 'react'
import { writePlan, type BulkResult } from '../../live/bulk-write.ts'
import { useMay, writing } from '../../live/identity.ts'
import { planChange, planMachineMove, type BulkChange } from '../../model/inventory/bulk-plan.ts'
import { addedFaultsText, type TypeDescription } from '../../model/resource-fields.ts'
import { Form, type Report } from '../../parts/action.tsx'
import { Progress } from '../../parts/page.tsx'
import type { Selection } from '../../parts/selection.tsx'
import { count, number, some } from '../../parts/text.tsx'
import { BulkPreview } from './bulk-preview.tsx'
import { withUndo } from './with-undo.ts'

export interface BulkTask {
  readonly described: TypeDescription
  /** A dialog keeps the rows, and so the revisions, with which it was opened. */
  readonly selection: Selection<Resource>
  /** True if the page has not read all resources. */
  readonly isCut: boolean
  /** True if a selected row stands for the resources of a machine in several leaves. */
  readonly hasCopies?: boolean
  readonly onDone: (result: BulkResult) => void
}

interface BulkFormProps extends BulkTask {
  readonly label: string
  readonly effect: string
  /** While the fields are incomplete, a sentence that says what is missing. */
  readonly change: BulkChange | string
  readonly children?: ReactNode
}

export function BulkForm(props: BulkFormProps): ReactNode {
  const { described, selection, isCut, onDone, label, effect, change, children } = props
  const may = useMay()
  const [done, setDone] = useState(0)
  const [closed] = useState(() => new AbortController())
  useEffect(() => () => closed.abort(), [])
  const plan = useMemo(() => {
    if (typeof change === 'string') return change
    const objectionTo = (row: Resource): string | undefined =>
      may(writing('namespaces', row.ns))
        ? newFaultOf(row, change, described)
        : `You may not write ${row.ns}.`
    return change.kind === 'move' && props.hasCopies
      ? planMachineMove(selection.rows, change.to, objectionTo)
      : planChange(selection.rows, change, objectionTo)
  }, [JSON.stringify(change)])
  const run = async (): Promise<Report> => {
    if (typeof plan === 'string') throw new Error(plan)
    const options = { signal: closed.signal, onProgress: setDone }
    const result = await writePlan(described.type, plan, options)
    const remaining = result.remaining.map(({ row }) => row)
    const finished = [...plan.unchanged, ...result.written.flatMap(({ after }) => after ?? [])]
    selection.clear()
    selection.set(remaining.length > 0 ? remaining : finished, true)
    onDone(result)
    const summary = summaryOf(plan.change, count(result.written.length, 'resource'))
    const names = [...new Set(remaining.map(selection.nameOf))]
    const text = names.length === 0 ? summary : `${summary} Remaining: ${some(names)}.`
    const offer = { label: 'Undo', run: withUndo(({ askToUndo }) => askToUndo(result.changeId)) }
    return result.written.length > 0 ? { text, offer } : text
  }
  const progress = (
    <Progress max={selection.rows.length} value={done}>
      {number(done)} written. Closing this dialog stops the action.
    </Progress>
  )
  return (
    <Form {...{ label, effect, run, progress }} isStoppable>
      {isCut && (
        <p className="caution">
          The page has not read all resources. This action skips the unread ones, even if they match
          the filter or belong to a selected machine. To include them, cancel and choose{' '}
          <b>Read more</b>.
        </p>
      )}
      {children}
      {typeof plan !== 'string' && (
        <BulkPreview type={described.type} plan={plan} nameOf={selection.nameOf} />
      )}
    </Form>
  )
}

/** As in the form of one resource, a change must not make an alarm or a collect incomplete. */
function newFaultOf(
  { properties }: Resource,
  change: BulkChange,
  described: TypeDescription,
): string | undefined {
  if (change.kind !== 'set') return undefined
  const after = { ...properties, [change.name]: change.value ?? '' }
  const faults = addedFaultsText(described, after, properties)
  return faults && `It would be incomplete: ${faults}.`
}

function summaryOf(change: BulkChange, resources: string): string {
  if (change.kind === 'move') return `Moved ${resources} to ${change.to}.`
  if (change.kind === 'delete') return `Deleted ${resources}.`
  return change.value === null
    ? `Removed ${change.name} from ${resources}.`
    : `Set ${change.name} on ${resources}.`
}
