/**
 * The cluster page: the nodes, the other zones, the catalog's engine, and risks.
 *
 * @module
 */

import type { CatalogView, ClusterDiagnosis, Member, ZoneView } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { writing } from '../../live/identity.ts'
import { status } from '../../live/roll.ts'
import { api } from '../../live/connection.ts'
import { useEvery, useRead } from '../../live/use-read.ts'
import { removalWarning } from '../../model/connections.ts'
import { Action } from '../../parts/action.tsx'
import { Card, Facts, Page } from '../../parts/page.tsx'
import { State } from '../../parts/squares.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { count, number, size, span, words } from '../../parts/text.tsx'
import { Connections } from './connections.tsx'
import { Findings } from './findings.tsx'

/** The polling interval for replication lag, which changes without events. */
const LAGS_MS = 10_000
const LOOKS = { alive: 'up', lost: 'gone', stopped: 'down', removed: 'out_of_service' } as const

const NODES: readonly Column<Member>[] = [
  { title: 'Node', cell: ({ id }) => <b>{id}</b>, note: ({ http }) => http },
  {
    title: 'State',
    cell: ({ stopped, planes }) => {
      const state = stopped ? 'stopped' : planes.instances.state
      return <State state={LOOKS[state]}>{state}</State>
    },
  },
  { title: 'Replication', look: 'wide', cell: replicationOf },
  {
    title: 'Role in the catalog',
    look: 'wide',
    cell: ({ planes: { catalog } }) => (catalog?.state === 'failed' ? 'failed' : catalog?.role),
  },
]

function actionColumn(diagnosis: ClusterDiagnosis | undefined): Column<Member> {
  return {
    title: 'Action',
    width: '6.5rem',
    look: 'end',
    cell: (member) =>
      (member.stopped ?? member.planes.instances.state === 'lost') && (
        <RemoveMember member={member} diagnosis={diagnosis} />
      ),
  }
}

const ZONES: readonly Column<ZoneView>[] = [
  {
    title: 'Other site',
    cell: ({ zone }) => <b>{zone}</b>,
    note: ({ nodes }) => count(nodes.length, 'node'),
  },
  {
    title: 'State',
    cell: ({ state, reachable }) => (
      <State state={reachable ? 'up' : 'unreachable'}>{words(state)}</State>
    ),
  },
  {
    title: 'Replication',
    look: 'wide',
    cell: ({ lagMs }) => lagMs !== null && `under ${span(lagMs + 1_000)} behind`,
    note: ({ via }) => via && `from ${via}`,
  },
  { title: 'Instances', look: 'wide', cell: ({ instances }) => number(instances) },
  {
    title: 'Action',
    width: '6.5rem',
    look: 'end',
    cell: (zone) => !zone.reachable && <RemoveZone {...zone} />,
  },
]

export function ClusterPage(): ReactNode {
  const health = status.useOnly((node) =>
    [node?.members, node?.alive, node?.catalog, node?.unreachableZones].join(),
  )
  const { value, error } = useRead(
    () => Promise.all([api().cluster(), api().members()]),
    [health, useEvery(LAGS_MS)],
  )
  const examination = useRead(() => api().diagnoseCluster(), [health, useEvery(3 * LAGS_MS)])
  const diagnosis = examination.value
  const [cluster, list] = value ?? []
  return (
    <Page
      title="Cluster"
      lead={
        cluster && (
          <>
            <b>{cluster.instances.alive}</b> of {count(cluster.instances.members, 'node')} alive in
            zone {cluster.zone}, as {cluster.node} sees it. That node runs version {cluster.version}
            .
          </>
        )
      }
      aside={cluster?.catalog && <Engine {...cluster.catalog} />}
    >
      <Findings {...examination} />
      <Table
        label="Nodes"
        rows={{ value: list?.members, error }}
        columns={[...NODES, actionColumn(diagnosis)]}
        keyOf={({ id }) => id}
        empty="The node is starting."
      />
      {diagnosis && <Connections observations={diagnosis.observations} />}
      <Table
        label="Sites"
        rows={{ value: list && (list.zones ?? []) }}
        columns={ZONES}
        keyOf={({ zone }) => zone}
        empty="No other site is linked."
      />
    </Page>
  )
}

function replicationOf({ self, planes }: Member): string {
  const { state, lastHeardMs, outbox, lag, digestEqual } = planes.instances
  if (self) return 'serves this page'
  if (state !== 'alive') return lastHeardMs === null ? '' : `silent for ${span(lastHeardMs)}`
  if (outbox > 0) return `${count(outbox, 'change')} unsent for ${number(lag)} ms`
  return digestEqual ? 'has the same instances' : 'comparing instances'
}

function Engine({
  engine,
  etcdVersion = '',
  state,
  leader,
  voters,
  faultTolerance,
  revision,
  dbBytes,
  quotaBytes,
}: CatalogView): ReactNode {
  return (
    <Card title="Catalog">
      <p className="soft">
        The catalog stores keys, namespaces, leases and rules. Its revision grows with each write.
      </p>
      <Facts
        of={{
          Engine: `${engine} ${etcdVersion}`,
          State: <State state={state === 'ok' ? 'up' : 'down'}>{state}</State>,
          Leader: leader,
          'May fail': `${faultTolerance} of ${count(voters, 'member')}`,
          Size: size(dbBytes) + (quotaBytes === null ? '' : ` of ${size(quotaBytes)}`),
          Revision: revision,
        }}
      />
    </Card>
  )
}

interface RemovalProps {
  readonly member: Member
  readonly diagnosis: ClusterDiagnosis | undefined
}

function RemoveMember({ member, diagnosis }: RemovalProps): ReactNode {
  const { id, stopped, planes } = member
  const catalog =
    (stopped ?? planes.catalog)
      ? ' Its catalog member is removed too, and cannot rejoin with its existing data.'
      : ''
  return (
    <Action
      needs={writing('operator', '')}
      label="Remove"
      effect={`${id} no longer counts as a member, on any node.${catalog} Remove the node only if it will not return.`}
      warning={removalWarning(id, diagnosis)}
      run={() => api().removeMember(id)}
      done={`Removed ${id}.`}
    />
  )
}

function RemoveZone({ zone, instances }: ZoneView): ReactNode {
  return (
    <Action
      needs={writing('operator', '')}
      label="Remove"
      effect={`This removes site ${zone} and ${count(instances, 'instance')} from all nodes of this site. The removed site reappears if its nodes connect again. A site that is only cut off looks the same, so first confirm that it was shut down.`}
      run={() => api().removeZone(zone)}
      done={`Removed site ${zone}.`}
    />
  )
}
