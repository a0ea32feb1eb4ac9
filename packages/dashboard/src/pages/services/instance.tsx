/**
 * One instance: why it is listed or missing, its history, and what an operator can do with it.
 *
 * @module
 */

import type { ReactNode } from 'react'
import {
  EVENT_WORDS,
  originalName,
  signerText,
  trafficStateOf,
  type Explanation,
  type Instance,
  type InstanceCheck,
} from '@rollcall/protocol'
import { api } from '../../live/connection.ts'
import { useRollOf } from '../../live/roll.ts'
import { useEvery, useRead } from '../../live/use-read.ts'
import { checksOf, isOnLoopback, ON_LOOPBACK, shownStateOf, upCountOf } from '../../model/health.ts'
import { Action, LoadedAction } from '../../parts/action.tsx'
import { SetByOperator, Silence } from '../../parts/instance.tsx'
import { CommandCard, Facts, Page } from '../../parts/page.tsx'
import { to, type Params } from '../../parts/route.ts'
import { State } from '../../parts/squares.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { Ago, Command, count, Sentence, span, words } from '../../parts/text.tsx'
import { Affected } from '../consumers/affected.tsx'
import { Duplicates } from './duplicates.tsx'
import { needOf, Weight, weightPlans, type InstanceWithShare } from './weight.tsx'

/** The polling interval for the time of the last heartbeat. Heartbeats cause no events. */
const RENEWALS_MS = 10_000

const CHECK_STATES = { passing: 'up', warning: 'warning', critical: 'down' } as const
const HOW_CHECKED = { called: 'run by the nodes', reported: 'valid until the next report' }

const CHECK_COLUMNS: readonly Column<InstanceCheck>[] = [
  { title: 'Check', cell: ({ id }) => <bdi>{id}</bdi>, note: howChecked },
  {
    title: 'State',
    width: '7rem',
    cell: ({ status }) => <State state={CHECK_STATES[status]}>{status}</State>,
    note: ({ since }) => since !== undefined && <Ago at={since} />,
  },
  { title: 'Note', cell: ({ note }) => <bdi>{note}</bdi> },
]

function howChecked({ kind, ttlMs, reportedBy, ofNode }: InstanceCheck): string {
  const how = ttlMs === undefined ? HOW_CHECKED[kind] : `needs a report every ${span(ttlMs)}`
  const scope = ofNode && `for all services of ${ofNode}`
  return [how, scope, reportedBy && `reported by ${reportedBy}`].filter(Boolean).join(', ')
}

export function InstancePage({ env = '', service = '', zone, id = '' }: Params): ReactNode {
  const roll = useRollOf({ env, service })
  const { value, error } = useRead(
    () => api().explain({ env, service, id, ...(zone && { zone }) }),
    [roll?.revision, roll?.overdue?.count, useEvery(RENEWALS_MS)],
  )
  const instance = value?.instance
  return (
    <Page
      title={originalName(id)}
      above={
        <>
          <a href={to('services', { env })}>Services</a> /{' '}
          <a href={to('service', { env, service })}>{originalName(service)}</a>
        </>
      }
      lead={value && <Sentence text={value.sentence} />}
      error={error}
      actions={
        instance &&
        service !== 'infra.discovery' && (
          <Actions instance={instance} upCount={roll ? upCountOf(roll) : 0} />
        )
      }
      aside={
        <CommandCard>
          <Command verb="explain" args={[service, id]} env={env} />
        </CommandCard>
      }
    >
      {instance && (
        <Details instance={{ ...instance, overdue: value.overdue }} share={value.traffic?.share} />
      )}
      {value && value.history.length > 0 && (
        <>
          <h2>History at node {value.node}</h2>
          <InstanceHistory history={value.history} />
        </>
      )}
    </Page>
  )
}

export function InstanceHistory({ history }: Pick<Explanation, 'history'>): ReactNode {
  return (
    <ol className="events">
      {history
        .map(({ at, event, detail }, index) => (
          <li key={index}>
            <Ago at={at} />
            <div>
              {EVENT_WORDS[event]}
              <small>{detail && <Sentence text={detail} />}</small>
            </div>
          </li>
        ))
        .reverse()}
    </ol>
  )
}

