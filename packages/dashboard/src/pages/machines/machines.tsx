/**
 * The machines of all namespaces.
 *
 * @module
 */

import type { Resource, RollState } from '@rollcall/protocol'
import { useMemo, type ReactNode } from 'react'
import { roll, useVersion } from '../../live/roll.ts'
import { api } from '../../live/connection.ts'
import { SCAN_MAX, useList } from '../../live/use-read.ts'
import { matcher } from '../../model/filter.ts'
import {
  machinesOf,
  rankOfMachine,
  textsOfMachine,
  withFailures,
  type ListedMachine,
  type InventoryMachine,
} from '../../model/machines.ts'
import { byRank } from '../../model/order.ts'
import { CommandCard, Filter, Page } from '../../parts/page.tsx'
import { to, type Params } from '../../parts/route.ts'
import { State } from '../../parts/squares.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { Command, count, number, some } from '../../parts/text.tsx'
import { AddResource } from '../resources/resource-form.tsx'
import { Transfer } from '../transfer/transfer.tsx'

const type = 'machine'
const STATES = new Map<string | undefined, RollState>([
  ['online', 'up'],
  ['dead', 'gone'],
])

const COLUMNS: readonly Column<ListedMachine>[] = [
  {
    title: 'Machine',
    cell: ({ hostname }) => <a href={to('machine', { name: hostname })}>{hostname}</a>,
  },
  {
    title: 'Status',
    width: 'clamp(12rem, 20vw, 24rem)',
    cell: (machine) => (
      <>
        <MachineState machine={machine} />
        {machine.failing.length > 0 && (
          <small className="reason">failing: {some(machine.failing)}</small>
        )}
      </>
    ),
  },
  { title: 'Address', look: 'wide', cell: ({ addresses }) => <code>{addresses.join(' ')}</code> },
  {
    title: 'Namespaces',
    look: 'wide',
    cell: ({ resources }) =>
      resources.flatMap(({ ns }, at) => [
        at > 0 && ', ',
        <a key={ns} href={to('namespaces', { ns })}>
          {ns}
        </a>,
      ]),
  },
]

export function MachineState({
  machine: { status },
}: {
  readonly machine: InventoryMachine
}): ReactNode {
  return status && <State state={STATES.get(status) ?? 'out_of_service'}>{status}</State>
}

export function MachinesPage({ q = '' }: Params): ReactNode {
  const version = useVersion('namespaces')
  const { value, error, more } = useList<Resource>(
    () => api().resources.every({ type }),
    [version],
    SCAN_MAX,
  )
  // If the page has not read all machines, ask the node to search the rest.
  const sought = more ? q : ''
  const { value: hits } = useList<Resource>(
    () => (sought ? api().everyHit({ type, value: sought, mode: 'contains' }) : []),
    [sought, version],
  )
  const known = useMemo(
    () =>
      value &&
      machinesOf([...value, ...(hits ?? [])]).sort((left, right) =>
        left.hostname < right.hostname ? -1 : 1,
      ),
    [value, hits],
  )
  const services = roll.use()
  const machines = known && withFailures(known, services?.values() ?? [])
  const rows = machines && byRank(machines.filter(matcher(q, textsOfMachine)), rankOfMachine)
  return (
    <Page
      title="Machines"
      lead={machines && <Lead machines={machines} isAll={!more} />}
      actions={
        <>
          <Filter label="Filter machines" />
          <AddResource ns="" label="Add machine" />
          <Transfer ns="" types={[type]} />
        </>
      }
      aside={
        <CommandCard title="With the agent">
          <p>The agent registers its machine, and the services that listen there.</p>
          <Command verb="agent" />
        </CommandCard>
      }
    >
      <Table
        label="Machines"
        rows={{ value: rows, error, more }}
        columns={COLUMNS}
        keyOf={({ hostname }) => hostname}
        empty="No machine matches."
      />
    </Page>
  )
}

function Lead({
  machines,
  isAll,
}: {
  readonly machines: readonly ListedMachine[]
  readonly isAll: boolean
}): ReactNode {
  const online = machines.filter(({ status }) => status === 'online').length
  const failing = machines.filter((machine) => machine.failing.length > 0).length
  return (
    <>
      <b>{number(online)}</b> of {!isAll && 'the first '}
      {count(machines.length, 'machine')} online.{' '}
      {failing > 0 && <b>Services fail on {count(failing, 'machine')}.</b>}
    </>
  )
}
