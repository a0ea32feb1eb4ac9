/**
 * The resources of an application, and the charts of their calls.
 *
 * @module
 */

import type { SentinelMetrics, SentinelResources, SentinelRules } from '@rollcall/protocol'
import { useState, type ReactNode } from 'react'
import { useMay, writing } from '../../live/identity.ts'
import { readMetrics, readResources } from '../../live/sentinel.ts'
import { useEvery, useRead } from '../../live/use-read.ts'
import { everySecond } from '../../model/chart.ts'
import { resourceOf } from '../../model/rule-form.ts'
import { ruleSentence } from '../../model/rule-sentence.ts'
import { Chart } from '../../parts/chart.tsx'
import { Failure } from '../../parts/page.tsx'
import { to } from '../../parts/route.ts'
import { useSteadyRows } from '../../parts/steady-rows.ts'
import { Table, type Column } from '../../parts/table.tsx'
import { count, number, some } from '../../parts/text.tsx'
import { AddRule } from './editor.tsx'

export interface TabProps {
  readonly app: string
  /** The text in the filter. */
  readonly q: string
  readonly stored: readonly SentinelRules[]
}

const METRICS_MS = 2_000
const RESOURCES_MS = 10_000
const CHARTS = 6
const CHARTS_MAX = 48
const RESOURCES_MAX = 1_000
const NONE: SentinelMetrics['resources'] = []

/** A filter replaces the chosen `resource`. */
export function Calls({ app, q, stored, ...chosen }: TabProps & { resource: string }): ReactNode {
  const resource = q ? '' : chosen.resource
  const [limit, setLimit] = useState(CHARTS)
  const { value, error } = useRead(
    () => readMetrics(app, { search: q.trim(), resource, limit }),
    [q, limit, useEvery(METRICS_MS)],
  )
  const { all, hold, release } = useSteadyRows(value?.resources ?? NONE, (one) => one.resource)
  if (!value) return <Failure error={error} />
  const summed = value.missing.length > 0 ? 'the machines' : count(value.machines, 'machine')
  const hasMore = value.total > all.length
  return (
    <div onPointerMove={hold} onPointerLeave={release}>
      <Missing missing={value.missing} from="the sums" />
      <p className="soft">
        {all.length === 0 && !resource
          ? `No ${q && 'matching '}resource has had calls in the last five minutes.`
          : `The last five minutes, summed over ${summed}. A limit applies to each machine.`}
        {hasMore && ` These are the ${all.length} busiest of ${count(value.total, 'resource')}.`}
      </p>
      {(resource && all.length === 0 ? [{ resource, points: [] }] : all).map((one) => {
        const points = everySecond(one.points, value)
        return (
          <section key={one.resource} className="card">
            <div className="titled">
              <h2>
                <bdi>{one.resource}</bdi>
                <small>{rulesOn(one.resource, stored)}</small>
              </h2>
              <AddRule
                {...{ app }}
                kind="flow"
                resource={one.resource}
                label="Limit this resource"
              />
            </div>
            <div className="charts">
              <Chart
                title="Calls a second"
                series={['passed', 'blocked', 'failed']}
                points={points}
              />
              <Chart title="Mean response time" series={['responseMs']} points={points} />
            </div>
          </section>
        )
      })}
      {hasMore && limit < CHARTS_MAX && (
        <button onClick={() => setLimit(2 * limit)}>Show more</button>
      )}
    </div>
  )
}

export function Resources({ app, q, stored }: TabProps): ReactNode {
  const { value, error } = useRead(
    () => readResources(app, { search: q.trim(), limit: RESOURCES_MAX }),
    [q, useEvery(RESOURCES_MS)],
  )
  const mayWrite = useMay()(writing('sentinel', app))
  const columns: readonly Column<SentinelResources['resources'][number]>[] = [
    {
      title: 'Resource',
      cell: ({ resource }) => <a href={to('application', { name: app, resource })}>{resource}</a>,
    },
    { title: 'Rules', look: 'wide', cell: ({ resource }) => rulesOn(resource, stored) },
    {
      title: 'Limit',
      width: '6rem',
      look: 'end',
      cell: ({ resource }) => (
        <div className="actions">
          <AddRule {...{ app, resource }} kind="flow" label="Limit" />
        </div>
      ),
    },
  ]
  return (
    <>
      <Missing missing={value?.missing ?? []} from="this list" />
      <Table
        label="Resources"
        rows={{ value: value?.resources, error }}
        columns={mayWrite ? columns : columns.slice(0, -1)}
        keyOf={({ resource }) => resource}
        empty={q ? 'No resource matches.' : 'A resource appears after its first call.'}
      />
      {value && value.total > value.resources.length && (
        <p className="empty">
          These are the first {number(value.resources.length)} of {number(value.total)}. The filter
          finds the others.
        </p>
      )}
    </>
  )
}

function rulesOn(resource: string, stored: readonly SentinelRules[]): string {
  const sentences = stored.flatMap(({ kind, rules }) =>
    rules.filter((rule) => resourceOf(rule) === resource).map((rule) => ruleSentence(kind, rule)),
  )
  return sentences.join('. ')
}

function Missing({
  missing,
  from,
}: Pick<SentinelMetrics, 'missing'> & { from: string }): ReactNode {
  const byReason = new Map<string, string[]>()
  for (const { machine, reason } of missing) {
    byReason.set(reason, [...(byReason.get(reason) ?? []), machine])
  }
  return (
    missing.length > 0 && (
      <details className="notice missing">
        <summary>
          Missing from {from}, wholly or in part: {some(missing.map(({ machine }) => machine))}
        </summary>
        {Array.from(byReason, ([reason, machines]) => (
          <p key={reason}>
            <b>{machines.join(', ')}</b>: {reason}
          </p>
        ))}
      </details>
    )
  )
}
