/**
 * One machine: its services with their checks, and its places in the catalog.
 *
 * @module
 */

import { useEffect, useRef, type ReactNode } from 'react'
import {
  machineTimeMsOf,
  originalName,
  MACHINE_GAP_TEXTS,
  trafficStateOf,
  type Instance,
  type MachineView,
  type Resource,
} from '@rollcall/protocol'
import { api } from '../../live/connection.ts'
import { serviceKey } from '../../live/hub.ts'
import { readingSome, useMay } from '../../live/identity.ts'
import { roll, useVersion } from '../../live/roll.ts'
import { useEvery, useList, useRead, type Read } from '../../live/use-read.ts'
import { READING_AGENTS, STATUS_LAG } from '../../model/agent.ts'
import { isDrained, keyOfInstance } from '../../model/drain.ts'
import { matcher, type Texts } from '../../model/filter.ts'
import {
  checksOf,
  FAILING,
  rankOfInstance,
  textsOfInstance,
  withOverdue,
  type ShownInstance,
} from '../../model/health.ts'
import { shownProperties } from '../../model/inventory/shown-values.ts'
import { machinesOf, type InventoryMachine } from '../../model/machines.ts'
import { byRank } from '../../model/order.ts'
import { Badges, overdueText, Status } from '../../parts/instance.tsx'
import { Card, Facts, Filter, Page } from '../../parts/page.tsx'
import { RecentChanges } from '../../parts/recent-changes.tsx'
import { refine, to, toInstance, toResource, type Params } from '../../parts/route.ts'
import { Table, type Column } from '../../parts/table.tsx'
import { Ago, count, number } from '../../parts/text.tsx'
import { History } from '../resources/history.tsx'
import { EditResource } from '../resources/resource-form.tsx'
import { DrainNote } from './drain-note.tsx'
import { DrainActions } from './drain.tsx'
import { AgentNotice, Ended, useAgentState } from './ended.tsx'
import { MachineState } from './machine-state.tsx'
import { Uncertain } from './uncertain.tsx'

/**
 * The polling interval for new services. The stream does not say on which machine a service starts.
 */
const NEW_SERVICES_MS = 3_000
const DEAD_SINCE = 'deadSince'
const NO_CHECK = 'no check'
const NONE_REMEMBERED =
  'No earlier instance is listed either. The node remembers them for at most two hours.'

const COLUMNS: readonly Column<ShownInstance>[] = [
  {
    title: 'Service',
    cell: (instance) => (
      <>
        <a href={toInstance(instance)}>{originalName(instance.service)}</a>
        <small>
          <bdi>{originalName(instance.id)}</bdi> in {originalName(instance.env)}
        </small>
        <Badges instance={instance} />
      </>
    ),
  },
  {
    title: 'Status and checks',
    width: 'clamp(12rem, 22vw, 28rem)',
    cell: (instance) => <Status instance={instance} />,
    note: checksText,
  },
  { title: 'Address', look: 'wide', cell: ({ addresses }) => <code>{addresses[0]}</code> },
]

export function MachinePage({ name = '', q = '' }: Params): ReactNode {
  const may = useMay()
  const seesServices = may(readingSome('services'))
  const seesCatalog = may(readingSome('namespaces'))
  const { value: found, error } = useInstancesOn(name)
  const catalog = useList<Resource>(
    () => (seesCatalog ? api().everyHit({ type: 'machine', key: 'hostname', value: name }) : []),
    [name, useVersion('namespaces')],
  )
  const services = roll.use()
  const [machine] = machinesOf(catalog.value ?? [])
  const instances = found?.instances
    .map((instance) => withOverdue(instance, services?.get(serviceKey(instance))))
    .sort((left, right) =>
      left.service < right.service ? -1 : Number(left.service > right.service),
    )
  const matches = matcher(q, textsOf)
  return (
    <Page
      title={name}
      above={seesCatalog && <a href={to('machines')}>Machines</a>}
      lead={
        <>
          <Death machine={machine} />
          {instances && <Lead instances={instances} isAll={!found?.more} />}
        </>
      }
      error={catalog.error}
      actions={
        found && (
          <>
            {found.instances.length > 0 && <Filter label="Filter services" />}
            <DrainActions machine={found} />
          </>
        )
      }
      aside={seesCatalog && catalog.value && <About machine={machine} found={found} />}
    >
      {found && <Notices machine={found} />}
      <RecentChanges of={{ machine: name }} />
      {seesServices ? (
        <Table
          label="Services"
          rows={{ value: instances && byRank(instances.filter(matches), rankOfInstance), error }}
          columns={COLUMNS}
          keyOf={keyOfInstance}
          empty={instances?.length ? 'No service matches.' : !found?.ended && NONE_REMEMBERED}
        />
      ) : (
        <p className="empty">You may not read services.</p>
      )}
      {found?.ended && <Ended instances={found.ended} />}
      {found && <Uncertain rows={found.uncertain} />}
      {seesCatalog && (
        <>
          <h2>History</h2>
          <History type="machine" name={name} />
        </>
      )}
    </Page>
  )
}

