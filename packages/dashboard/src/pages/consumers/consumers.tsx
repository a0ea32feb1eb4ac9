/**
 * The parts of a service's page that show its consumers and its dependencies.
 *
 * @module
 */

import {
  LISTED_CALLERS_MAX,
  originalName,
  TRAFFIC_STATES,
  type Consumer,
  type ServiceRoll,
} from '@rollcall/protocol'
import { useMemo, type ReactNode } from 'react'
import { api } from '../../live/connection.ts'
import { useMay, writing } from '../../live/identity.ts'
import { useEvery, useRead, type Read } from '../../live/use-read.ts'
import { matcher } from '../../model/filter.ts'
import { listed, total, upCountOf } from '../../model/health.ts'
import { Card, CommandCard, Failure } from '../../parts/page.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { Command, count, number, some } from '../../parts/text.tsx'
import { CALLERS_MS, Caveats, keyed, LastSeen, ServicesOf } from './callers.tsx'
import { Neighbourhood, type Usage } from './neighbourhood.tsx'

type Named = Pick<ServiceRoll, 'env' | 'service'>

/** The value is null if the principal may not see the consumers. */
type UsageRead = Read<Usage | null>

/**
 * Polls the consumers and dependencies of a service. Without `withCallers`, it reads the totals
 * instead of the full list of callers.
 */
export function useUsage({ env, service }: Named, withCallers: boolean): UsageRead {
  const mayRead = useMay()(writing('services', service, { env }))
  return useRead(async () => {
    if (!mayRead) return null
    const [consumers, uses] = await Promise.all([
      api().consumers(service, { env, limit: withCallers ? LISTED_CALLERS_MAX : 1 }),
      api().dependencies(service, { env }),
    ])
    return { consumers, uses }
  }, [mayRead, withCallers, useEvery(CALLERS_MS)])
}

export function BrokenDependencies({ usage }: { readonly usage: UsageRead }): ReactNode {
  const broken = usage.value?.uses.dependencies.filter(({ up }) => up === 0) ?? []
  if (broken.length === 0) return undefined
  return (
    <p className="notice">
      It uses {some(broken.map(({ service }) => originalName(service)))}, which{' '}
      {broken.length === 1 ? 'has' : 'have'} no instance up.
    </p>
  )
}

export function Consumers({
  usage: { value, error },
  roll,
  q,
}: {
  readonly usage: UsageRead
  readonly roll: ServiceRoll | undefined
  readonly q: string
}): ReactNode {
  if (error) return <Failure error={error} />
  if (value === undefined) return <p className="empty">Asking all nodes…</p>
  if (value === null)
    return <p className="empty">Only those who may write this service see its consumers.</p>
  const { env, consumers, total: sum, readAll, readAllTotal, nodes } = value.consumers
  const silent = nodes.filter(({ failure }) => failure).map(({ id }) => id)
  const groups = roll?.groups ?? []
  const states = TRAFFIC_STATES.filter((state) => state !== 'up' && total(groups, state) > 0)
  const notUp = Object.fromEntries(states.map((state) => [state, total(groups, state)]))
  return (
    <>
      {silent.length > 0 && (
        <p className="notice">
          The callers of {silent.length === 1 ? 'node' : 'nodes'} {some(silent)} are missing.
        </p>
      )}
      <Neighbourhood
        {...value}
        health={{ up: upCountOf({ groups }), total: listed(groups), notUp }}
      />
      <h2>Callers of the last day</h2>
      <Callers label="Callers" callers={consumers} {...{ sum, env, q }} />
      {readAllTotal > 0 && (
        <>
          <h2>Callers that fetch all services</h2>
          <p className="soft">These callers may or may not use this service.</p>
          <Callers
            label="Callers of all services"
            callers={readAll}
            sum={readAllTotal}
            {...{ env, q }}
          />
        </>
      )}
    </>
  )
}

export function AboutConsumers({
  usage: { value },
  env,
  service,
}: Named & { readonly usage: UsageRead }): ReactNode {
  return (
    value && (
      <>
        <Card title="What this page cannot know">
          <p className="soft">
            The registry sees who looks a service up, but not the requests that follow.
          </p>
          <Caveats of={[value.consumers, value.uses]} />
        </Card>
        <CommandCard>
          <Command verb="consumers" args={[service]} env={env} />
        </CommandCard>
      </>
    )
  )
}

interface CallersProps {
  readonly label: string
  readonly callers: readonly Consumer[]
  /** The total number of callers, including callers that the node has not listed. */
  readonly sum: number
  readonly env: string
  readonly q: string
}

function Callers({ label, callers, sum, env, q }: CallersProps): ReactNode {
  const rows = useMemo(() => keyed(callers), [callers])
  const columns = useMemo(() => columnsIn(env), [env])
  const matches = matcher<Consumer>(q, (one) => [
    one.address,
    one.principal,
    one.protocol,
    one.watching ? 'watching' : '',
    ...one.services.map(({ service }) => service),
  ])
  return (
    <>
      {sum > callers.length && (
        <p className="soft">
          The table and its filter cover only the latest {number(callers.length)} of{' '}
          {count(sum, 'caller')}.
        </p>
      )}
      <Table
        label={label}
        rows={{ value: rows.filter(matches) }}
        columns={columns}
        keyOf={({ key }) => key}
        empty={sum > 0 ? 'No caller matches.' : 'No node remembers a look-up of this service.'}
      />
    </>
  )
}

function columnsIn(env: string): readonly Column<Consumer>[] {
  return [
    { title: 'Service', width: '32%', cell: (caller) => <ServicesOf caller={caller} from={env} /> },
    {
      title: 'Address',
      cell: ({ address, principal, protocol }) => (
        <>
          <code>{address}</code>
          <small className="narrow">
            {protocol}, {principal}
          </small>
        </>
      ),
    },
    { title: 'Protocol', look: 'wide', cell: ({ protocol }) => protocol },
    { title: 'Signed in as', look: 'wide', cell: ({ principal }) => principal },
    { title: 'Last look-up', width: '6.5rem', look: 'end', cell: (one) => <LastSeen {...one} /> },
  ]
}
