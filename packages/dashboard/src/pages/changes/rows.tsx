/**
 * The rows of the list of changes, with their links to details, rollback and undo.
 *
 * @module
 */

import {
  changeSentence,
  changeSubject,
  envSuffix,
  hasDuration,
  isFailure,
  type ChangeRow,
} from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { useMay, writing } from '../../live/identity.ts'
import { status } from '../../live/roll.ts'
import { LoadedAction } from '../../parts/action.tsx'
import { to } from '../../parts/route.ts'
import { Sentence } from '../../parts/text.tsx'
import { EditLines } from '../resources/edit-lines.tsx'
import { mayUndo, withUndo } from '../resources/with-undo.ts'

interface RowProps {
  readonly row: ChangeRow
}

interface RowsProps {
  readonly rows: readonly ChangeRow[]
  /** Omits the buttons and the edits of resources. */
  readonly isBrief?: boolean
  /** Whether the page already shows the subject of a row, which then needs no link. */
  readonly isOnPage?: (row: ChangeRow) => boolean
}

export function ChangeRows({ rows, isBrief = false, isOnPage }: RowsProps): ReactNode {
  const ownEnv = status.useOnly((node) => node?.env)
  if (rows.length === 0) return null
  return (
    <ol className="changes" aria-label="Changes">
      {rows.map((row) => (
        <li key={row.id} className={isFailure(row) ? 'failure' : undefined}>
          <Time at={row.at} />
          <span className="subject">
            <a href={isOnPage?.(row) === true ? undefined : linkOf(row)}>
              <bdi>{changeSubject(row)}</bdi>
            </a>
            <small>{envSuffix(row.env, ownEnv)}</small>
          </span>
          <span className="sentence" title={isBrief ? changeSentence(row, ownEnv) : undefined}>
            <bdi>{changeSentence(row, ownEnv)}</bdi>
            {hasDuration(row) && (
              <small>
                {' '}
                since <Time at={row.firstAt} />
              </small>
            )}
          </span>
          <span className="links">
            <Difference row={row} />
            {!isBrief && <Reversal row={row} />}
          </span>
          {!isBrief && row.resources && row.resources.edits.length > 0 && (
            <details>
              <summary>
                Difference
                {row.count > row.resources.edits.length &&
                  ` (first ${row.resources.edits.length} edits)`}
              </summary>
              <EditLines label="Edits" tense="done" edits={row.resources.edits} />
            </details>
          )}
        </li>
      ))}
    </ol>
  )
}

export function Gaps({ gaps }: { readonly gaps: readonly string[] }): ReactNode {
  return gaps.map((gap) => (
    <p key={gap} className="soft change-gap">
      <Sentence text={gap} />
    </p>
  ))
}

export function Time({ at }: { readonly at: number }): ReactNode {
  const date = new Date(at)
  const isToday = date.toDateString() === new Date().toDateString()
  return (
    <time dateTime={date.toISOString()} title={date.toString()}>
      {isToday
        ? date.toTimeString().slice(0, 8)
        : `${date.toDateString().slice(4, 10)} ${date.toTimeString().slice(0, 5)}`}
    </time>
  )
}

function linkOf(row: ChangeRow): string {
  const { kind, name, names, repeats, env = '', at, firstAt, principal = '', resources } = row
  const period = { since: String(firstAt), until: String(at) }
  if (names !== undefined) return to('changes', { kind, prefix: name, ...period })
  if (resources && repeats !== undefined)
    return to('changes', { kind, person: principal, ...period })
  if (kind === 'key' || kind === 'lease') return to('key', { name })
  if (kind === 'machine') return to('machine', { name })
  if (kind === 'sentinel') return to('application', { name, tab: 'rules' })
  if (kind !== 'resource') return to('service', { env, service: name })
  const [edit] = resources?.edits ?? []
  return edit?.type === 'machine' && edit.key === name
    ? to('machine', { name })
    : to('namespaces', { ns: edit?.ns ?? '' })
}

function Difference({ row }: RowProps): ReactNode {
  const { kind, name, names, action, revision, earlierRevision = '' } = row
  if (kind !== 'key' || names !== undefined) return null
  if (revision === undefined) return action !== 'created' && <small>old value not kept</small>
  const versions = { since: String(earlierRevision), until: String(revision) }
  const text = action === 'created' ? 'Value' : 'Difference'
  return <a href={to('key', { name, tab: 'history', ...versions })}>{text}</a>
}

function Reversal({ row: { name, earlierRevision, resources, repeats } }: RowProps): ReactNode {
  const may = useMay()
  if (earlierRevision !== undefined) {
    const load = async (): Promise<ReactNode> =>
      (await import('../keys/key-history.tsx')).reviewOfRollback(name, earlierRevision)
    return <LoadedAction needs={writing('keys', name)} label="Roll back" load={load} />
  }
  if (!resources || repeats !== undefined || !mayUndo(resources, may)) return null
  return <button onClick={withUndo(({ askToUndo }) => askToUndo(resources.id))}>Undo</button>
}
