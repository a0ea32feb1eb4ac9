/**
 * The audit logs of all nodes, page by page. It reads only on request, since a search may read all
 * files of all nodes, and lines must stay in place while a person reads them.
 *
 * @module
 */

import { Fragment, useState, type ReactNode } from 'react'
import { hasCode, isRefusalCode, originalName, type AuditLine } from '@rollcall/protocol'
import { api } from '../../live/connection.ts'
import { useRead } from '../../live/use-read.ts'
import { detailsOf, localTime, queryOf, shownIn, type AuditParams } from '../../model/audit.ts'
import { Failure, Page } from '../../parts/page.tsx'
import { route, to } from '../../parts/route.ts'
import { State } from '../../parts/squares.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { count, number, quoted, words } from '../../parts/text.tsx'
import { AuditForm } from './audit-form.tsx'

/** Equal lines are separate requests, so a row has its position. */
type Row = AuditLine & { readonly at: number }

const COLUMNS: readonly Column<Row>[] = [
  {
    title: 'Time',
    width: '11.5rem',
    cell: ({ time, node }) => (
      <>
        <time dateTime={time} title={time}>
          {localTime(time).replace('T', ' ')}
        </time>
        <small>on {node}</small>
      </>
    ),
  },
  { title: 'Who', width: '30%', cell: (line) => <Who line={line} /> },
  { title: 'What', cell: (line) => <What line={line} /> },
  { title: 'Result', width: '10.5rem', cell: (line) => <Result line={line} /> },
]

export function AuditPage(): ReactNode {
  // The props of a page have the env of the node by default, which is no filter here.
  const { params } = route.use()
  const [searches, setSearches] = useState(0)
  const asked = `${searches} ${to('audit', params)}`
  const { value: page, error } = useRead(async () => {
    const { lines, ...rest } = await api().clusterAudit(queryOf(params))
    return { ...rest, asked, rows: lines.map((line, at) => ({ ...line, at })) }
  }, [asked])
  if (hasCode(error, 'precondition_failed')) return <NoLog advice={error.message} />
  const { cursor, ...filters } = params
  const isFiltered = Object.values(filters).some(Boolean)
  const isCurrent = page?.asked === asked
  const failures = page?.nodes.flatMap(({ failure }) => failure ?? []) ?? []
  const found = isCurrent ? `${count(page.rows.length, cursor ? 'older line' : 'line')}.` : ''
  const links = (
    <>
      {cursor && <a href={to('audit', filters)}>Newest lines</a>}
      {isCurrent && page.next && (
        <a href={to('audit', { ...filters, cursor: page.next })}>Older lines</a>
      )}
    </>
  )
  return (
    <Page
      title="Audit log"
      lead={`${subjectOf(filters)}, newest first. Times are those of this browser.`}
      actions={isFiltered && <a href={to('audit')}>Clear the filters</a>}
    >
      <AuditForm params={filters} onSearch={() => setSearches(searches + 1)} />
      {failures.length > 0 && (
        <Failure error={{ message: `Lines may be missing. ${failures.join(' ')}` }} />
      )}
      <div className="actions pages">
        <span className="soft" role="status">
          {error || isCurrent ? found : 'Searching…'}
        </span>
        {links}
      </div>
      <div className="stacked" aria-busy={!error && !isCurrent}>
        <Table
          label="Lines"
          rows={{ value: page?.rows, error }}
          columns={COLUMNS}
          keyOf={({ at }) => at}
          empty={isFiltered ? 'No line matches. Try fewer filters.' : 'There are no lines.'}
          isOrderFixed
        />
      </div>
      <div className="actions pages">{links}</div>
    </Page>
  )
}

function NoLog({ advice }: { readonly advice: string }): ReactNode {
  return (
    <Page title="Audit log" lead="No node has an audit log that this page can read.">
      <p>{advice}</p>
      <a href="manual/docs/operate/audit.html">How to see who changed what</a>
    </Page>
  )
}

/** Also names the filters for which the form has no field. */
function subjectOf({ principal, env, refused }: AuditParams): string {
  const by = principal ? ` of the principal ${quoted(principal)}` : ''
  const within = env ? ` in the env ${quoted(originalName(env))}` : ''
  return `${refused === 'true' ? 'Refusals' : 'Changes and refusals'}${by}${within} on all nodes`
}

function Who({ line }: { readonly line: AuditLine }): ReactNode {
  const { principal, by, subject, user, token, address } = line
  const person = user ?? subject
  return (
    <>
      <a href={to('audit', person === undefined ? { principal } : { person })}>
        {person ?? principal}
      </a>
      <small>
        <Pairs
          of={[
            ['as', person && principal],
            ['by', (subject ?? token) || by === 'nothing' ? undefined : by],
            ['by token', token],
            ['subject', user && subject],
            ['from', address],
          ]}
        />
      </small>
    </>
  )
}

function What({ line }: { readonly line: AuditLine }): ReactNode {
  const { operation, name, env } = line
  return (
    <>
      <code>{name?.startsWith('/') ? operation.split(' ')[0] : operation}</code>{' '}
      {name !== undefined && (
        <a href={to('audit', env === undefined ? { name } : { name, area: 'services', env })}>
          {shownIn(line, name)}
        </a>
      )}
      <small>
        <Pairs of={detailsOf(line)} />
      </small>
    </>
  )
}

function Result({ line: { result, needs, repeated } }: { readonly line: AuditLine }): ReactNode {
  const isRefused = isRefusalCode(result)
  return (
    <>
      <State state={result === 'ok' ? 'up' : isRefused ? 'down' : 'warning'}>{words(result)}</State>
      {needs && <small>needs {needs}</small>}
      {repeated !== undefined && <small>{number(repeated)} more like this</small>}
    </>
  )
}

/** Omits the pairs without a text. */
function Pairs({
  of,
}: {
  readonly of: readonly (readonly [label: string, text: string | undefined])[]
}): ReactNode {
  return of
    .filter(([, text]) => text)
    .map(([label, text], at) => (
      <Fragment key={label}>
        {at > 0 && ' · '}
        {label} <bdi>{text}</bdi>
      </Fragment>
    ))
}
