import type { SentinelMetrics } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { some } from '../../parts/text.tsx'

/** Warns of the machines that report the metric log of another process. */
export function SharedLogs({ missing }: Pick<SentinelMetrics, 'missing'>): ReactNode {
  const shared = missing.filter(({ sharedLog }) => sharedLog)
  return (
    shared[0] && (
      <p className="notice" role="status">
        {some(shared.map(({ machine }) => machine))}: {shared[0].reason}
      </p>
    )
  )
}
