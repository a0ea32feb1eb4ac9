/**
 * Shows what an import would change, and then runs it.
 *
 * @module
 */

import { useEffect, useMemo, useRef, type ReactNode } from 'react'
import {
  applyImport,
  rejectedCount,
  writeRejected,
  type ImportOptions,
  type ImportPlan,
  type ImportProgress,
  type PartialPlan,
  type Rows,
} from '@rollcall/inventory'
import { api } from '../../live/connection.ts'
import {
  inWordsOfPage,
  KINDS,
  planLines,
  type ChangeKind,
  type PlanLine,
} from '../../model/import-choices.ts'
import type { Report } from '../../parts/action.tsx'
import { saveFile } from '../../parts/dom.ts'
import type { Column } from '../../parts/table.tsx'
import { count, number, some } from '../../parts/text.tsx'
import { KindTable, Preview, RESUME, type PlanProps, type Work } from './preview.tsx'
import { askToUndo } from './undo.tsx'

export interface FilePlan extends PartialPlan {
  /** All rows of the file, including the rejected rows. */
  readonly rows: Rows
  /** Whether the option “Skip” would let the file be imported. */
  readonly maySkip: boolean
}

const PHASES: Readonly<Record<ImportProgress['phase'], string>> = {
  reading: 'Reading the resources that exist',
  placing: 'Applying the hostname patterns',
  checking: 'Checking the changes',
  creating: 'Creating the namespaces',
  writing: 'Writing the changes',
}
const REJECTED_FILE = 'rejected.csv'
const ROWS_SHOWN = 100
const STRESSED: ReadonlySet<ChangeKind> = new Set(['problem', 'rejected', 'incomplete', 'remove'])

const COLUMNS: readonly Column<PlanLine>[] = [
  {
    title: 'What',
    width: 'clamp(5rem, 9vw, 12rem)',
    cell: ({ kind }) => <b className={STRESSED.has(kind) ? 'reason' : undefined}>{kind}</b>,
    note: ({ rows }) =>
      rows.length > 0 &&
      `${rows.length === 1 ? 'row' : 'rows'} ${some(rows.map(String), ROWS_SHOWN)}`,
  },
  {
    title: 'Details',
    cell: ({ kind, name, ns, details }) =>
      kind === 'problem' || kind === 'rejected' ? (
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

/**
 * The preview of an import. Change its React `key` when the request changes, so that an outdated
 * plan cannot be applied.
 */
export function ImportPreview({
  makePlan,
  doneHref,
}: {
  readonly makePlan: (work: ImportOptions) => Promise<FilePlan>
  readonly doneHref: string
}): ReactNode {
  const apply = async (plan: FilePlan, work: Work): Promise<Report> => {
    const { change, revision } = await applyImport(api(), plan, optionsOf(work)).catch(
      ({ message }: Error) => {
        throw new Error(`${message} ${RESUME}`)
      },
    )
    const skipped = rejectedCount(plan.rejected)
    // The preview closes now, and nothing else has the reasons.
    if (skipped > 0) saveRejected(plan)
    const rest =
      skipped > 0
        ? ` Skipped ${count(skipped, 'row')}. See ${REJECTED_FILE} in your downloads.`
        : ''
    const text = `Imported: ${sumsOf(plan, ['added', 'changed', 'moved', 'removed'])}.${rest}`
    const offer = { label: 'Undo', run: () => askToUndo(change) }
    return revision === undefined ? text : { text, offer }
  }
  return (
    <Preview
      noun="import"
      isDraft
      makePlan={(work) => makePlan(optionsOf(work))}
      apply={apply}
      doneHref={() => doneHref}
      inWords={inWordsOfPage}
      View={Changes}
    />
  )
}

function saveRejected({ rows, problems, rejected }: FilePlan): void {
  saveFile(new Blob([writeRejected(rows, [...problems, ...rejected])]), REJECTED_FILE)
}

function optionsOf({ signal, onProgress }: Work): ImportOptions {
  return { signal, onProgress: (state) => onProgress({ ...state, text: PHASES[state.phase] }) }
}

function sumsOf(
  { namespaces, adds, updates, moves, removals }: ImportPlan,
  words: readonly string[],
): string {
  return [adds, updates, moves, removals]
    .flatMap(({ length }, at) => (length > 0 ? `${number(length)} ${words[at]}` : []))
    .concat(namespaces.length > 0 ? count(namespaces.length, 'new namespace') : [])
    .join(', ')
}

function Changes({ plan, onApply }: PlanProps<FilePlan>): ReactNode {
  const { problems, removals, unchanged, notes, rejected } = plan
  const faulty = rejectedCount([...problems, ...rejected])
  const all = useMemo(() => planLines(plan), [plan])
  const heading = useRef<HTMLHeadingElement>(null)
  useEffect(() => {
    heading.current?.scrollIntoView()
  }, [])
  const sums = sumsOf(plan, ['to add', 'to change', 'to move', 'to remove'])
  return (
    <>
      <h2 ref={heading}>Preview</h2>
      <div className="actions">
        <p role="status">
          {problems.length > 0 && (
            <b>The file has {count(problems.length, 'problem')}, so it cannot be imported. </b>
          )}
          {plan.maySkip && 'Choose “Skip” to import the valid rows. '}
          {rejected.length > 0 && <b>{count(faulty, 'row')} will be skipped. </b>}
          {sums ? `${sums}. ` : problems.length === 0 && 'The import would change nothing. '}
          {unchanged > 0 && `${count(unchanged, 'row')} without a change.`}
        </p>
        {problems.length === 0 && sums && (
          <button className="primary" onClick={onApply}>
            {removals.length > 0 ? `Import and remove ${number(removals.length)}` : 'Import'}
          </button>
        )}
        {faulty > 0 && <button onClick={() => saveRejected(plan)}>Save the rejected rows</button>}
      </div>
      {notes.map((note) => (
        <p key={note} className="caution">
          {inWordsOfPage(note)}
        </p>
      ))}
      {all.length > 0 && (
        <KindTable
          label="Changes"
          all={all}
          kinds={KINDS}
          kindOf={({ kind }) => kind}
          columns={COLUMNS}
        />
      )}
    </>
  )
}
