/**
 * The machines of all namespaces.
 *
 * @module
 */

import type { Resource, RollState } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { useVersion } from '../live/roll.ts'
import { api } from '../live/session.ts'
import { useList } from '../live/use-read.ts'
import { Card, Filter, Page } from '../parts/page.tsx'
import { to, type Params } from '../parts/route.ts'
import { State } from '../parts/squares.tsx'
import { Table, type Column } from '../parts/table.tsx'
import { Command, count, number } from '../parts/text.tsx'
import { nameOf, toResource } from './resources.tsx'

const type = 'machine'
const STATES = new Map<string | undefined, RollState>([
  ['online', 'up'],
  ['dead', 'gone'],
])

const COLUMNS: readonly Column<Resource>[] = [
  { title: 'Machine', cell: (machine) => <a href={toResource(machine)}>{nameOf(machine)}</a> },
  {
    title: 'Status',
    cell: ({ properties: { status } }) =>
      status && <State state={STATES.get(status) ?? 'out_of_service'}>{status}</State>,
  },
  { title: 'Address', look: 'wide', cell: ({ properties: { ip } }) => <code>{ip}</code> },
  { title: 'Namespace', cell: ({ ns }) => <a href={to('namespaces', { ns })}>{ns}</a> },
]

export function MachinesPage({ q }: Params): ReactNode {
  const machines = useList<Resource>(
    () =>
      q ? api().everyHit({ type, value: q, mode: 'contains' }) : api().resources.every({ type }),
    [q, useVersion('namespaces')],
  )
  const { value, more } = machines
  const online = value?.filter(({ properties }) => properties['status'] === 'online').length ?? 0
  return (
    <Page
      title="Machines"
      lead={
        value && (
          <>
            <b>{number(online)}</b> of {more && 'the first '}
            {count(value.length, 'machine')} online.
          </>
        )
      }
      actions={<Filter label="Search machines" />}
      aside={
        <Card title="Add a machine">
          <p>The agent registers its machine, and the services that listen there.</p>
          <Command verb="agent" />
        </Card>
      }
    >
      <Table
        label="Machines"
        rows={machines}
        columns={COLUMNS}
        keyOf={toResource}
        empty="No machine matches."
      />
    </Page>
  )
}
