/**
 * Buttons and dialogs for operator actions. An action describes its effect, asks for confirmation
 * once, and reports its result.
 *
 * @module
 */

import { hasCode } from '@rollcall/client/browser'
import type { Need } from '@rollcall/protocol'
import { useRef, useState, type ReactNode } from 'react'
import { useMay } from '../live/identity.ts'
import { Store } from '../live/store.ts'
import { Attempts, type Attempt } from '../model/attempts.ts'
import { inPageTerms } from '../model/page-terms.ts'
import { closeDialog, openDialog, type DialogOptions } from './dialog.tsx'
import { useDraft } from './drafts.ts'
import { optionsOf, submitting, VERBATIM, type Options } from './fields.tsx'
import { Failure } from './page.tsx'
import { route } from './route.ts'

export interface Field {
  readonly label: string
  readonly value?: string | number
  /** An example, shown while the field is empty. */
  readonly example?: string
  readonly isRequired?: boolean
  /** Default: one line of text. A list gives the choices. */
  readonly kind?: 'number' | 'fraction' | Options
  /** A component that renders the field instead of the plain label and input. */
  readonly View?: (field: Field) => ReactNode
}

/**
 * Runs an action with the values of its fields. Pass `attempt` to any write that must not happen
 * twice.
 */
type Run<Result> = (values: readonly string[], attempt: Attempt) => Promise<Result>

/** A button in the message of an action, such as Undo. */
interface Offer {
  readonly label: string
  readonly run: () => void
}

/** The message that reports the result of an action. */
export type Report = string | { readonly text: string; readonly offer: Offer }

/** `done` is the success message. Without `done`, `run` resolves with the message. */
type Work =
  | { readonly run: Run<Report>; readonly done?: undefined }
  | { readonly run: Run<unknown>; readonly done: string }

export type Plan = Work & {
  readonly label: string
  readonly effect: string
  /** A warning about harm that the action would cause in the current state. */
  readonly warning?: string | undefined
  readonly fields?: readonly Field[]
  /** The page to open afterwards. */
  readonly next?: string
  readonly progress?: ReactNode
  /** True if leaving the page would stop the action halfway. The page then asks first. */
  readonly isStoppable?: boolean
  /** Makes the button red, although its label is not a verb such as Delete. */
  readonly isDestructive?: boolean | undefined
  /** Shown above the buttons: further facts, or fields that keep their own state. */
  readonly children?: ReactNode
}

const CONFLICT =
  'Another client has changed it meanwhile, so nothing was saved. Copy your text, cancel, and begin again with the current version.'

const STOP_QUESTION = 'Stop the action? It has not finished yet.'
const DESTRUCTIVE = /^(?:Delete|Remove|Revoke|End|Cancel)\b/

/** The message that reports the result of the last action. It ends when the user leaves its page. */
export const outcome = new Store('')
const offered = new Store<Offer | undefined>(undefined)
outcome.subscribe(() => offered.set(undefined))

export function report(result: Report): void {
  outcome.set(typeof result === 'string' ? result : result.text)
  if (typeof result !== 'string') offered.set(result.offer)
}

// An action may open a page just before it reports. The address has then changed, and the route not yet.
let hashOfOutcome = ''
let lastVisit = route.value.visit
outcome.subscribe(() => (hashOfOutcome = location.hash))
route.subscribe(() => {
  if (route.value.visit !== lastVisit && location.hash !== hashOfOutcome) outcome.set('')
  lastVisit = route.value.visit
})

/** Returns the class of the button that confirms an action. The verb decides its colour. */
export function confirmingClass(label: string, isDestructive: boolean = false): string {
  return isDestructive || DESTRUCTIVE.test(label) ? 'primary destructive' : 'primary'
}

export function ask(plan: Plan, options?: DialogOptions): void {
  outcome.set('')
  openDialog(plan.label, <Form {...plan} />, options)
}

