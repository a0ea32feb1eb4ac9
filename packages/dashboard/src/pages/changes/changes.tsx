/**
 * What has changed, in one list.
 *
 * @module
 */

import {
  originalName,
  type ChangeFilter,
  type ChangeList,
  type ChangeRow,
} from '@rollcall/protocol'
import { useState, type ReactNode } from 'react'
import { api } from '../../live/connection.ts'
import { useVersion } from '../../live/roll.ts'
import { useEvery, useRead } from '../../live/use-read.ts'
import {
  DEFAULT_PERIOD,
  filterOf,
  KIND_TEXTS,
  PERIODS,
  SUBJECTS,
  type Subject,
} from '../../model/changes.ts'
import { SelectField, submitting, TextField } from '../../parts/fields.tsx'
import { Page } from '../../parts/page.tsx'
import { refine, route, to, type Params } from '../../parts/route.ts'
import { count } from '../../parts/text.tsx'
import { ChangeRows, Gaps, Time } from './rows.tsx'

const PAGE = 100
const PAGES_MAX = 10
const EVERY_MS = 3_000
const SUBJECT_TEXTS: Readonly<Record<Subject, string>> = {
  service: 'Service',
  machine: 'Machine',
  name: 'Key',
  prefix: 'Key prefix',
}

export function ChangesPage({ env }: Params): ReactNode {
  const { params } = route.use()
  const [pages, setPages] = useState(1)
  const { value, error } = useRead(
    () => readPages(filterOf({ ...(env && { env }), ...params }, Date.now()), pages),
    [params, pages, useEvery(EVERY_MS), useVersion('keys'), useVersion('namespaces')],
  )
  const period = params.since ?? DEFAULT_PERIOD
  return (
    <Page title="Changes" lead={value && <Lead list={value} params={params} />} error={error}>
      <div className="tabs">
        {Array.from(PERIODS, ([since, [text]]) => (
          <a
            key={since}
            href={to('changes', { ...params, since, until: '' })}
            aria-current={since === period && !params.until}
          >
            Last {text}
          </a>
        ))}
      </div>
      <Filters params={params} />
      {value && <Gaps gaps={value.gaps} />}
      {value?.changes.some(lacksAuthor) && (
        <p className="soft change-gap">
          Some keys have no known author.{' '}
          <a href="manual/docs/reference/changes.html#authors">What names an author</a>
        </p>
      )}
      {value && <ChangeRows rows={value.changes} />}
      {value?.changes.length === 0 && (
        <p className="empty">No matching change is recorded for this period.</p>
      )}
      {value?.next && (
        <button onClick={() => (pages < PAGES_MAX ? setPages(pages + 1) : showBefore(value))}>
          Show older changes
        </button>
      )}
    </Page>
  )
}

function lacksAuthor({ kind, principal }: ChangeRow): boolean {
  return kind === 'key' && principal === undefined
}

async function readPages(filter: ChangeFilter, pages: number): Promise<ChangeList> {
  let list = await api().changes({ ...filter, limit: PAGE })
  for (let read = 1; read < pages && list.next !== null; read += 1) {
    const page = await api().changes({ ...filter, limit: PAGE, cursor: list.next })
    const gaps = [...new Set([...list.gaps, ...page.gaps])]
    list = { ...page, changes: [...list.changes, ...page.changes], gaps }
  }
  return list
}

/** Replaces the shown rows with the older ones, so that the page does not grow without a limit. */
function showBefore({ changes, since }: ChangeList): void {
  const until = String(changes.at(-1)?.at ?? '')
  location.hash = to('changes', { ...route.value.params, since: String(since), until })
}

function Lead({ list, params }: { readonly list: ChangeList; readonly params: Params }): ReactNode {
  const { changes, next, since } = list
  const { service } = params
  const { until } = filterOf(params, Date.now())
  return (
    <>
      {next && 'The newest '}
      <b>{count(changes.length, 'change')}</b> since <Time at={since} />
      {until !== undefined && (
        <>
          {' '}
          and until <Time at={until} />
        </>
      )}
      {service &&
        `, of ${originalName(service)}, its machines, the services that it uses, and keys with their names`}
      .
    </>
  )
}

function Filters({ params }: { readonly params: Params }): ReactNode {
  const asked = SUBJECTS.find((one) => params[one]) ?? 'service'
  const [subject, setSubject] = useState<string>(asked)
  const [name, setName] = useState(
    asked === 'service' ? originalName(params.service ?? '') : (params[asked] ?? ''),
  )
  const [person, setPerson] = useState(params.person ?? '')
  const apply = (more: Params = {}): void => {
    const none = { service: '', machine: '', name: '', prefix: '' }
    refine({ ...none, [subject]: name.trim(), person: person.trim(), ...more })
  }
  return (
    <form className="change-filters" role="search" onSubmit={submitting(() => apply())}>
      <SelectField
        label="Kind"
        options={[['', 'All kinds'], ...Object.entries(KIND_TEXTS)]}
        value={params.kind ?? ''}
        onChange={(kind) => apply({ kind })}
      />
      <TextField label="Person" value={person} onChange={setPerson} />
      <SelectField
        label="Find by"
        options={Object.entries(SUBJECT_TEXTS)}
        value={subject}
        onChange={setSubject}
      />
      <TextField label="Name" value={name} onChange={setName} />
      <button>Filter</button>
    </form>
  )
}
