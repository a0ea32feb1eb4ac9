/**
 * All leases and sessions, and one lease with its keys.
 *
 * @module
 */

import type { Holder } from '@rollcall/protocol'
import { Fragment, type ReactNode } from 'react'
import { useTotal, useVersion } from '../../live/roll.ts'
import { api } from '../../live/connection.ts'
import { useEvery, useFiltered, useRead } from '../../live/use-read.ts'
import { Action } from '../../parts/action.tsx'
import { Filter, Page } from '../../parts/page.tsx'
import { to, type Params } from '../../parts/route.ts'
import { Table, type Column } from '../../parts/table.tsx'
import { count, span } from '../../parts/text.tsx'
import { HELD_KEY, REMAINING_MS, ttlText, useEnding } from './sessions.tsx'

const PAGE_OF = { key: 'key', lock: 'leaders', election: 'leaders', group: 'group' } as const
const ITEMS_SHOWN = 2

const COLUMNS: readonly Column<Holder>[] = [
  {
    title: 'Holder',
    cell: ({ kind, id, name }) => <a href={to(kind, { id })}>{name || id}</a>,
  },
  {
    title: 'Kind',
    look: 'wide',
    cell: ({ kind, protocol, node }) => (
      <>
        {protocol} {kind}
        {node && <bdi> on {node}</bdi>}
      </>
    ),
  },
  { title: 'Owner', width: '8rem', look: 'wide', cell: ({ owner }) => owner },
  { title: 'Holds', cell: (holder) => <HeldItems {...holder} /> },
  { title: 'Time to live', width: '6rem', look: 'end', cell: ttlText },
]

export function LeaseLink({ id }: { readonly id: number }): ReactNode {
  return <a href={to('lease', { id: String(id) })}>{id}</a>
}

function HeldItems({ holds, holdsMore }: Holder): ReactNode {
  const others = holds.length - ITEMS_SHOWN
  return (
    <>
      {holds.slice(0, ITEMS_SHOWN).map(({ kind, name }, at) => (
        <Fragment key={at}>
          {at > 0 && ', '}
          {kind !== 'key' && `${kind} `}
          <a href={to(PAGE_OF[kind], { name })}>
            <bdi>{name}</bdi>
          </a>
        </Fragment>
      ))}
      {others > 0 && (holdsMore ? ' and more' : ` and ${others} more`)}
    </>
  )
}

export function LeasesPage({ q: name = '' }: Params): ReactNode {
  const holders = useFiltered<Holder>(
    {
      typed: name,
      all: () => api().holders.every(),
      indexed: [() => api().holders.every({ name }), 'the start of a name'],
      textsOf: (one) => [
        one.name,
        one.id,
        one.kind,
        one.protocol,
        one.node,
        one.owner,
        ...one.holds.map((held) => held.name),
        ttlText(one),
      ],
      keyOf: ({ id }) => id,
    },
    [useVersion('leases'), useVersion('keys'), useVersion('elections'), useVersion('groups')],
  )
  const [leases, sessions = 0] = [useTotal('leases'), useTotal('sessions')]
  const scope =
    leases === undefined
      ? 'The leases and sessions that you may read'
      : `The catalog has ${count(leases, 'lease')} and ${count(sessions, 'session')}`
  return (
    <Page
      title="Leases and sessions"
      lead={`${scope}. A lease expires when its client stops renewing it. Its keys are then deleted, and its locks and shards are released. Consul clients lock keys with sessions.`}
      actions={<Filter label="Filter leases and sessions" />}
    >
      <Table
        label="Leases and sessions"
        rows={holders}
        columns={COLUMNS}
        keyOf={({ id }) => id}
        empty="No lease or session matches."
      />
    </Page>
  )
}

export function LeasePage({ id = '' }: Params): ReactNode {
  const { value: lease, error } = useRead(
    () => api().leases.get(Number(id)),
    [useVersion('leases'), useVersion('keys'), useEvery(REMAINING_MS)],
  )
  const revoking = useEnding()
  return (
    <Page
      title={lease?.name || `Lease ${id}`}
      above={<a href={to('leases')}>Leases and sessions</a>}
      lead={
        lease &&
        `Lease ${id} expires in ${span(lease.remainingMs)} unless it is renewed. Each renewal lasts ${span(lease.ttlMs)}.`
      }
      actions={
        lease && (
          <Action
            needs={revoking}
            label="Revoke"
            effect={`This ends the lease and deletes ${count(lease.keys.length, 'key')}. Its locks, leaderships and shards go to other processes, possibly before its holder has stopped.`}
            run={() => api().leases.revoke(lease.id)}
            done={`Revoked lease ${id}.`}
            next={to('leases')}
          />
        )
      }
    >
      <Table
        label="Keys"
        rows={{ value: lease?.keys.map((key) => ({ key })), error }}
        columns={[HELD_KEY]}
        keyOf={({ key }) => key}
        empty="It has no keys."
      />
    </Page>
  )
}
