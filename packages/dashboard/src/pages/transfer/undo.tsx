/**
 * The dialog that previews and applies the undo of a change.
 *
 * @module
 */

import { applyUndo, planUndo, purgeNote, readChange, type UndoPlan } from '@rollcall/inventory'
import { hasCode, KIND_WORDS, type ResourceEdit } from '@rollcall/protocol'
import { useEffect, useState, type ReactNode } from 'react'
import { api } from '../../live/connection.ts'
import { useRead } from '../../live/use-read.ts'
import { undoneText, undoText } from '../../model/inventory/undo-text.ts'
import { Form, outcome } from '../../parts/action.tsx'
import { openDialog } from '../../parts/dialog.tsx'
import { Failure, Progress } from '../../parts/page.tsx'
import { count, number, quoted } from '../../parts/text.tsx'
import { EditLines } from '../resources/edit-lines.tsx'

const RACE =
  'Another client has changed a resource meanwhile. Check the new preview, and undo again.'

export async function readEdits(id: string): Promise<readonly ResourceEdit[]> {
  return (await readChange(api(), id)).edits
}

/** Opens the dialog that undoes a change. */
export function askToUndo(id: string): void {
  outcome.set('')
  openDialog('Undo', <UndoForm id={id} />, { savesNothing: true })
}

function UndoForm({ id }: { readonly id: string }): ReactNode {
  const [closed] = useState(() => new AbortController())
  useEffect(() => () => closed.abort(), [])
  const [failures, setFailures] = useState(0)
  const [done, setDone] = useState(0)
  const { signal } = closed
  const { value: plan, error } = useRead(() => planUndo(api(), id, { signal }), [failures])
  const run = async (): Promise<string> => {
    if (!plan) throw new Error('Wait for the preview.')
    if (plan.namespaces.length + plan.edits.length === 0) return 'There was nothing to undo.'
    try {
      const applied = await applyUndo(api(), plan, {
        signal,
        onProgress: (state) => setDone(state.done),
      })
      return [undoneText(applied), purgeNote(plan.change, applied.undo) ?? []].flat().join(' ')
    } catch (cause) {
      setFailures(failures + 1)
      throw hasCode(cause, 'revision_conflict') ? new Error(RACE, { cause }) : cause
    }
  }
  return (
    <Form
      label="Undo"
      effect="This reverses the whole change, also for resources that this page does not show. Later edits stay."
      isDestructive={plan?.edits.some(({ action }) => action === 'delete')}
      warning={plan && [plan.notes, purgeNote(plan.change) ?? []].flat().join(' ')}
      run={run}
      isStoppable
      progress={<Progress>{number(done)} written. Closing this dialog stops the undo.</Progress>}
    >
      <Failure error={error} />
      {plan ? <UndoPreview plan={plan} /> : !error && <p role="status">Checking.</p>}
    </Form>
  )
}

function UndoPreview({ plan }: { readonly plan: UndoPlan }): ReactNode {
  const { namespaces, edits, conflicts } = plan
  return (
    <>
      <p role="status">
        <b>{undoText(edits, namespaces.length)}</b>{' '}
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
        {namespaces.map(({ path, kind, match, comment }) => (
          <li key={path}>
            <b>
              restore {KIND_WORDS[kind]} <bdi>{path}</bdi>
            </b>{' '}
            {[match && `pattern ${quoted(match)}`, comment && `comment ${quoted(comment)}`]
              .filter(Boolean)
              .join(', ')}
          </li>
        ))}
      </EditLines>
    </>
  )
}