function Notices({ machine }: { readonly machine: MachineView }): ReactNode {
  const { gaps, drains, unconfirmed } = machine
  return (
    <>
      <AgentNotice machine={machine} />
      {gaps.map((gap) => (
        <p key={gap} className="notice">
          {MACHINE_GAP_TEXTS[gap]}
        </p>
      ))}
      {drains?.map((drain) => (
        <p key={`${drain.sinceMs} ${drain.principal} ${drain.reason}`} className="notice">
          <DrainNote drain={drain} />
        </p>
      ))}
      {unconfirmed && (
        <p className="notice">
          The inventory has {unconfirmed.join(', ')}, which the agent does not report.
        </p>
      )}
    </>
  )
}

/**
 * Reads again at once when one of the services on the machine changes. If `name` is an address or
 * another spelling, the page changes to the machine's hostname.
 */
function useInstancesOn(name: string): Read<MachineView> {
  const keys = useRef<readonly string[]>([])
  const revisions = roll.useOnly((all) => keys.current.map((key) => all?.get(key)?.revision).join())
  const read = useRead(async () => {
    const found = await api().machines.get(name)
    keys.current = [...new Set(found.instances.map(serviceKey))]
    return found
  }, [revisions, useEvery(NEW_SERVICES_MS)])
  const hostname = read.value?.name ?? name
  useEffect(() => {
    if (hostname !== name) refine({ name: hostname })
  }, [hostname, name])
  return read
}

function textsOf(instance: ShownInstance): Texts {
  return [instance.service, instance.env, checksText(instance), ...textsOfInstance(instance)]
}

function checksText(instance: Instance): string {
  const checks = checksOf(instance)
  if (checks.length > 0) return `checked by ${checks.join(', ')}`
  return instance.checkStates?.length ? '' : NO_CHECK
}

function Death({ machine }: { readonly machine: InventoryMachine | undefined }): ReactNode {
  if (machine?.status !== 'dead') return undefined
  const [atMs] = machine.resources.flatMap(
    ({ type, properties }) => machineTimeMsOf(type, DEAD_SINCE, properties[DEAD_SINCE] ?? '') ?? [],
  )
  return (
    <b>
      Declared dead
      {atMs !== undefined && (
        <>
          {' '}
          <Ago at={atMs} />
        </>
      )}
      .{' '}
    </b>
  )
}

function Lead({
  instances,
  isAll,
}: {
  readonly instances: readonly ShownInstance[]
  readonly isAll: boolean
}): ReactNode {
  if (instances.length === 0) return 'No instance is listed for this machine now.'
  const states = instances.map(trafficStateOf)
  const failing = states.filter((state) => FAILING.includes(state)).length
  const overdue = instances.filter((instance) => instance.overdue).length
  const drained = instances.filter(isDrained).length
  return (
    <>
      <b>{number(states.filter((state) => state === 'up').length)}</b> up of{' '}
      {!isAll && 'the first '}
      {count(instances.length, 'instance')}. {failing > 0 && <b>{number(failing)} failing. </b>}
      {overdue > 0 && <b>{overdueText(overdue)}. </b>}
      {drained > 0 && `${number(drained)} out of service.`}
    </>
  )
}

function About({
  machine,
  found,
}: {
  readonly machine: InventoryMachine | undefined
  readonly found: MachineView | undefined
}): ReactNode {
  const agent = found?.agent
  const { kind } = useAgentState(found)
  const seesAgents = useMay()(READING_AGENTS)
  const isSilent = kind !== 'registered' && kind !== 'unknown'
  return (
    <>
      <Card title="The machine">
        <Facts
          of={{
            Status: machine?.status && <MachineState status={machine.status} isSilent={isSilent} />,
            Address: machine?.addresses.join(' ') || undefined,
            System: agent?.metadata['os'],
            Agent: agent ? <a href={toInstance(agent)}>{kind}</a> : kind,
            Namespaces: machine ? undefined : 'none',
          }}
        />
        {!seesAgents && kind === 'unknown' && machine?.status === 'online' && (
          <p className="soft">{STATUS_LAG}</p>
        )}
      </Card>
      {machine?.resources.map((resource) => (
        <Properties key={resource.ns} resource={resource} />
      ))}
    </>
  )
}

/** A machine has its own properties in each of its namespaces. */
function Properties({ resource }: { readonly resource: Resource }): ReactNode {
  return (
    <section className="card" aria-label={`Properties in ${resource.ns}`}>
      <div className="titled">
        <h2>
          Properties in <a href={toResource(resource)}>{resource.ns}</a>
        </h2>
        <EditResource resource={resource} />
      </div>
      <Facts of={shownProperties(resource)} />
    </section>
  )
}
