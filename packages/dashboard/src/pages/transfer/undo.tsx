/**
 * The dialog that previews and applies the undo of a change.
 *
 * @module
 */

import { applyUndo, planUndo, readChange, type UndoPlan } from '@rollcall/inventory'
import { hasCode, type ResourceEdit } from '@rollcall/protocol'
import { useEffect, useState, type ReactNode } from 'react'
import { api } from '../../live/connection.ts'
import { useRead } from '../../live/use-read.ts'
import { undoText } from '../../model/inventory/undo-text.ts'
import { Form } from '../../parts/action.tsx'
import { Failure, Progress } from '../../parts/page.tsx'
import { count, number } from '../../parts/text.tsx'
import { EditLines } from '../resources/edit-lines.tsx'

const RACE =
  'Another client has changed a resource meanwhile. Check the new preview, and undo again.'

export async function readEdits(id: string): Promise<readonly ResourceEdit[]> {
  return (await readChange(api(), id)).edits
}

export function UndoForm({ id }: { readonly id: string }): ReactNode {
  const [closed] = useState(() => new AbortController())
  useEffect(() => () => closed.abort(), [])
  const [failures, setFailures] = useState(0)
  const [done, setDone] = useState(0)
  const { signal } = closed
  const { value: plan, error } = useRead(() => planUndo(api(), id, { signal }), [failures])
  const run = async (): Promise<string> => {
    if (!plan) throw new Error('Wait for the preview.')
    if (plan.edits.length === 0) return 'There was nothing to undo.'
    try {
      await applyUndo(api(), plan, { signal, onProgress: (state) => setDone(state.done) })
    } catch (cause) {
      setFailures(failures + 1)
      throw hasCode(cause, 'revision_conflict') ? new Error(RACE, { cause }) : cause
    }
    const kept =
      plan.conflicts.length > 0 ? `, and left ${count(plan.conflicts.length, 'conflict')}` : ''
    return `The undo has made ${count(plan.edits.length, 'edit')}${kept}.`
  }
  return (
    <Form
      label="Undo"
      effect="This reverses the whole change, also for resources that this page does not show. Later edits stay."
      isDestructive={plan?.edits.some(({ action }) => action === 'delete')}
      warning={plan?.notes.join(' ')}
      run={run}
      isStoppable
      progress={<Progress>{number(done)} written. Closing this dialog stops the undo.</Progress>}
    >
      <Failure error={error} />
      {plan ? <UndoPreview plan={plan} /> : !error && <p role="status">Checking.</p>}
    </Form>
  )
}

function UndoPreview({ plan: { edits, conflicts } }: { readonly plan: UndoPlan }): ReactNode {
  return (
    <>
      <p role="status">
        <b>{undoText(edits)}</b>{' '}
        {conflicts.length > 0 && <b className="reason">{count(conflicts.length, 'conflict')}.</b>}
      </p>
      <EditLines label="Preview" tense="planned" edits={edits}>
        {conflicts.map(({ name, ns, reason }, at) => (
          <li key={at}>
            <b>
              <bdi>{name}</bdi>
            </b>{' '}
            {ns && <span className="soft">in {ns} </span>}
            <span className="reason">{reason}</span>
          </li>
        ))}
      </EditLines>
    </>
  )
}
