/**
 * All leases, and one lease with its keys.
 *
 * @module
 */

import type { LeaseSummary } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { useMay, writing } from '../live/identity.ts'
import { useTotal, useVersion } from '../live/roll.ts'
import { api } from '../live/session.ts'
import { useEvery, useFiltered, useRead } from '../live/use-read.ts'
import { Action } from '../parts/action.tsx'
import { Filter, Page } from '../parts/page.tsx'
import { to, type Params } from '../parts/route.ts'
import { Table, type Column } from '../parts/table.tsx'
import { count, span } from '../parts/text.tsx'

/** Renewals are no changes, so the remaining time is read at this interval. */
const REMAINING_MS = 5_000

const COLUMNS: readonly Column<LeaseSummary>[] = [
  {
    title: 'Lease',
    cell: ({ id, name }) => <a href={to('lease', { id: String(id) })}>{name || id}</a>,
  },
  { title: 'Id', look: 'wide', cell: ({ id }) => id },
  { title: 'Protocol', look: 'wide', cell: ({ kind }) => kind },
  { title: 'Ttl', width: '6rem', look: 'end', cell: ({ ttlMs }) => span(ttlMs) },
]
const KEYS: readonly Column<string>[] = [
  { title: 'Key', cell: (name) => <a href={to('key', { name })}>{name}</a> },
]

export function LeaseLink({ id }: { readonly id: number }): ReactNode {
  return <a href={to('lease', { id: String(id) })}>{id}</a>
}

export function LeasesPage({ q: name = '' }: Params): ReactNode {
  const leases = useFiltered<LeaseSummary>(
    {
      typed: name,
      all: () => api().leases.every(),
      indexed: [() => api().leases.every({ name }), 'the start of a name'],
      textsOf: (lease) => [lease.name, lease.id, lease.kind, span(lease.ttlMs)],
      keyOf: ({ id }) => id,
    },
    [useVersion('leases')],
  )
  const all = useTotal('leases')
  const scope =
    all === undefined ? 'The leases that you may read' : `The catalog has ${count(all, 'lease')}`
  return (
    <Page
      title="Leases"
      lead={`${scope}. Keys, locks and shards end with their lease.`}
      actions={<Filter label="Filter leases" />}
    >
      <Table
        label="Leases"
        rows={leases}
        columns={COLUMNS}
        keyOf={({ id }) => id}
        empty="No lease matches."
      />
    </Page>
  )
}

export function LeasePage({ id = '' }: Params): ReactNode {
  const { value: lease, error } = useRead(
    () => api().leases.get(Number(id)),
    [useVersion('leases'), useVersion('keys'), useEvery(REMAINING_MS)],
  )
  // Only an operator sees the leases of other principals.
  const may = useMay()
  const own = (['keys', 'coordination'] as const).map((area) =>
    writing(area, '', { below: 'some' }),
  )
  const revoking = own.find(may) ?? writing('operator', '')
  return (
    <Page
      title={lease?.name || `Lease ${id}`}
      above={<a href={to('leases')}>Leases</a>}
      lead={
        lease &&
        `Lease ${id} ends in ${span(lease.remainingMs)} unless it is renewed. Its ttl is ${span(lease.ttlMs)}.`
      }
      actions={
        lease && (
          <Action
            needs={revoking}
            label="Revoke"
            effect={`This ends the lease and deletes ${count(lease.keys.length, 'key')}. Its locks, leads and shards go to other processes, possibly before its holder has stopped.`}
            run={async () => {
              await api().leases.revoke(lease.id)
              location.assign(to('leases'))
              return `Revoked lease ${id}.`
            }}
          />
        )
      }
    >
      <Table
        label="Keys"
        rows={{ value: lease?.keys, error }}
        columns={KEYS}
        keyOf={(key) => key}
        empty="It has no keys."
      />
    </Page>
  )
}
