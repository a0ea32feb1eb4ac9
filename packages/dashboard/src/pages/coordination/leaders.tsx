/**
 * The leaders of elections and the owners of locks, with the keys that sessions hold.
 *
 * @module
 */

import type { HeldKey, LockSummary } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { useVersion } from '../../live/roll.ts'
import { api } from '../../live/connection.ts'
import { useList } from '../../live/use-read.ts'
import { Page } from '../../parts/page.tsx'
import { to } from '../../parts/route.ts'
import { Table, type Column } from '../../parts/table.tsx'
import { Ago } from '../../parts/text.tsx'
import { HELD_KEY, SessionLink } from './sessions.tsx'

const COLUMNS: readonly Column<LockSummary>[] = [
  { title: 'Name', cell: ({ name }) => <b>{name}</b> },
  {
    title: 'Holder',
    cell: ({ owner, lease }) => <a href={to('lease', { id: String(lease) })}>{owner}</a>,
  },
  { title: 'Fencing token', look: 'wide', cell: ({ token }) => token },
  {
    title: 'Asked for it',
    width: '7rem',
    look: 'end wide',
    cell: ({ since }) => <Ago at={since} />,
  },
  { title: 'Waiting', width: '5rem', look: 'end', cell: ({ waiting }) => waiting },
]

const KEY_COLUMNS: readonly Column<HeldKey>[] = [
  HELD_KEY,
  { title: 'Session', cell: ({ session }) => <SessionLink {...session} /> },
  { title: 'Node', look: 'wide', cell: ({ session }) => session.node },
]

export function LeadersPage(): ReactNode {
  const version = useVersion('elections')
  const leaders = useList(everyLeader, [version])
  const locks = useList(() => api().locks.every(), [version])
  const keys = useList(() => api().holders.everyKey(), [useVersion('keys')])
  const hasKeys = keys.value?.length !== 0
  return (
    <Page
      title="Leaders and locks"
      lead="Each leadership or lock is held by one process at a time. To force a handover, open the holder, and revoke the lease or end the session. Each new holder gets a higher fencing token, which lets other systems reject requests from an earlier holder."
    >
      <h2>Leaders</h2>
      <Table
        label="Leaders"
        rows={leaders}
        columns={COLUMNS}
        keyOf={({ name }) => name}
        empty={
          <>
            No election has a candidate. Start one with <code>rollcall leader NAME -- COMMAND</code>
            .
          </>
        }
      />
      <h2>Locks</h2>
      {(locks.value?.length !== 0 || !hasKeys) && (
        <Table
          label="Locks"
          rows={locks}
          columns={COLUMNS}
          keyOf={({ name }) => name}
          empty={
            <>
              No lock is held. Take one with <code>rollcall lock NAME -- COMMAND</code>.
            </>
          }
        />
      )}
      {hasKeys && (
        <Table
          label="Keys that sessions hold"
          rows={keys}
          columns={KEY_COLUMNS}
          keyOf={({ key }) => key}
        />
      )}
    </Page>
  )
}

async function* everyLeader(): AsyncIterable<LockSummary> {
  for await (const { name, leader, candidates } of api().elections.every()) {
    yield { ...leader, name, owner: leader.candidate, waiting: candidates - 1 }
  }
}
