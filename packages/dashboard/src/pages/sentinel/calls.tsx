/**
 * The charts of an application's calls.
 *
 * @module
 */

import type { SentinelMetrics } from '@rollcall/protocol'
import { useState, type ReactNode } from 'react'
import { readKeptMetrics, readMetrics } from '../../live/sentinel.ts'
import { useEvery, useRead } from '../../live/use-read.ts'
import { Failure } from '../../parts/page.tsx'
import { to } from '../../parts/route.ts'
import { count, some } from '../../parts/text.tsx'
import { CHARTS, ResourceCards, type CallsProps } from './cards.tsx'
import { KeptCalls } from './kept-calls.tsx'
import { SharedLogs } from './shared-logs.tsx'

const METRICS_MS = 2_000
/**
 * The value of the parameter `since` for each time range, and the range's label. The calls of the
 * first range are read from the machines.
 */
const RANGES = new Map([
  ['', '5 minutes'],
  ['1h', '1 hour'],
  ['24h', '1 day'],
  ['7d', '1 week'],
])

/** The tab with the charts of calls. If the filter has a text, the chosen `resource` is ignored. */
export function Calls(asked: Omit<CallsProps, 'range'>): ReactNode {
  const { app: name, q } = asked
  const resource = q ? '' : asked.resource
  const since = RANGES.has(asked.since) ? asked.since : ''
  const View = since ? KeptCalls : LiveCalls
  return (
    <>
      <div className="ranges">
        <div className="tabs" role="group" aria-label="Time range">
          {Array.from(RANGES, ([one, text]) => (
            <a
              key={one}
              href={to('application', { name, resource, q, since: one })}
              aria-current={one === since}
            >
              {text}
            </a>
          ))}
        </div>
        {resource && <a href={to('application', { name, since })}>Show all resources</a>}
      </div>
      <View key={since} {...asked} {...{ resource, since }} range={RANGES.get(since) ?? ''} />
    </>
  )
}

function LiveCalls(props: CallsProps): ReactNode {
  const { app, q, resource, rulesVersion } = props
  const [limit, setLimit] = useState(CHARTS)
  const { value, error } = useRead(
    () => readMetrics(app, { search: q.trim(), resource, limit }),
    [q, limit, useEvery(METRICS_MS)],
  )
  // If this read fails, the charts only lack their marks.
  const kept = useRead(() => readKeptMetrics(app, { since: '5m', limit: 1 }), [rulesVersion])
  if (!value) return <Failure error={error} />
  const { resources, total, missing, stopped } = value
  const summed = missing.length > 0 ? 'the machines' : count(value.machines, 'machine')
  return (
    <>
      <Missing missing={missing} from="the sums" />
      {stopped && (
        <p className="notice" role="status">
          The sums lack the calls of stopped machines: {some(stopped)}
        </p>
      )}
      <p className="soft">
        {resources.length === 0 && !resource
          ? `No ${q && 'matching '}resource has had calls in the last five minutes.`
          : `The last five minutes, summed over ${summed}. A limit applies to each machine.`}
        {total > resources.length &&
          ` These are the ${resources.length} busiest of ${count(total, 'resource')}.`}
      </p>
      <ResourceCards
        {...props}
        {...{ resources, total, limit, setLimit }}
        span={{ from: value.from, to: value.to, stepMs: 1_000 }}
        changes={kept.value?.changes ?? []}
      />
    </>
  )
}

type MissingProps = Pick<SentinelMetrics, 'missing'> & { readonly from: string }

export function Missing({ missing, from }: MissingProps): ReactNode {
  return (
    <>
      <SharedLogs missing={missing} />
      <Absent missing={missing.filter(({ sharedLog }) => !sharedLog)} from={from} />
    </>
  )
}

function Absent({ missing, from }: MissingProps): ReactNode {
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
