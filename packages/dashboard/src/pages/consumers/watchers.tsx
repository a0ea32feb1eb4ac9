/**
 * The clients that watch a key, and whether its current version has been sent to them.
 *
 * @module
 */

import { useMemo, type ReactNode } from 'react'
import type { KeyWatchers } from '@rollcall/protocol'
import { api } from '../../live/connection.ts'
import { useMay, writing } from '../../live/identity.ts'
import { status } from '../../live/roll.ts'
import { now, useRead, type Read } from '../../live/use-read.ts'
import { State } from '../../parts/squares.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { count, number, quoted } from '../../parts/text.tsx'
import { CALLERS_MS, Caveats, keyed, LastSeen, ServicesOf } from './callers.tsx'

type Watcher = KeyWatchers['watchers'][number]

/** Deliveries cause no events, so a page reads often for a while after it has seen a new version. */
const ARRIVAL = { everyMs: 2_000, forMs: 30_000 }

/** `revision` is that of the key. The answer for an earlier one does not say who has this one. */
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

/** For the name of the tab: `3`, or `2 of 3` while a watcher lacks the current version. */
export function arrivalOf(answer: KeyWatchers | undefined): string | undefined {
  if (!answer) return undefined
  const { watchers, total } = answer
  const sent = watchers.filter(({ current }) => current).length
  const isBehind = watchers.length === total && watchers.some(({ current }) => current === false)
  return isBehind ? `${number(sent)} of ${number(total)} current` : number(total)
}

export function Watchers({
  name,
  value,
  error,
}: Read<KeyWatchers> & { readonly name: string }): ReactNode {
  const mayRead = useMay()(writing('keys', name))
  const env = status.useOnly((node) => node?.env)
  if (!mayRead) return <p className="soft">Only those who may write this key see who watches it.</p>
  const { watchers = [], total = 0 } = value ?? {}
  const unknown = watchers.filter(({ current }) => current === undefined).length
  return (
    <>
      {total > 0 && (
        <p role="status">
          {count(total, 'client')} in the last day. The current version has been sent to{' '}
          {number(watchers.filter(({ current }) => current).length)} of{' '}
          {watchers.length < total ? `the latest ${number(watchers.length)}` : 'them'}.
          {unknown > 0 && ` For ${number(unknown)}, the nodes cannot tell.`}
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
      cell: ({ current }) =>
        current === undefined ? (
          <span className="soft">unknown</span>
        ) : (
          <State state={current ? 'up' : 'starting'}>{current ? 'sent' : 'not sent'}</State>
        ),
    },
    { title: 'Last seen', width: '6rem', look: 'end', cell: (one) => <LastSeen {...one} /> },
  ]
}
