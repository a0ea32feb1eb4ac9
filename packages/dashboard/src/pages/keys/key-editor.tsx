/**
 * The dialog that writes a key. It shows the difference first, and writes only over the value shown.
 *
 * @module
 */

import { useState, type ReactNode } from 'react'
import { hasCode, type KvEntry } from '@rollcall/client/browser'
import { readKey, type KeyRead } from '../../live/catalog.ts'
import { api } from '../../live/connection.ts'
import { useRead } from '../../live/use-read.ts'
import { editableText, withLineEndsOf } from '../../model/key-text.ts'
import { outcome } from '../../parts/action.tsx'
import { closeDialog, openDialog } from '../../parts/dialog.tsx'
import { focus } from '../../parts/dom.ts'
import { Failure } from '../../parts/page.tsx'
import { quoted } from '../../parts/text.tsx'
import { heldSentence, useHolder } from '../coordination/sessions.tsx'
import { UndoWarning } from './history-offer.tsx'
import { ValueDifference } from './key-difference.tsx'

export interface KeyDraft {
  readonly key: string
  readonly value: Uint8Array
  /** What the write replaces; undefined if the key does not exist. */
  readonly base: KvEntry | undefined
  readonly hasHistory: boolean
}

const NOTHING = new Uint8Array()
const REFUSED = 'so nothing was saved. The difference now starts from its present value.'

/** Without `read`, the dialog also asks for the name, which starts as `key`. */
export function editKey(key: string, read?: KeyRead): void {
  const [base, hasHistory] = [read?.entry, Boolean(read?.history.keeps)]
  outcome.set('')
  openDialog(
    base ? 'Edit' : 'Add key',
    <Editor first={{ key, base, hasHistory, value: base?.value ?? NOTHING }} />,
  )
}

function Editor({ first }: { readonly first: KeyDraft }): ReactNode {
  const [draft, setDraft] = useState(first)
  const [isReviewed, setReviewed] = useState(false)
  if (isReviewed)
    return <Review draft={draft} label="Save" keepsLease onBack={() => setReviewed(false)} />
  const review = (form: HTMLFormElement): void => {
    const key = form.querySelector('input')?.value ?? first.key
    const edited = form.querySelector('textarea')?.value ?? ''
    const text = withLineEndsOf(editableText(first.value) ?? '', edited)
    setDraft({ ...draft, key, value: new TextEncoder().encode(text) })
    setReviewed(true)
  }
  return (
    <form
      className="key-form"
      onSubmit={(event) => {
        event.preventDefault()
        review(event.currentTarget)
      }}
    >
      <p>The next step shows the difference, before anything is saved.</p>
      {!first.base && (
        <label>
          Key
          <input spellCheck={false} autoCapitalize="none" required defaultValue={draft.key} />
        </label>
      )}
      <label>
        Value
        <textarea rows={14} spellCheck={false} defaultValue={editableText(draft.value)} />
      </label>
      <div className="actions">
        <button type="button" onClick={closeDialog}>
          Cancel
        </button>
        <button className="primary">Review</button>
      </div>
    </form>
  )
}

interface ReviewProps {
  readonly draft: KeyDraft
  readonly label: string
  readonly keepsLease?: true
  readonly onBack?: () => void
}

export function Review({ draft, label, keepsLease, onBack }: ReviewProps): ReactNode {
  const { key, value } = draft
  const [{ base, hasHistory }, setBase] = useState<Omit<KeyDraft, 'key' | 'value'>>(draft)
  const [isRunning, setRunning] = useState(false)
  const [error, setError] = useState<Error>()
  const holder = useHolder(base)
  const { value: warning } = useRead(async () => {
    const [before, after] = [editableText(base?.value ?? NOTHING) ?? '', editableText(value) ?? '']
    return (await import('../../model/syntax.ts')).syntaxWarning({ key, before, after }) ?? ''
  }, [base])
  const save = async (button: HTMLElement): Promise<void> => {
    const lease = keepsLease && base?.lease
    try {
      const how = { ifRevision: base?.modRevision ?? 0, ...(lease && { lease }) }
      const { modRevision } = await api().kv.put(key, value, how)
      outcome.set(`Saved ${quoted(key)} at revision ${modRevision}.`)
      if (button.isConnected) closeDialog()
    } catch (thrown) {
      if (!button.isConnected) outcome.set(`${label} failed: ${(thrown as Error).message}`)
      if (!hasCode(thrown, 'revision_conflict')) throw thrown
      const { entry, history } = await readKey(key, { consistency: 'linearizable' })
      setBase({ base: entry, hasHistory: history.keeps > 0 })
      const reason = base ? 'Another client has changed this key' : 'This key exists already'
      throw new Error(`${reason}, ${REFUSED}`, { cause: thrown })
    }
  }
  return (
    <div className="key-form">
      <p tabIndex={-1} ref={focus}>
        {base
          ? `This replaces the value of ${quoted(key)}, unless another client changes it first.`
          : `This creates ${quoted(key)}, if it does not exist.`}
      </p>
      <Failure
        error={
          holder && {
            message: `${heldSentence(holder)} It keeps the lock, but its client may rely on the value.`,
          }
        }
      />
      <Failure
        error={warning ? { message: `${warning}. You can save it all the same.` } : undefined}
      />
      {warning !== undefined && <ValueDifference before={base?.value} after={value} />}
      {base && <UndoWarning entry={base} hasHistory={hasHistory} />}
      <Failure error={error} />
      <div className="actions">
        <button onClick={closeDialog}>Cancel</button>
        {onBack && <button onClick={onBack}>Back</button>}
        <button
          className="primary"
          aria-disabled={isRunning}
          onClick={({ currentTarget, detail: clicks }) => {
            // The second click of a double click was meant for the step before.
            if (isRunning || clicks > 1) return
            setRunning(true)
            void save(currentTarget)
              .catch(setError)
              .finally(() => setRunning(false))
          }}
        >
          {label}
        </button>
      </div>
    </div>
  )
}
