/**
 * The last versions of a key, and the difference between any two of them.
 *
 * @module
 */

import type { ReactNode } from 'react'
import { flagsToRestore, nacosTypeOf, signerText, type KvVersion } from '@rollcall/protocol'
import { readKey, type KeyRead } from './read-key.ts'
import { api } from '../../live/connection.ts'
import { writing } from '../../live/identity.ts'
import { now, useRead } from '../../live/use-read.ts'
import { LoadedAction } from '../../parts/action.tsx'
import { SelectField } from '../../parts/fields.tsx'
import { Failure } from '../../parts/page.tsx'
import { refine } from '../../parts/route.ts'
import { Table, type Column } from '../../parts/table.tsx'
import { Ago, count, size, span } from '../../parts/text.tsx'
import { HistoryOffer } from './history-offer.tsx'
import { ValueDifference } from './key-difference.tsx'
import { Review } from './key-review.tsx'

interface HistoryProps {
  readonly name: string
  readonly read: KeyRead
  /** The revisions that are compared. Default: the latest version, and the one before it. */
  readonly since: string | undefined
  readonly until: string | undefined
}

/** A version, counted from the oldest that is kept. */
type Row = KvVersion & { readonly number: number; readonly isCurrent: boolean }

export function KeyHistory({ name, read, since, until }: HistoryProps): ReactNode {
  const { keeps, modRevision, versions } = read.history
  if (keeps === 0)
    return (
      <>
        <p className="soft">History is off: earlier versions of this key are not kept.</p>
        <HistoryOffer name={name} />
      </>
    )
  const rows = versions.map((version, at): Row => ({
    ...version,
    number: versions.length - at,
    isCurrent: at === 0 && modRevision > 0,
  }))
  const named = (revision: string | undefined): Row | undefined =>
    rows.find((row) => String(row.revision) === revision)
  const to = named(until) ?? rows[0]
  const from = named(since) ?? (to && rows[rows.indexOf(to) + 1])
  return (
    <>
      {from && to && (
        <div className="pairs">
          <VersionChoice label="From" param="since" rows={rows} chosen={from} />
          <VersionChoice label="To" param="until" rows={rows} chosen={to} />
        </div>
      )}
      {from && to && <TypeChange {...{ name, from, to }} />}
      {to && <Change key={`${from?.revision} ${to.revision}`} {...{ name, from, to }} />}
      <h2>Versions</h2>
      <p className="soft">The catalog keeps up to {count(keeps, 'earlier version')}.</p>
      <Table
        label="Versions"
        rows={{ value: rows }}
        columns={columnsOf(name, read)}
        keyOf={({ revision }) => revision}
        empty="This key has no versions."
        isOrderFixed
      />
    </>
  )
}

interface ChoiceProps {
  readonly label: string
  readonly param: 'since' | 'until'
  readonly rows: readonly Row[]
  readonly chosen: Row
}

function VersionChoice({ label, param, rows, chosen }: ChoiceProps): ReactNode {
  const textOf = (row: Row): string =>
    [
      `Version ${row.number}`,
      row.isCurrent && 'current',
      row.deleted && 'deleted',
      row.at !== undefined && `${span(now.value - row.at)} ago`,
      row.principal && `by ${signerText(row)}`,
    ]
      .filter(Boolean)
      .join(', ')
  return (
    <SelectField
      label={label}
      options={rows.map((row) => [row.revision, textOf(row)])}
      value={String(chosen.revision)}
      onChange={(revision) => refine({ [param]: revision })}
    />
  )
}

interface ChangeProps {
  readonly name: string
  /** Undefined if `to` is the oldest version. */
  readonly from: Row | undefined
  readonly to: Row
}

function TypeChange({ name, from, to }: ChangeProps): ReactNode {
  const before = from && typeOf(name, from)
  const after = typeOf(name, to)
  if (before === undefined || after === undefined || before === after) return null
  return (
    <p>
      The type changes from {before} to {after}.
    </p>
  )
}

/** Returns undefined unless the version belongs to a Nacos configuration, and has a recorded type. */
function typeOf(name: string, { flags }: KvVersion): string | undefined {
  return flags === undefined ? undefined : nacosTypeOf(name, flags)
}

function Change({ name, from, to }: ChangeProps): ReactNode {
  const valueOf = async (row: Row | undefined): Promise<Uint8Array | undefined> =>
    row?.hasValue ? (await api().kv.version(name, row.revision)).value : undefined
  const { value: values, error } = useRead(() => Promise.all([valueOf(from), valueOf(to)]), [])
  const lost = [from, to].find((row) => row && !row.hasValue && !row.deleted)
  if (lost) return <p className="soft">The value of version {lost.number} was not kept.</p>
  return values ? (
    <ValueDifference before={values[0]} after={values[1]} />
  ) : (
    <Failure error={error} />
  )
}

/** Returns the review of a rollback to a version. `shown` is the state that the user has seen. */
export async function reviewOfRollback(
  name: string,
  revision: number,
  shown?: KeyRead,
): Promise<ReactNode> {
  const read = shown ?? (await readKey(name))
  const { value, ...version } = await api().kv.version(name, revision)
  if (!value) throw new Error('The value of this version is no longer kept.')
  const newFlags = flagsToRestore(read.history, version)
  return <Review draft={{ key: name, value, read, newFlags }} />
}

function columnsOf(name: string, read: KeyRead): readonly Column<Row>[] {
  const show = ({ revision }: Row): void => {
    refine({ since: '', until: String(revision) })
    scrollTo(0, 0)
  }
  return [
    {
      title: 'Version',
      width: '6.5rem',
      cell: (row) => (
        <button className="link" title={`Revision ${row.revision}`} onClick={() => show(row)}>
          Version {row.number}
        </button>
      ),
    },
    {
      title: 'Changed',
      cell: (row) => (
        <>
          {row.at === undefined ? <span className="soft">time unknown</span> : <Ago at={row.at} />}
          {row.principal && <bdi> by {signerText(row)}</bdi>}
          {row.flags !== undefined && <small>type {typeOf(name, row)}</small>}
        </>
      ),
    },
    {
      title: 'Size',
      width: '7rem',
      look: 'end wide',
      cell: ({ deleted, bytes }) => (deleted ? 'deleted' : size(bytes)),
    },
    {
      title: 'Action',
      width: '7rem',
      look: 'end',
      cell: (row) =>
        row.isCurrent
          ? 'current'
          : row.hasValue && (
              <LoadedAction
                needs={writing('keys', name)}
                label="Roll back"
                load={() => reviewOfRollback(name, row.revision, read)}
              />
            ),
    },
  ]
}
