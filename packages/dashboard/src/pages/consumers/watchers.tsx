/**
 * The clients that watch a key, and whether its current version has been sent to them.
 *
 * @module
 */

import { useMemo, type ReactNode } from 'react'
import { arrivalText, type KeyWatchers } from '@rollcall/protocol'
import { api } from '../../live/connection.ts'
import { useMay, writing } from '../../live/identity.ts'
import { status } from '../../live/roll.ts'
import { now, useRead, type Read } from '../../live/use-read.ts'
import { State } from '../../parts/squares.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { count, number, quoted } from '../../parts/text.tsx'
import { CALLERS_MS, Caveats, keyed, LastSeen, ServicesOf } from './callers.tsx'

type Watcher = KeyWatchers['watchers'][number]

/**
 * Deliveries cause no events. So after the page has seen a new version of the key, it polls at the
 * interval `everyMs` for the duration `forMs`.
 */
const ARRIVAL = { everyMs: 2_000, forMs: 30_000 }

/**
 * Polls the watchers of a key. `revision` is the key's current revision. An answer for an earlier
 * revision is discarded, because it does not say which clients have the current value.
 */
export function useWatchers(name: string, revision: number | undefined): Read<KeyWatchers> {
  const isRead = useMay()(writing('keys', name)) && revision !== undefined
  const seenMs = useMemo(Date.now, [revision])
  const tick = now.useOnly((nowMs) =>
    Math.floor(nowMs / (nowMs - seenMs < ARRIVAL.forMs ? ARRIVAL.everyMs : CALLERS_MS)),
  )
  const { value, error } = useRead(
    async () => (isRead ? { revision, answer: await api().kv.watchers(name) } : undefined),
    [isRead, revision, tick],
  )
  return { value: value?.revision === revision ? value?.answer : undefined, error }
}

/**
 * Returns the count for the tab's label: the number of running clients, such as `3`, or `2 of 3
 * current` while a client lacks the current version.
 */
export function arrivalOf(answer: KeyWatchers | undefined): string | undefined {
  if (!answer) return undefined
  if (!answer.arrival) return number(answer.total)
  const { running, current, unknown } = answer.arrival
  const isBehind = current + unknown < running
  return isBehind ? `${number(current)} of ${number(running)} current` : number(running)
}

export function Watchers({
  name,
  value,
  error,
}: Read<KeyWatchers> & { readonly name: string }): ReactNode {
  const mayRead = useMay()(writing('keys', name))
  const env = status.useOnly((node) => node?.env)
  if (!mayRead) return <p className="soft">Only those who may write this key see who watches it.</p>
  const { watchers = [], total = 0, arrival } = value ?? {}
  const stoppedCount = total - (arrival?.running ?? total)
  return (
    <>
      {value && total > 0 && (
        <p role="status">
          {arrivalText(value)}
          {stoppedCount > 0 &&
            ` Not counted: ${count(stoppedCount, 'client')} that stopped watching in the last day.`}
          {watchers.length < total && ` The table shows the first ${number(watchers.length)}.`}
        </p>
      )}
      <Table
        label="Watchers"
        rows={{ value: value && keyed(watchers), error }}
        columns={columnsIn(env)}
        keyOf={({ key }) => key}
        empty="No node remembers a watch of this key."
      />
      {value && value.caveats.length > 0 && (
        <details className="caveats">
          <summary>{value.complete ? 'What it cannot know' : 'The list may be incomplete'}</summary>
          <Caveats of={[value]} />
        </details>
      )}
    </>
  )
}

function Delivery({ running, current }: Watcher): ReactNode {
  if (running === false) return <span className="soft">stopped watching</span>
  if (current === undefined) return <span className="soft">unknown</span>
  return <State state={current ? 'up' : 'starting'}>{current ? 'sent' : 'not sent'}</State>
}

function columnsIn(env: string | undefined): readonly Column<Watcher>[] {
  return [
    {
      title: 'Client',
      cell: (one) => (
        <>
          <ServicesOf caller={one} from={env} />
          <small>{[one.address, one.protocol, one.principal].filter(Boolean).join(', ')}</small>
          {one.prefix !== undefined && (
            <small>
              {one.prefix ? `all keys that start with ${quoted(one.prefix)}` : 'all keys'}
            </small>
          )}
        </>
      ),
    },
    {
      title: 'Current version',
      width: '8rem',
      cell: (one) => <Delivery {...one} />,
    },
    { title: 'Last seen', width: '6rem', look: 'end', cell: (one) => <LastSeen {...one} /> },
  ]
}
