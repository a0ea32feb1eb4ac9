/**
 * The audit logs of all nodes, page by page. It reads only on request, since a search may read all
 * files of all nodes, and lines must stay in place while a person reads them.
 *
 * @module
 */

import { Fragment, useState, type ReactNode } from 'react'
import {
  hasCode,
  isRefusalCode,
  originalName,
  type AuditArea,
  type AuditLine,
} from '@rollcall/protocol'
import { api } from '../../live/connection.ts'
import { useRead } from '../../live/use-read.ts'
import {
  detailsOf,
  editIn,
  localTime,
  queryOf,
  shownIn,
  universalTime,
  type AuditParams,
} from '../../model/audit.ts'
import { optionsOf, submitting } from '../../parts/fields.tsx'
import { Failure, More, Page } from '../../parts/page.tsx'
import { refine, route, to } from '../../parts/route.ts'
import { State } from '../../parts/squares.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { count, number, quoted, words } from '../../parts/text.tsx'

interface AuditFormProps {
  readonly params: AuditParams
  readonly onSearch: () => void
}

const KINDS: Readonly<Record<AuditArea | '', string>> = {
  '': 'start of any name',
  services: 'one service',
  keys: 'one key',
  namespaces: 'one namespace',
}

const COLUMNS: readonly Column<AuditLine>[] = [
  {
    title: 'Time',
    width: '11.5rem',
    cell: ({ time }) => (
      <time dateTime={time} title={time}>
        {localTime(time).replace('T', ' ')}
      </time>
    ),
    note: ({ node }) => `on ${node}`,
  },
  { title: 'Who', width: '30%', cell: whoIn, note: credentialsIn },
  { title: 'What', cell: whatIn, note: (line) => pairsOf(detailsOf(line)) },
  { title: 'Result', width: '10.5rem', cell: (line) => <Result line={line} /> },
]

export function AuditPage(): ReactNode {
  // Read the parameters from the route. In a page's props, `env` defaults to the node's env, which
  // must not filter the log.
  const { params } = route.use()
  const [searches, setSearches] = useState(0)
  const asked = `${searches} ${to('audit', params)}`
  const { value: page, error } = useRead(
    async () => ({ ...(await api().clusterAudit(queryOf(params))), asked }),
    [asked],
  )
  if (hasCode(error, 'precondition_failed')) return <NoLog advice={error.message} />
  const { cursor, ...filters } = params
  const isFiltered = Object.values(filters).some(Boolean)
  const isCurrent = page?.asked === asked
  const failures = page?.nodes.flatMap(({ failure }) => failure ?? []) ?? []
  const found = isCurrent ? `${count(page.lines.length, cursor ? 'older line' : 'line')}.` : ''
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
          rows={{ value: page?.lines, error }}
          columns={COLUMNS}
          empty={isFiltered ? 'No line matches. Try fewer filters.' : 'There are no lines.'}
        />
      </div>
      <div className="actions pages">{links}</div>
    </Page>
  )
}

/** The filters apply on Enter, since each search reads the files of all nodes. */
function AuditForm({ params, onSearch }: AuditFormProps): ReactNode {
  const { person, name = '', area = '', env = '', since = '', until = '', refused = '' } = params
  const search = (element: HTMLFormElement): void => {
    const form = new FormData(element)
    const typed = (field: keyof AuditParams): string => form.get(field) as string
    refine({
      person: typed('person').trim(),
      name: typed('name'),
      area: typed('area'),
      env: typed('area') === area ? env : '',
      since: universalTime(typed('since')),
      until: universalTime(typed('until')),
      refused: typed('refused'),
      cursor: '',
    })
    onSearch()
  }
  return (
    <form className="search-form" role="search" onSubmit={submitting(search)}>
      <label>
        Person
        <input name="person" defaultValue={person} placeholder="user, principal, token" />
      </label>
      <label>
        Name
        <input name="name" defaultValue={area === 'services' ? originalName(name) : name} />
      </label>
      <More startsOpen={[area, since, until, refused].some(Boolean)} />
      <label>
        Match
        <select name="area" defaultValue={area}>
          {optionsOf(Object.entries(KINDS))}
        </select>
      </label>
      <Time label="From" name="since" time={since} />
      <Time label="To" name="until" time={until} />
      <label>
        Result
        <select name="refused" defaultValue={refused}>
          <option value="">any</option>
          <option value="true">only refusals</option>
        </select>
      </label>
      <button className="primary">Search</button>
    </form>
  )
}

function Time({
  label,
  name,
  time,
}: Readonly<Record<'label' | 'name' | 'time', string>>): ReactNode {
  return (
    <label>
      {label}
      <input
        type="datetime-local"
        step={1}
        max="9999-01-01T00:00:00"
        name={name}
        defaultValue={localTime(time)}
      />
    </label>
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

/** Describes what the page lists, including the filters for which the form has no field. */
function subjectOf({ principal, env, refused }: AuditParams): string {
  const by = principal ? ` of the principal ${quoted(principal)}` : ''
  const within = env ? ` in the env ${quoted(originalName(env))}` : ''
  return `${refused === 'true' ? 'Refusals' : 'Changes and refusals'}${by}${within} on all nodes`
}

function whoIn({ principal, subject, user }: AuditLine): ReactNode {
  const person = user ?? subject
  const filter = person === undefined ? { principal } : { person }
  return <a href={to('audit', filter)}>{person ?? principal}</a>
}

function credentialsIn({ principal, by, subject, user, token, address }: AuditLine): ReactNode {
  return pairsOf([
    ['as', (user ?? subject) && principal],
    ['by', (subject ?? token) || by === 'nothing' ? undefined : by],
    ['by token', token],
    ['subject', user && subject],
    ['from', address],
  ])
}

function whatIn(line: AuditLine): ReactNode {
  const { operation, name, env } = line
  const edit = editIn(line)
  return (
    <>
      {edit ? (
        <>
          <bdi>{edit}</bdi> in
        </>
      ) : (
        <code>{name?.startsWith('/') ? operation.split(' ')[0] : operation}</code>
      )}{' '}
      {name !== undefined && (
        <a href={to('audit', env === undefined ? { name } : { name, area: 'services', env })}>
          {shownIn(line, name)}
        </a>
      )}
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
function pairsOf(
  pairs: readonly (readonly [label: string, text?: string | undefined])[],
): ReactNode {
  return pairs
    .filter(([, text]) => text)
    .map(([label, text], at) => (
      <Fragment key={label}>
        {at > 0 && ' · '}
        {label} <bdi>{text}</bdi>
      </Fragment>
    ))
}
