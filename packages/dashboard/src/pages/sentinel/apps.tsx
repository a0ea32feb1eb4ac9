/**
 * The list of Sentinel applications, and the page of one application with its tabs.
 *
 * @module
 */

import { originalName, storedName, type SentinelApp } from '@rollcall/protocol'
import { useRef, type ReactNode } from 'react'
import { everyApp, readApp, readRules, type ListedApp } from '../../live/sentinel.ts'
import { useEvery, useList, useRead } from '../../live/use-read.ts'
import { KIND_NAMES } from '../../model/rule-sentence.ts'
import { outcome } from '../../parts/action.tsx'
import { Filter, Page } from '../../parts/page.tsx'
import { to, type Params } from '../../parts/route.ts'
import { State } from '../../parts/squares.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { count, number, quoted, some } from '../../parts/text.tsx'
import { Calls } from './calls.tsx'
import { Machines } from './machines.tsx'
import { Resources } from './resources.tsx'
import { Rules } from './rules.tsx'

const LIST_MS = 5_000
const APP_MS = 2_000
/**
 * The polling interval for rules, which only retries a failed read. A new revision is read at once.
 */
const RULES_MS = 30_000

const COLUMNS: readonly Column<ListedApp>[] = [
  {
    title: 'Application',
    cell: ({ app }) => <a href={to('application', { name: app })}>{originalName(app)}</a>,
    note: ({ matches = [] }) => some(matches.map(({ id, hostname }) => `${hostname} ${id}`)),
  },
  {
    title: 'Machines',
    cell: ({ healthy, machines }) =>
      machines === 0 ? (
        'none'
      ) : (
        <State state={healthy === machines ? 'up' : healthy === 0 ? 'down' : 'held'}>
          {number(healthy)} of {number(machines)} healthy
        </State>
      ),
  },
  {
    title: 'Stored rules',
    look: 'wide',
    cell: ({ kinds }) => kinds.map((kind) => `${KIND_NAMES[kind]}s`).join(', '),
  },
]

/** The text of each tab, and the label of its filter. */
const TABS = {
  calls: ['Calls', 'Filter resources'],
  resources: ['Resources', 'Filter resources'],
  rules: ['Rules', 'Filter rules'],
  machines: ['Machines', 'Filter machines'],
} as const

export function ApplicationsPage({ q = '' }: Params): ReactNode {
  const apps = useList(() => everyApp(q.trim()), [q, useEvery(LIST_MS)])
  return (
    <Page
      title="Sentinel"
      lead="The applications whose Sentinel clients report here, with their calls and rules."
      actions={<Filter label="Filter applications" />}
    >
      <Table
        label="Applications"
        rows={apps}
        columns={COLUMNS}
        keyOf={({ app }) => app}
        empty={
          q ? (
            <>
              No application or machine matches. An application without machines and rules is not
              listed, but may have{' '}
              <a href={to('application', { name: storedName(q.trim()), since: '7d' })}>
                earlier calls as {quoted(q.trim())}
              </a>
              .
            </>
          ) : (
            <>
              No application has reported yet. The{' '}
              <a href="manual/docs/use/sentinel.html">manual</a> shows how to connect one.
            </>
          )
        }
      />
    </Page>
  )
}

export function ApplicationPage({ name: app = '', q = '', ...params }: Params): ReactNode {
  const tab = Object.hasOwn(TABS, params.tab ?? '') ? (params.tab as keyof typeof TABS) : 'calls'
  const { value, error } = useRead(() => readApp(app), [useEvery(APP_MS), outcome.use()])
  const kinds = value?.rules ?? []
  const stored = useRead(
    async () => value && (await Promise.all(kinds.map(({ kind }) => readRules({ app, kind })))),
    [JSON.stringify(value?.rules), useEvery(RULES_MS)],
  )
  const rulesVersion = useLaterVersion(value && JSON.stringify(value.rules))
  const { resource = '', since = '' } = params
  const part = { app, q, stored: stored.value ?? [] }
  return (
    <Page
      title={originalName(app)}
      above={<a href={to('sentinel')}>Sentinel</a>}
      lead={value && leadOf(value)}
      error={error ?? stored.error}
      actions={<Filter label={TABS[tab][1]} />}
    >
      {value?.notices?.map(({ level, message }) => (
        <p key={message} className={level === 'warning' ? 'notice' : 'soft'} role="status">
          {message}
        </p>
      ))}
      <div className="tabs">
        {Object.entries(TABS).map(([name, [text]]) => (
          <a
            key={name}
            href={to('application', { name: app, tab: name })}
            aria-current={name === tab}
          >
            {text}
          </a>
        ))}
      </div>
      {tab === 'calls' && <Calls {...part} {...{ resource, since, rulesVersion }} />}
      {tab === 'resources' && <Resources {...part} machines={value?.machines ?? []} />}
      {stored.value && tab === 'rules' && <Rules {...part} machines={value?.machines ?? []} />}
      {value && tab === 'machines' && <Machines app={value} q={q} />}
    </Page>
  )
}

/**
 * Returns undefined until `version` differs from its first known value, so that the arrival of that
 * first value does not trigger another read.
 */
function useLaterVersion(version: string | undefined): string | undefined {
  const first = useRef(version)
  first.current ??= version
  return version === first.current ? undefined : version
}

function leadOf({ machines, rules }: SentinelApp): string {
  if (machines.length === 0) return 'No machine reports under this name.'
  const healthy = machines.filter((machine) => machine.healthy)
  const behind = healthy.filter(({ delivery }) => delivery !== 'current').length
  const health = `${number(healthy.length)} of ${count(machines.length, 'machine')} healthy.`
  if (rules.length === 0) return `${health} No rules are stored, so machines keep their own.`
  if (behind > 0) return `${health} ${number(behind)} of them may lack the stored rules.`
  return healthy.length === 0 ? health : `${health} Each has the stored rules.`
}
