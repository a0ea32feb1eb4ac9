/**
 * Instances that have disappeared, and those that protection keeps.
 *
 * @module
 */

import { originalName, type GoneInstance, type ServiceRoll } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { writing } from '../../live/identity.ts'
import { api } from '../../live/connection.ts'
import { now } from '../../live/use-read.ts'
import { upCountOf } from '../../model/health.ts'
import { Action } from '../../parts/action.tsx'
import { Card } from '../../parts/page.tsx'
import { to, toInstance } from '../../parts/route.ts'
import { Ago, count, span } from '../../parts/text.tsx'
import { Affected } from '../consumers/affected.tsx'

export const GONE_REASONS: Readonly<Record<GoneInstance['reason'], string>> = {
  cancelled: 'was cancelled',
  evicted: 'no heartbeat was accepted in time',
  hidden: 'no node reports it any more',
}

export function GoneLately({
  services,
  limit = 8,
}: {
  readonly services: readonly ServiceRoll[]
  readonly limit?: number
}): ReactNode {
  const all = services.flatMap(({ env, service, gone }) =>
    gone.slice(0, limit).map((instance) => ({ env, service, ...instance })),
  )
  return (
    <Card title="Gone lately">
      {all.length === 0 && <p className="soft">No instance has left in the last 15 minutes.</p>}
      <ol className="events">
        {all
          .sort((left, right) => right.at - left.at)
          .slice(0, limit)
          .map((gone) => (
            <li key={toInstance(gone)}>
              <Ago at={gone.at} />
              <div>
                <a href={toInstance(gone)}>
                  {originalName(gone.service)} {originalName(gone.id)}
                </a>
                <small>{GONE_REASONS[gone.reason]}</small>
              </div>
            </li>
          ))}
      </ol>
    </Card>
  )
}

export function Protection({
  roll: { env, service, protected: state, groups },
}: {
  readonly roll: ServiceRoll
}): ReactNode {
  const left = now.useOnly((nowMs) => span((state?.endsAt ?? 0) - nowMs))
  if (!state) return undefined
  const held = count(state.held, 'instance')
  const isIsolated = state.reason === 'isolated'
  return (
    <div className="notice">
      <span>
        Protection keeps {held} of{' '}
        <a href={to('service', { env, service })}>{originalName(service)}</a> listed for up to{' '}
        {left}, although their heartbeats are missing:{' '}
        {isIsolated
          ? 'this node is cut off'
          : 'so many missing heartbeats at once suggest a network failure or a refused token'}
        .
      </span>
      {!isIsolated && (
        <Action
          needs={writing('services', service, { env })}
          label="Let them go"
          effect={`This ends the protection of ${originalName(service)}, and removes ${held}. Instances that are still running return when their clients register again.`}
          run={() => api().protect(service, 'end', { env })}
          done={`Ended the protection of ${originalName(service)}.`}
        >
          {upCountOf({ groups }) === 0 && <Affected env={env} service={service} />}
        </Action>
      )}
    </div>
  )
}
