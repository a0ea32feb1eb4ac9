/**
 * Shows what an import would change, and then runs it.
 *
 * @module
 */

import { useEffect, useMemo, useRef, useState, type ReactNode } from 'react'
import {
  applyImport,
  type ImportOptions,
  type ImportPlan,
  type ImportProgress,
} from '@rollcall/inventory'
import { api } from '../../live/connection.ts'
import {
  inWordsOfPage,
  KINDS,
  planLines,
  type ChangeKind,
  type PlanLine,
} from '../../model/import-choices.ts'
import { outcome } from '../../parts/action.tsx'
import { useDraft } from '../../parts/drafts.ts'
import { Failure } from '../../parts/page.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { count, number, some } from '../../parts/text.tsx'

const PHASES: Readonly<Record<ImportProgress['phase'], string>> = {
  reading: 'Reading the resources that exist',
  placing: 'Applying the hostname patterns',
  checking: 'Checking the changes',
  writing: 'Writing the changes',
}
const RESUME = 'The changes that were written stay. A new preview shows the rest.'
const ROWS_SHOWN = 100
const STRESSED: ReadonlySet<ChangeKind> = new Set(['problem', 'incomplete', 'remove'])

const COLUMNS: readonly Column<PlanLine>[] = [
  {
    title: 'What',
    width: 'clamp(5rem, 9vw, 12rem)',
    cell: ({ kind, rows }) => (
      <>
        <b className={STRESSED.has(kind) ? 'reason' : undefined}>{kind}</b>
        {rows.length > 0 && (
          <small>
            {rows.length === 1 ? 'row' : 'rows'} {some(rows.map(String), ROWS_SHOWN)}
          </small>
        )}
      </>
    ),
  },
  {
    title: 'Details',
    cell: ({ kind, name, ns, details }) =>
      kind === 'problem' ? (
        details
      ) : (
        <>
          <b>{name}</b> <span className="soft">in {ns}</span>
          {details.map((detail) => (
            <code key={detail} className="detail">
              {detail}
            </code>
          ))}
        </>
      ),
  },
]

/** Give it another `key` when the request changes, so that no outdated plan can be applied. */
export function Preview({
  makePlan,
  doneHref,
}: {
  readonly makePlan: (work: ImportOptions) => Promise<ImportPlan>
  readonly doneHref: string
}): ReactNode {
  const [plan, setPlan] = useState<ImportPlan>()
  const [progress, setProgress] = useState<ImportProgress>()
  const [error, setError] = useState<Error>()
  const running = useRef<AbortController>(undefined)
  useEffect(() => () => running.current?.abort(), [])
  const isDone = useRef(false)
  useDraft(() => !isDone.current)
  const begin = (
    phase: 'reading' | 'writing',
    work: (by: ImportOptions) => Promise<void>,
  ): void => {
    const { signal } = (running.current = new AbortController())
    setPlan(undefined)
    setError(undefined)
    setProgress({ phase, done: 0, total: undefined })
    void work({ signal, onProgress: setProgress })
      .catch(({ message }: Error) => {
        const rest = phase === 'writing' ? ` ${RESUME}` : ''
        if (!signal.aborted) setError(new Error(inWordsOfPage(message) + rest))
        else if (rest) outcome.set(`The import was stopped.${rest}`)
      })
      .finally(() => setProgress(undefined))
  }
  const apply = (checked: ImportPlan): void =>
    begin('writing', async (work) => {
      await applyImport(api(), checked, work)
      isDone.current = true
      location.assign(doneHref)
      outcome.set(`Imported: ${sumsOf(checked, ['added', 'changed', 'moved', 'removed'])}.`)
    })
  return (
    <>
      <div className="actions">
        <button
          className={plan || progress ? undefined : 'primary'}
          onClick={() =>
            progress
              ? running.current?.abort()
              : begin('reading', async (work) => setPlan(await makePlan(work)))
          }
        >
          {progress ? 'Stop' : 'Preview'}
        </button>
      </div>
      {progress && (
        <label className="progress">
          {PHASES[progress.phase]}
          {progress.done > 0 && `: ${number(progress.done)}`}
          {progress.total !== undefined && ` of ${number(progress.total)}`}
          <progress max={progress.total} value={progress.total && progress.done} />
        </label>
      )}
      <Failure error={error} />
      {plan && <Changes plan={plan} onImport={() => apply(plan)} />}
    </>
  )
}

function sumsOf({ adds, updates, moves, removals }: ImportPlan, words: readonly string[]): string {
  return [adds, updates, moves, removals]
    .flatMap(({ length }, at) => (length > 0 ? `${number(length)} ${words[at]}` : []))
    .join(', ')
}

function Changes({
  plan,
  onImport,
}: {
  readonly plan: ImportPlan
  readonly onImport: () => void
}): ReactNode {
  const { problems, removals, unchanged, notes } = plan
  const [only, setOnly] = useState<ChangeKind>()
  const all = useMemo(() => planLines(plan), [plan])
  const heading = useRef<HTMLHeadingElement>(null)
  useEffect(() => {
    heading.current?.scrollIntoView()
  }, [])
  const ofKind = (kind: ChangeKind | undefined): PlanLine[] =>
    all.filter((one) => !kind || one.kind === kind)
  const sums = sumsOf(plan, ['to add', 'to change', 'to move', 'to remove'])
  return (
    <>
      <h2 ref={heading}>Preview</h2>
      <div className="actions">
        <p role="status">
          {problems.length > 0 && (
            <b>The file has {count(problems.length, 'problem')}, so it cannot be imported. </b>
          )}
          {sums ? `${sums}. ` : problems.length === 0 && 'The import would change nothing. '}
          {unchanged > 0 && `${count(unchanged, 'row')} without a change.`}
        </p>
        {problems.length === 0 && sums && (
          <button className="primary" onClick={onImport}>
            {removals.length > 0 ? `Import and remove ${number(removals.length)}` : 'Import'}
          </button>
        )}
      </div>
      {notes.map((note) => (
        <p key={note} className="caution">
          {inWordsOfPage(note)}
        </p>
      ))}
      {all.length > 0 && (
        <>
          <div className="tabs">
            {[undefined, ...KINDS]
              .filter((kind) => ofKind(kind).length > 0)
              .map((kind) => (
                <button key={kind ?? ''} aria-current={kind === only} onClick={() => setOnly(kind)}>
                  {kind ?? 'all'} <b>{number(ofKind(kind).length)}</b>
                </button>
              ))}
          </div>
          <Table
            label="Changes"
            rows={{ value: ofKind(only) }}
            columns={COLUMNS}
            keyOf={({ index }) => index}
            empty=""
            isOrderFixed
          />
        </>
      )}
    </>
  )
}
