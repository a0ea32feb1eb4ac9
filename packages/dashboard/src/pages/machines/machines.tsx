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
import { inNaturalOrder } from '../../model/inventory/natural-order.ts'
import { parseFilter } from '../../model/inventory/row-filter.ts'
import { propertyNamesOf } from '../../model/inventory/rows.ts'
import {
  machinesOf,
  rankOfMachine,
  textsOfMachine,
  withFailures,
  type ListedMachine,
} from '../../model/machines.ts'
import { byRank } from '../../model/order.ts'
import { CommandCard, Filter, Page } from '../../parts/page.tsx'
import { to, type Params } from '../../parts/route.ts'
import { State } from '../../parts/squares.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { Command, count, number, quoted, some } from '../../parts/text.tsx'
import { AddResource } from '../resources/resource-form.tsx'
import { readAll, Transfer, type ExportPart } from '../transfer/transfer.tsx'
import {
  CountGaps,
  InstancesUp,
  MachineDrains,
  useInstanceCounts,
  type InstanceCounts,
} from './instance-counts.tsx'

const type = 'machine'
const STATES = new Map<string | undefined, RollState>([
  ['online', 'up'],
  ['dead', 'gone'],
])

const columnsOf = (counts: InstanceCounts | undefined): readonly Column<ListedMachine>[] => [
  {
    title: 'Machine',
    cell: ({ hostname }) => <a href={to('machine', { name: hostname })}>{hostname}</a>,
  },
  {
    title: 'Status',
    width: 'clamp(7rem, 15vw, 24rem)',
    cell: (machine) => (
      <>
        <MachineState status={machine.status} />
        {machine.failing.length > 0 && (
          <small className="reason">failing: {some(machine.failing)}</small>
        )}
        <MachineDrains counts={counts} hostname={machine.hostname} />
      </>
    ),
  },
  {
    title: 'Instances',
    width: '7rem',
    cell: ({ hostname }) => <InstancesUp counts={counts} hostname={hostname} />,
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

export function MachineState({ status }: { readonly status: string | undefined }): ReactNode {
  if (!status) return <span className="soft">unknown</span>
  return <State state={STATES.get(status) ?? 'out_of_service'}>{status}</State>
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
      value && inNaturalOrder(machinesOf([...value, ...(hits ?? [])]), ({ hostname }) => hostname),
    [value, hits],
  )
  const services = roll.use()
  const machines = useMemo(
    () => known && withFailures(known, services?.values() ?? []),
    [known, services],
  )
  const rows = useMemo(
    () => machines && byRank(filterMachines(machines, q), rankOfMachine),
    [machines, q],
  )
  const counts = useInstanceCounts()
  const columns = useMemo(() => columnsOf(counts.value), [counts.value])
  return (
    <Page
      title="Machines"
      lead={machines && <Lead machines={machines} isAll={!more} />}
      actions={
        <>
          <Filter label="Filter machines" />
          <AddResource ns="" label="Add machine" />
          <Transfer ns="" types={[type]} part={q ? filteredPart(q) : undefined} />
          <a href={to('namespaces', { type, q })}>Select and edit</a>
        </>
      }
      aside={
        <CommandCard title="With the agent">
          <p>The agent registers its machine, and the services that listen there.</p>
          <Command verb="agent" />
        </CommandCard>
      }
    >
      <CountGaps {...counts} />
      <Table
        label="Machines"
        rows={{ value: rows, error, more }}
        columns={columns}
        keyOf={({ hostname }) => hostname}
        empty="No machine matches."
      />
    </Page>
  )
}

function filterMachines(machines: readonly ListedMachine[], typed: string): ListedMachine[] {
  const names = typed ? propertyNamesOf(machines.flatMap(({ resources }) => resources)) : []
  const { words, meetsConditions } = parseFilter(typed, names)
  return machines
    .filter(({ resources }) => resources.some(meetsConditions))
    .filter(matcher(words.join(' '), textsOfMachine))
}

function filteredPart(typed: string): ExportPart {
  return {
    text: `the machines that match the filter ${quoted(typed)}`,
    async read() {
      const all = machinesOf(await readAll(api().resources.every({ type })))
      const machines = withFailures(all, roll.value?.values() ?? [])
      return filterMachines(machines, typed).flatMap(({ resources }) => resources)
    },
  }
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
