/**
 * The dialog that writes a key. It shows the difference first, and writes only if the key still has
 * the value that was shown.
 *
 * @module
 */

import { useState, type ReactNode } from 'react'
import { hasCode, type KvEntry } from '@rollcall/client/browser'
import {
  doubtText,
  faultText,
  KEY_FORMATS,
  keyDoubt,
  keyFormatOf,
  nacosNameWarning,
  nacosTypeOf,
  syntaxRuleOf,
  type KeyFormat,
  type SyntaxFault,
} from '@rollcall/protocol'
import type { SyntaxVerdict } from '../../model/syntax.ts'
import { readKey } from './read-key.ts'
import { api } from '../../live/connection.ts'
import { status } from '../../live/roll.ts'
import { useRead } from '../../live/use-read.ts'
import { Attempts } from '../../model/attempts.ts'
import { editableText } from '../../model/key-text.ts'
import { outcome } from '../../parts/action.tsx'
import { closeDialog } from '../../parts/dialog.tsx'
import { focus } from '../../parts/dom.ts'
import { Failure, Progress } from '../../parts/page.tsx'
import { quoted } from '../../parts/text.tsx'
import { heldSentence, useHolder } from '../coordination/sessions.tsx'
import { checkSyntax } from './code/check-syntax.ts'
import type { Place } from './code/code-view.ts'
import { UndoWarning } from './history-offer.tsx'
import { CONCURRENT, Conflict, WithTheirChange } from './key-conflict.tsx'
import { ValueDifference } from './key-difference.tsx'
import { rebased, write, type KeyDraft } from './key-draft.ts'

interface ReviewProps {
  readonly draft: KeyDraft
  /**
   * Absent for a rollback. A rollback writes without a lease, because no kept version has a lease.
   */
  readonly edit?:
    | { readonly onBack: (place?: Place) => void; readonly onSaved: () => void }
    | undefined
}

/** What is wrong with the syntax of a value. */
interface Verdict {
  readonly message?: string
  readonly place?: Place
  readonly isRefused?: boolean
}

/** Describes the syntax error and the look-alikes of a value. */
export function verdictText(format: KeyFormat, { fault, lookAlike }: SyntaxVerdict): string {
  const sentences = [
    fault && faultSentence(format, fault),
    lookAlike && `In line ${lookAlike.line}, ${lookAlike.reason}.`,
    lookAlike && !fault && 'Programs may read other settings than you intend.',
  ]
  return sentences.filter(Boolean).join(' ')
}

function faultSentence(format: KeyFormat, fault: SyntaxFault): string {
  return fault.isSpringOnly
    ? `Valid ${KEY_FORMATS[format]}, but Spring Boot would refuse line ${fault.line}: ${fault.reason}.`
    : `This is ${faultText(format, fault)}.`
}

export function Review({ draft: first, edit }: ReviewProps): ReactNode {
  const [{ draft, step }, setState] = useState({ draft: first, step: 0 })
  const onChange = (next: KeyDraft): void => setState({ draft: next, step: step + 1 })
  const { concurrent } = draft
  // Each draft gets a new form, so that the syntax verdict for an earlier value is discarded.
  if (!concurrent || concurrent.kind === 'merged')
    return <SaveForm key={step} {...{ draft, edit, onChange }} />
  const onBack =
    edit &&
    (() => {
      closeDialog()
      edit.onBack()
    })
  return <Conflict {...{ draft, concurrent, onBack }} onDecide={onChange} />
}

interface SaveFormProps extends ReviewProps {
  /** Called with the rebased draft if another client has changed the key. */
  readonly onChange: (draft: KeyDraft) => void
}