function Details({ instance, share }: InstanceWithShare): ReactNode {
  const { addresses, hostname, version, zone, tags, ttlMs, home, homeZone } = instance
  const { checkStates = [], aliases, registeredBy: by } = instance
  const checks = checksOf(instance)
  const stored = [instance.service, instance.id].filter((name) => originalName(name) !== name)
  const { value: machine } = useRead(() => api().machines.of(instance), [instance.contentVersion])
  const tracker = homeZone ? `zone ${homeZone}` : `node ${home}`
  return (
    <>
      <Facts
        of={{
          Status: (
            <>
              <State state={shownStateOf(instance)} />
              {instance.overdue && <Silence {...instance.overdue} status={instance.status} />}
              <SetByOperator
                own={instance.clientValues?.status && words(instance.clientValues.status)}
              />
            </>
          ),
          Reason: instance.statusReason,
          Checks: checks.length > 0 ? <code>{checks.join(', ')}</code> : undefined,
          Addresses: (
            <>
              <code>{addresses.join(' ')}</code>
              {isOnLoopback(instance) && <small>{ON_LOOPBACK}</small>}
            </>
          ),
          Machine: machine && <a href={to('machine', { name: machine })}>{machine}</a>,
          Hostname: hostname === '' || hostname === machine ? undefined : hostname,
          Version: version || undefined,
          'Stored as': stored.length > 0 ? <code>{stored.join(' ')}</code> : undefined,
          Zone: zone,
          Weight: <Weight {...{ instance, share }} />,
          Tags: tags.join(', ') || undefined,
          Aliases: aliases?.map(originalName).join(', '),
          Protocol: instance.protocol,
          Registered: (
            <>
              <Ago at={instance.registeredAt} />
              {by?.principal && ` by ${signerText(by)}`}
              {by?.address && ` from ${by.address}`}
            </>
          ),
          Heartbeats: instance.persistent
            ? `none: it is persistent, and kept by ${tracker} until it is cancelled`
            : instance.connected
              ? `none: it lives until its connection to ${tracker} closes`
              : `received by ${tracker}; it expires after ${span(ttlMs)} without a heartbeat`,
        }}
      />
      {checkStates.length > 0 && (
        <>
          <h2>Checks</h2>
          <Table
            label="Checks"
            rows={{ value: checkStates }}
            columns={CHECK_COLUMNS}
            keyOf={({ id }) => id}
          />
        </>
      )}
      <Metadata {...instance} />
    </>
  )
}

function Metadata({ metadata, clientValues }: Instance): ReactNode {
  const values = new Map(Object.entries(metadata))
  const own = new Map(Object.entries(clientValues?.metadata ?? {}))
  const facts = [...new Set([...values.keys(), ...own.keys()])].map((key): [string, ReactNode] => [
    key,
    <>
      {values.get(key) ?? <span className="soft">removed</span>}
      <SetByOperator own={own.get(key)} />
    </>,
  ])
  return (
    facts.length > 0 && (
      <>
        <h2>Metadata</h2>
        <Facts of={Object.fromEntries(facts)} />
      </>
    )
  )
}

function EditMetadata({ instance }: { readonly instance: Instance }): ReactNode {
  const load = async (): Promise<ReactNode> => {
    const { MetadataForm } = await import('./metadata-form.tsx')
    return <MetadataForm instance={instance} />
  }
  return <LoadedAction needs={needOf(instance)} label="Edit metadata" load={load} />
}

function Actions({
  instance,
  upCount,
}: {
  readonly instance: Instance
  readonly upCount: number
}): ReactNode {
  const { statusOverride, persistent } = instance
  const id = originalName(instance.id)
  const service = originalName(instance.service)
  const needs = needOf(instance)
  const rest = upCount - Number(trafficStateOf(instance) === 'up')
  const left = `${service} then has ${count(rest, 'instance')} up.`
  const affected = rest === 0 && instance.status === 'up' && (
    <Affected env={instance.env} service={instance.service} />
  )
  const override = async (value: 'out_of_service' | null): Promise<string> => {
    const patched = await api().patch(instance, { statusOverride: value })
    return `${id} is now ${words(patched.status)}.`
  }
  return (
    <>
      {statusOverride ? (
        <Action
          needs={needs}
          label="Put back in service"
          effect={`${id} gets the status that its client reports. If that is up, it receives requests again.`}
          run={() => override(null)}
        />
      ) : (
        <Action
          needs={needs}
          label="Take out of service"
          effect={`Clients stop sending requests to ${id} until you put it back. ${left}`}
          run={() => override('out_of_service')}
        >
          <Duplicates drained={[instance]} />
          {affected}
        </Action>
      )}
      {weightPlans(instance).map((plan) => (
        <Action key={plan.label} needs={needs} {...plan} />
      ))}
      <EditMetadata instance={instance} />
      <Action
        needs={needs}
        label={persistent ? 'Cancel registration' : 'Delete'}
        effect={`This cancels ${id}. ${left} ${persistent ? 'Its checks stop, and it does not register again by itself.' : 'If its client still runs, it may register again.'}`}
        run={() => api().cancel(instance)}
        done={`Cancelled ${id}.`}
      >
        {affected}
      </Action>
    </>
  )
}