/** Opens the dialog of an action whose plan needs a read first. */
export function askAfter(label: string, load: () => Promise<Plan>): void {
  openAfter(label, async () => <Form {...await load()} />)
}

function openAfter(label: string, load: () => Promise<ReactNode>): void {
  const { visit } = route.value
  outcome.set('')
  load().then(
    (content) => openDialog(label, content, { visit }),
    ({ message }: Error) => outcome.set(`${label} failed: ${message}`),
  )
}

/** The button of an action. Hidden if the principal lacks the right `needs`. */
export function Action({ needs, ...plan }: Plan & { readonly needs: Need }): ReactNode {
  return useMay()(needs) && <button onClick={() => ask(plan)}>{plan.label}</button>
}

/** An action whose dialog needs a read first. */
export function LoadedAction({
  needs,
  label,
  load,
}: {
  readonly needs: Need
  readonly label: string
  readonly load: () => Promise<ReactNode>
}): ReactNode {
  return useMay()(needs) && <button onClick={() => openAfter(label, load)}>{label}</button>
}

export function Outcome(): ReactNode {
  const text = outcome.use()
  const offer = offered.use()
  return (
    <div role="status" className="outcome-place">
      {text && (
        <p className="outcome">
          {inPageTerms(text)}{' '}
          <span>
            {offer && <button onClick={offer.run}>{offer.label}</button>}{' '}
            <button onClick={() => outcome.set('')}>Close</button>
          </span>
        </p>
      )}
    </div>
  )
}

export function Form(plan: Plan): ReactNode {
  const { label, effect, warning, fields = [], run, done, next, progress, children } = plan
  const [isRunning, setRunning] = useState(false)
  const [error, setError] = useState<Error>()
  const [attempts] = useState(() => new Attempts())
  const isWorking = useRef(false)
  useDraft(() => plan.isStoppable === true && isWorking.current, STOP_QUESTION)
  const submit = async (form: HTMLFormElement): Promise<void> => {
    const inputs = form.querySelectorAll<HTMLInputElement>('input, textarea, select')
    setRunning(true)
    isWorking.current = true
    try {
      const values = Array.from(inputs, ({ value }) => value)
      const result = await attempts.run<unknown>((attempt) => run(values, attempt))
      if (next) location.assign(next)
      report(done ?? (result as Report))
      if (form.isConnected) closeDialog()
    } catch (thrown) {
      const failure = hasCode(thrown, 'revision_conflict') ? new Error(CONFLICT) : (thrown as Error)
      if (form.isConnected) setError(failure)
      else outcome.set(`${label} failed: ${failure.message}`)
    }
    isWorking.current = false
    setRunning(false)
  }
  return (
    <form onSubmit={submitting((form) => isRunning || submit(form))}>
      <p>{effect}</p>
      <Failure error={warning ? { message: warning } : undefined} />
      <div className={fields.length > 3 ? 'pairs' : undefined}>
        {fields.map(({ View = PlainField, ...field }) => (
          <View key={field.label} {...field} />
        ))}
      </div>
      {children}
      {isRunning ? progress : <Failure error={error} />}
      <div className="actions">
        <button type="button" onClick={closeDialog}>
          {isRunning ? 'Close' : 'Cancel'}
        </button>
        <button className={confirmingClass(label, plan.isDestructive)} aria-disabled={isRunning}>
          {attempts.isUnconfirmed ? 'Try again' : label}
        </button>
      </div>
    </form>
  )
}

function PlainField(field: Field): ReactNode {
  return (
    <label>
      {field.label}
      <Input {...field} />
    </label>
  )
}

function Input({ value, kind, example, isRequired }: Field): ReactNode {
  if (kind === 'number' || kind === 'fraction') {
    const step = kind === 'number' ? 1 : 'any'
    return <input type="number" min={0} step={step} required defaultValue={value} />
  }
  if (kind) return <select>{optionsOf(kind)}</select>
  return <input {...VERBATIM} required={isRequired} placeholder={example} defaultValue={value} />
}
