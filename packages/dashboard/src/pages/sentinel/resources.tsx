/**
 * The tab with the current figures of an application's resources, as a list or a call tree.
 *
 * @module
 */

import { hasCode } from '@rollcall/client/browser'
import type { SentinelActivity, SentinelMachine } from '@rollcall/protocol'
import { useEffect, useState, type ReactNode } from 'react'
import { useMay, writing } from '../../live/identity.ts'
import { readActivity, readResources } from '../../live/sentinel.ts'
import { useEvery, useRead } from '../../live/use-read.ts'
import { orderOf, visibleRows, type ActivityRow } from '../../model/activity.ts'
import { Select } from '../../parts/fields.tsx'
import { refine, route, to } from '../../parts/route.ts'
import { Table } from '../../parts/table.tsx'
import { count, number } from '../../parts/text.tsx'
import { Missing } from './calls.tsx'
import type { TabProps } from './cards.tsx'
import { resourceColumns } from './resource-columns.tsx'

interface Listing extends Pick<SentinelActivity, 'total' | 'missing'> {
  readonly resources: readonly ActivityRow[]
  /** Says what the figures cover. */
  readonly caption: string
}

type Query = Readonly<Record<'view' | 'machine' | 'search' | 'sort' | 'order', string>>
type ResourcesProps = TabProps & { readonly machines: readonly SentinelMachine[] }

const ACTIVITY_MS = 2_000
const VIEWS = [
  ['', 'List'],
  ['tree', 'Call tree'],
] as const

export function Resources({ app, q, stored, machines }: ResourcesProps): ReactNode {
  const { mode, id: machine = '', sort: wanted = '' } = route.use().params
  const view = mode === 'tree' ? mode : ''
  const { column, direction } = orderOf(wanted)
  const order = direction === 'ascending' ? 'asc' : 'desc'
  const { value, error } = useRead(
    () => readListing(app, { view, machine, search: q.trim(), sort: column, order }),
    [view, machine, q, wanted, useEvery(ACTIVITY_MS)],
  )
  const [collapsed, setCollapsed] = useState<ReadonlySet<string>>(new Set())
  // A collapsed row would hide the matches of a new filter.
  useEffect(() => setCollapsed(new Set()), [q])
  const onToggle = (id: string): void => {
    const next = new Set(collapsed)
    if (!next.delete(id)) next.add(id)
    setCollapsed(next)
  }
  const mayWrite = useMay()(writing('sentinel', app))
  const none = value?.missing[0]
    ? 'No resource was read.'
    : 'A resource appears after its first call.'
  return (
    <div className="activity">
      <Choices {...{ view, machine, machines }} />
      <Missing missing={value?.missing ?? []} from={view ? 'this tree' : 'this list'} />
      <p className="soft">{value?.caption}</p>
      <Table
        label="Resources"
        rows={{ value: value && visibleRows(value.resources, collapsed), error }}
        columns={resourceColumns({ app, stored, mayWrite, onToggle, column, direction })}
        keyOf={({ id, resource }) => id ?? resource}
        empty={q ? 'No resource matches.' : none}
      />
      {value && value.total > value.resources.length && (
        <p className="empty">
          These are the first {number(value.resources.length)} of {number(value.total)}. Sorting and
          the filter cover all of them.
        </p>
      )}
    </div>
  )
}

function Choices({
  view,
  machine,
  machines,
}: Pick<Query, 'view' | 'machine'> & Pick<ResourcesProps, 'machines'>): ReactNode {
  const { params } = route.use()
  const options = new Map([['', 'All machines']])
  for (const { id, hostname, healthy } of machines)
    if (healthy) options.set(id, `${id} ${hostname}`)
  if (!options.has(machine)) options.set(machine, machine)
  return (
    <div className="ranges">
      <div className="tabs" role="group" aria-label="View">
        {VIEWS.map(([mode, text]) => (
          <a key={mode} href={to('application', { ...params, mode })} aria-current={mode === view}>
            {text}
          </a>
        ))}
      </div>
      <Select
        aria-label="Machine"
        options={options}
        value={machine}
        onChange={(id) => refine({ id })}
      />
    </div>
  )
}

/**
 * Reads the figures. During an upgrade, this node or the nodes that call the machines may know only
 * the names of the resources, which are enough to add rules.
 */
async function readListing(app: string, query: Query): Promise<Listing> {
  const { view, machine, search } = query
  try {
    const activity = await readActivity(app, query)
    const { machines, missing } = activity
    if (machines === 0 && missing.length > 0 && !view && !machine) {
      return { ...(await readResources(app, { search })), missing, caption: '' }
    }
    const scope = machine ? `Only ${machine}` : `Summed over ${count(machines, 'machine')}`
    const caption = `${scope}. Rates are means of three seconds. A limit applies to each machine.`
    return { ...activity, caption: machines === 0 ? '' : caption }
  } catch (thrown) {
    if (!hasCode(thrown, 'route_not_found')) throw thrown
    const caption = 'This node lists only the names, for all machines. Upgrade it to see the rates.'
    return { ...(await readResources(app, { search })), caption }
  }
}
