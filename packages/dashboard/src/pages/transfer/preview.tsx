/**
 * Components that resource imports and key tasks share: the file chooser, and the preview of a plan
 * before it runs.
 *
 * @module
 */

import { useEffect, useRef, useState, type ReactNode } from 'react'
import type { Read } from '../../live/use-read.ts'
import { outcome, report, type Report } from '../../parts/action.tsx'
import { useDraft } from '../../parts/drafts.ts'
import { Failure, Progress } from '../../parts/page.tsx'
import { Table, type TableProps } from '../../parts/table.tsx'
import { number, size } from '../../parts/text.tsx'

export interface Chosen {
  readonly name: string
  readonly bytes: Uint8Array
  /** Increases each time the user chooses a file. */
  readonly serial: number
}

interface Status {
  readonly text: string
  readonly done?: number
  readonly total?: number | undefined
}

export interface Work {
  readonly signal: AbortSignal
  readonly onProgress: (progress: Status) => void
}

export interface PlanProps<Plan> {
  readonly plan: Plan
  readonly onApply: () => void
}

interface PreviewProps<Plan> {
  /** The name of the task in messages, such as `import`. */
  readonly noun: string
  /** Whether leaving the page would lose input. */
  readonly isDraft: boolean
  /** Makes the plan without waiting for a click. */
  readonly isReady?: boolean
  readonly makePlan: (work: Work) => Promise<Plan>
  /** Runs the plan, and resolves with a message that reports the result. */
  readonly apply: (plan: Plan, work: Work) => Promise<Report>
  readonly doneHref: (plan: Plan) => string
  readonly inWords: (message: string) => string
  readonly View: (planned: PlanProps<Plan>) => ReactNode
}

/** The size limit for files. The browser keeps the file, its content and the plan in memory. */
const FILE_MAX_BYTES = 64 * 2 ** 20
export const RESUME =
  'The changes already written are kept. A new preview shows the remaining changes.'

/**
 * Returns the chosen file and its input field. If a file is too large, the error suggests
 * `command`.
 */
export function useFile(command: string): readonly [Read<Chosen>, ReactNode] {
  const [chosen, setChosen] = useState<Read<Chosen>>({})
  const load = async (file: File): Promise<Chosen> => {
    if (file.size > FILE_MAX_BYTES)
      throw new Error(
        `The file has ${size(file.size)}, and this page reads up to ${size(FILE_MAX_BYTES)}. Use ${command}.`,
      )
    const bytes = new Uint8Array(await file.arrayBuffer())
    return { name: file.name, bytes, serial: (chosen.value?.serial ?? 0) + 1 }
  }
  const choose = (file: File | undefined): void => {
    if (!file) setChosen({})
    else
      load(file).then(
        (value) => setChosen({ value }),
        (error: Error) => setChosen({ error }),
      )
  }
  const field = (
    <label>
      File
      <input
        type="file"
        // Reset the input, so that the user can choose the same file again after correcting it.
        onClick={({ currentTarget }) => (currentTarget.value = '')}
        onChange={({ target }) => choose(target.files?.[0])}
      />
    </label>
  )
  return [chosen, field]
}

/**
 * Makes a plan, shows it, and applies it on request. Change its React `key` when the request
 * changes, so that an outdated plan cannot be applied.
 */
export function Preview<Plan>(props: PreviewProps<Plan>): ReactNode {
  const [plan, setPlan] = useState<Plan>()
  const [progress, setProgress] = useState<Status>()
  const [error, setError] = useState<Error>()
  const running = useRef<AbortController>(undefined)
  useEffect(() => () => running.current?.abort(), [])
  const isDone = useRef(false)
  useDraft(() => props.isDraft && !isDone.current)
  const begin = (text: 'Reading' | 'Writing', work: (by: Work) => Promise<void>): void => {
    const { signal } = (running.current = new AbortController())
    setPlan(undefined)
    setError(undefined)
    setProgress({ text })
    void work({ signal, onProgress: setProgress })
      .catch(({ message }: Error) => {
        if (!signal.aborted) setError(new Error(props.inWords(message)))
        else if (text === 'Writing') outcome.set(`The ${props.noun} was stopped. ${RESUME}`)
      })
      .finally(() => setProgress(undefined))
  }
  const preview = (): void => begin('Reading', async (work) => setPlan(await props.makePlan(work)))
  useEffect(() => {
    if (props.isReady) preview()
  }, [])
  const apply = (checked: Plan): void =>
    begin('Writing', async (work) => {
      const done = await props.apply(checked, work)
      isDone.current = true
      location.assign(props.doneHref(checked))
      report(done)
    })
  return (
    <>
      <div className="actions">
        <button
          className={plan || progress ? undefined : 'primary'}
          onClick={() => (progress ? running.current?.abort() : preview())}
        >
          {progress ? 'Stop' : 'Preview'}
        </button>
      </div>
      {progress && (
        <Progress max={progress.total} value={progress.total && progress.done}>
          {progress.text}
          {progress.done ? `: ${number(progress.done)}` : ''}
          {progress.total !== undefined && ` of ${number(progress.total)}`}
        </Progress>
      )}
      <Failure error={error} />
      {plan && <props.View plan={plan} onApply={() => apply(plan)} />}
    </>
  )
}

interface KindTableProps<Row> extends Pick<
  TableProps<Row>,
  'label' | 'columns' | 'keyOf' | 'selection'
> {
  readonly all: readonly Row[]
  readonly kinds: readonly string[]
  readonly kindOf: (row: Row) => string
}

/** The rows of a plan, with tabs that show only one kind. */
export function KindTable<Row>({ all, kinds, kindOf, ...table }: KindTableProps<Row>): ReactNode {
  const [only, setOnly] = useState<string>()
  const ofKind = (kind: string | undefined): Row[] =>
    all.filter((one) => !kind || kindOf(one) === kind)
  return (
    <>
      <div className="tabs">
        {[undefined, ...kinds]
          .filter((kind) => ofKind(kind).length > 0)
          .map((kind) => (
            <button key={kind ?? ''} aria-current={kind === only} onClick={() => setOnly(kind)}>
              {kind ?? 'all'} <b>{number(ofKind(kind).length)}</b>
            </button>
          ))}
      </div>
      <Table {...table} rows={{ value: ofKind(only) }} isOrderFixed />
    </>
  )
}