function SaveForm({ draft, edit, onChange }: SaveFormProps): ReactNode {
  const { key, value, read, newFlags } = draft
  const [isRunning, setRunning] = useState(false)
  const [error, setError] = useState<Error>()
  const [refusal, setRefusal] = useState<Verdict>()
  const [attempts] = useState(() => new Attempts())
  const { value: foreseen } = useRead(() => verdictOf(draft), [draft])
  const { message, place, isRefused } = refusal ?? foreseen ?? {}
  const label = edit ? 'Save' : 'Roll back'
  const save = async (button: HTMLElement): Promise<void> => {
    try {
      if (!(await attempts.run((attempt) => write(draft, edit && read?.entry?.lease, attempt)))) {
        if (!button.isConnected) throw new Error('Another client has changed this key.')
        const latest = await readKey(key, { consistency: 'linearizable' })
        return onChange(rebased(draft, latest, edit ? 'edit' : 'rollback'))
      }
      outcome.set(`Saved ${quoted(key)}.`)
      if (!button.isConnected) return
      closeDialog()
      edit?.onSaved()
    } catch (thrown) {
      if (!button.isConnected) outcome.set(`${label} failed: ${(thrown as Error).message}`)
      const refused = refusalIn(thrown)
      setRefusal(refused)
      setError(refused ? undefined : (thrown as Error))
    }
  }
  const back = (): void => {
    closeDialog()
    edit?.onBack(place)
  }
  return (
    <div className="key-form">
      <Effect entry={read?.entry} name={key} type={newFlags && nacosTypeOf(key, newFlags)} />
      {draft.concurrent && <Failure error={{ message: CONCURRENT.merged }} />}
      <Failure error={message ? { message } : undefined} />
      {foreseen ? (
        <WithTheirChange draft={draft} title="Your change, on top of theirs">
          <ValueDifference before={read?.entry?.value} after={value} />
        </WithTheirChange>
      ) : (
        <Progress>Checking the syntax</Progress>
      )}
      {read?.entry && !isRefused && (
        <UndoWarning entry={read.entry} hasHistory={read.history.keeps > 0} />
      )}
      <Failure error={error} />
      <div className="actions">
        <button onClick={back} ref={refusal && focus}>
          {edit ? (place ? `Back to line ${place.line}` : 'Back') : 'Cancel'}
        </button>
        {foreseen && !isRefused && (
          <button
            className="primary"
            aria-disabled={isRunning}
            onClick={({ currentTarget, detail: clicks }) => {
              // Ignore the second click of a double click, which was meant for the previous step.
              if (isRunning || clicks > 1) return
              setRunning(true)
              void save(currentTarget).finally(() => setRunning(false))
            }}
          >
            {attempts.isUnconfirmed ? 'Try again' : label}
          </button>
        )}
      </div>
    </div>
  )
}

interface EffectProps {
  readonly name: string
  readonly entry: KvEntry | undefined
  readonly type: string | undefined
}

function Effect({ name, entry, type }: EffectProps): ReactNode {
  const holder = useHolder(entry)
  const env = status.useOnly((node) => node?.env)
  const doubt = keyDoubt(name)
  const message = holder
    ? `${heldSentence(holder)} It keeps the lock, but its client may rely on the value.`
    : nacosNameWarning(name, { env })
  return (
    <>
      <p tabIndex={-1} ref={focus}>
        {entry
          ? `This replaces the value of ${quoted(name)}, unless another client changes it first.`
          : `This creates ${quoted(name)}, if it does not exist.`}
        {type && ` It gets the type ${type}.`}
      </p>
      <Failure error={doubt && { message: doubtText('The key', name, doubt) }} />
      <Failure error={message ? { message } : undefined} />
    </>
  )
}

/**
 * Checks the syntax of a draft. Never rejects: if this check fails, the node still runs its own.
 */
async function verdictOf({ key, value, read, newFlags }: KeyDraft): Promise<Verdict> {
  const known = keyFormatOf(key, newFlags ?? read?.flags)
  const [before = '', after] = [read?.entry && editableText(read.entry.value), editableText(value)]
  if (after === undefined) return {}
  try {
    const { format, fault, lookAlike } = await checkSyntax({ format: known, before, after })
    if (!format) return {}
    const text = verdictText(format, { fault, lookAlike })
    if (!fault) return lookAlike ? { message: text, place: lookAlike } : {}
    // The node enforces syntax rules only for a known format, never for a guessed format.
    const rule = known && syntaxRuleOf(await api().kv.syntax.list(), key)
    const isRefused = rule !== undefined && (rule.isStrict || !fault.isSpringOnly)
    const refusal = fault.isSpringOnly
      ? 'A strict syntax rule refuses such values'
      : 'The node refuses broken values'
    const advice = isRefused
      ? `${refusal}${rule.prefix && ` below ${quoted(rule.prefix)}`}.`
      : 'You can save it all the same.'
    return { message: `${text} ${advice}`, place: fault, isRefused }
  } catch (error) {
    return { message: (error as Error).message }
  }
}

function refusalIn(error: unknown): Verdict | undefined {
  if (!hasCode(error, 'invalid_argument') || typeof error.details?.['line'] !== 'number')
    return undefined
  const place = { line: error.details['line'], column: Number(error.details['column']) }
  return { message: error.message, place, isRefused: true }
}
