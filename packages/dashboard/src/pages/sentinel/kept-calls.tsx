/**
 * The charts for the last hour, day or week, drawn from the metrics that fetchers have stored.
 *
 * @module
 */

import { hasCode } from '@rollcall/client/browser'
import { useEffect, useState, type ReactNode } from 'react'
import { readActivity, readKeptMetrics } from '../../live/sentinel.ts'
import { useRead } from '../../live/use-read.ts'
import { finishedSpan, pauseAfter } from '../../model/chart.ts'
import { Card, Failure } from '../../parts/page.tsx'
import { count, span } from '../../parts/text.tsx'
import { CallsCard, CHARTS, ResourceCards, type CallsProps } from './cards.tsx'
import { SharedLogs } from './shared-logs.tsx'

const MANUAL = 'manual/docs/use/sentinel.html#keep-metrics'
const OLD_NODE = {
  message: 'This node shows only the last five minutes. Upgrade it to 0.5.0 or later for more.',
}

export function KeptCalls(props: CallsProps): ReactNode {
  const { app, q, resource, since, range, rulesVersion } = props
  const [limit, setLimit] = useState(CHARTS)
  const [turn, setTurn] = useState(0)
  const read = useRead(async () => {
    const readAtMs = Date.now()
    const kept = await readKeptMetrics(app, { since, search: q.trim(), resource, limit })
    return { ...kept, span: finishedSpan(kept, readAtMs) }
  }, [q, limit, turn, rulesVersion])
  const { value, error } = read
  useEffect(() => {
    const timer = setTimeout(() => setTurn(turn + 1), pauseAfter(value))
    return () => clearTimeout(timer)
  }, [read])
  if (error) return <Failure error={hasCode(error, 'route_not_found') ? OLD_NODE : error} />
  if (!value) return <p className="soft progress">Reading the calls…</p>
  if (value.source === 'none') return <HowToKeep />
  const { points, resources, total, changes, incomplete, lostSeconds } = value
  const shown = { ...props, span: value.span, changes }
  const last = `last ${range.replace('1 ', '')}`
  return (
    <>
      <CurrentSharedLogs app={app} />
      {incomplete && (
        <p className="notice" role="status">
          The sums are not complete yet. {incomplete}
        </p>
      )}
      {lostSeconds > 0 && (
        <p className="notice">
          The sums lack {count(lostSeconds, 'second')} that the fetchers could not get from a
          machine. The fetchers’ log says why.
        </p>
      )}
      {points.length > 0 && (
        <p className="soft">
          The {last} in steps of {span(value.stepMs)}, summed over all machines.
          {changes.length > 0 && ' A mark on the time axis is a change of rules.'}
          {total > resources.length &&
            ` Below the sum are the ${resources.length} busiest of ${count(total, 'resource')}.`}
        </p>
      )}
      {points.length === 0 && !incomplete && (
        <p className="soft">
          No calls {(q || resource) && 'of such a resource '}are stored for the {last}.{' '}
          {(q || resource) && value.source === 'query'
            ? 'If a machine has more than about 500 resources, the calls of its rarely used ones are in the chart of __other__. If no resource has a chart,'
            : 'If there were any,'}{' '}
          check that <a href={MANUAL}>a fetcher is running</a> and writes to the store of this node.
        </p>
      )}
      {points.length > 0 && !resource && (
        <CallsCard {...shown} points={points}>
          <h2>{q ? 'All matching resources' : 'The whole application'}</h2>
        </CallsCard>
      )}
      <ResourceCards {...shown} {...{ resources, total, limit, setLimit }} />
    </>
  )
}

/** Kept metrics come from the same logs as the current activity, so its warning applies to them too. */
function CurrentSharedLogs({ app }: Pick<CallsProps, 'app'>): ReactNode {
  const { value } = useRead(() => readActivity(app, { limit: 1 }), [app])
  return <SharedLogs missing={value?.missing ?? []} />
}

function HowToKeep(): ReactNode {
  return (
    <Card title="This node has no metrics beyond five minutes">
      <p>
        On a single machine, run a fetcher that writes the metrics to a folder, and let the node
        read that folder:
      </p>
      <code className="command">rollcall sentinel fetch --store DIR</code>
      <code className="command">rollcall server --sentinel-store DIR</code>
      <p>For a cluster, keep them in Prometheus or VictoriaMetrics:</p>
      <code className="command">rollcall sentinel fetch --remote-write URL</code>
      <code className="command">rollcall server --sentinel-query URL</code>
      <p>
        <a href={MANUAL}>How to keep metrics</a>
      </p>
    </Card>
  )
}
