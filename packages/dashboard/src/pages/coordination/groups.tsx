/**
 * The list of worker groups, and the page of one group with its shards and their handovers.
 *
 * @module
 */

import {
  originalName,
  type GroupMember,
  type GroupSummary,
  type GroupView,
  type ShardFailure,
  type ShardView,
} from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { writing } from '../../live/identity.ts'
import { useVersion } from '../../live/roll.ts'
import { api } from '../../live/connection.ts'
import { useEvery, useList, useRead } from '../../live/use-read.ts'
import { byRank } from '../../model/order.ts'
import { Action } from '../../parts/action.tsx'
import { Card, Facts, Page } from '../../parts/page.tsx'
import { to, type Params } from '../../parts/route.ts'
import { Table, type Column } from '../../parts/table.tsx'
import { Ago, count, number, quoted } from '../../parts/text.tsx'

/**
 * The polling interval. A shard that no worker can take appears without a change in the catalog.
 */
const IDLE_MS = 15_000

const REASONS: Readonly<Record<NonNullable<ShardView['reason']>, string>> = {
  no_member: 'the group has no active worker',
  affinity: 'no worker has its label',
  capacity: 'all workers are full',
  awaiting_release: 'its last owner has not stopped yet',
  pending: 'it is about to be assigned',
  limit: 'all groups together have too many shards',
}

const COUNT_WIDTH = 'max(4.25rem, 12vw)'
const GROUPS: readonly Column<GroupSummary>[] = [
  { title: 'Group', cell: ({ name }) => <a href={to('group', { name })}>{name}</a> },
  { title: 'Workers', width: COUNT_WIDTH, look: 'end', cell: ({ members }) => number(members) },
  { title: 'Shards', width: COUNT_WIDTH, look: 'end wide', cell: ({ shards }) => number(shards) },
  {
    title: 'No owner',
    width: COUNT_WIDTH,
    look: 'end',
    cell: ({ unassigned }) => number(unassigned),
  },
  { title: 'Failing', width: COUNT_WIDTH, look: 'end', cell: ({ failing = 0 }) => number(failing) },
]
const FAILURES: readonly Column<ShardFailure>[] = [
  {
    title: 'Failing shard',
    width: '22%',
    cell: ({ shard }) => <code>{originalName(shard)}</code>,
    note: ({ member }) => member,
  },
  { title: 'Last error', cell: ({ error }) => <bdi>{error}</bdi> },
  { title: 'Since', width: '7rem', look: 'end wide', cell: ({ since }) => <Ago at={since} /> },
]
const IDLE: readonly Column<ShardView>[] = [
  { title: 'Shard without an owner', cell: ({ id }) => <code>{originalName(id)}</code> },
  { title: 'Reason', cell: ({ reason }) => reason && REASONS[reason] },
]

function rankOf({ failing = 0, unassigned }: GroupSummary): number {
  if (failing > 0) return 0
  return unassigned > 0 ? 1 : 2
}

export function GroupsPage(): ReactNode {
  const groups = useList(() => api().groups.every(), [useVersion('groups'), useEvery(IDLE_MS)])
  return (
    <Page
      title="Worker groups"
      lead="A group divides its work into shards, and gives each shard to one worker."
    >
      <Table
        label="Worker groups"
        rows={{ ...groups, value: groups.value && byRank(groups.value, rankOf) }}
        columns={GROUPS}
        keyOf={({ name }) => name}
        empty={
          <>
            There is no group. Start one with <code>rollcall work NAME --count 6 -- COMMAND</code>.
          </>
        }
      />
    </Page>
  )
}

export function GroupPage({ name = '' }: Params): ReactNode {
  const versions = [useVersion('groups'), useEvery(IDLE_MS)]
  const { value: group, error } = useRead(() => api().groups.get(name), versions)
  const { value: shards = [], more } = useList(() => api().groups.everyShard(name), versions)
  const columns: readonly Column<GroupMember>[] = [
    {
      title: 'Worker',
      width: '28%',
      cell: ({ id, lease }) => <a href={to('lease', { id: String(lease) })}>{id}</a>,
      note: ({ state, leaving, weight, labels }) =>
        [leaving ? 'leaving' : state, `weight ${weight}`, ...Object.values(labels)].join(', '),
    },
    { title: 'Shards', cell: ({ id }) => shards.flatMap((shard) => shardOf(id, shard) ?? []) },
    { title: 'Count', width: '4rem', look: 'end wide', cell: (member) => number(member.shards) },
    {
      title: 'Action',
      width: '6.5rem',
      look: 'end',
      cell: (member) => <Drain group={name} {...member} />,
    },
  ]
  const idle = shards.filter(({ owner }) => owner === null)
  return (
    <Page
      title={name}
      above={<a href={to('groups')}>Worker groups</a>}
      lead={group && <Lead group={group} />}
      aside={group && <Generations {...group} />}
    >
      <p className="legend">
        <code className="shard">working on it</code>
        <code className="shard coming">→ about to start</code>
        <code className="shard leaving">handing over →</code>
        <code className="shard failing">failing</code>
      </p>
      <Table
        label="Workers"
        rows={{ value: group?.members, error }}
        columns={columns}
        keyOf={({ id }) => id}
        empty="No worker has joined."
      />
      {group && <Failures {...group} />}
      {idle.length > 0 && (
        <Table
          label="Shards without an owner"
          rows={{ value: idle }}
          columns={IDLE}
          keyOf={({ id }) => id}
        />
      )}
      {more && <button onClick={more}>Show more than {count(shards.length, 'shard')}</button>}
    </Page>
  )
}

function Lead({ group }: { readonly group: GroupView }): ReactNode {
  const { shards, members, unassigned, failing = 0 } = group
  return (
    <>
      <b>{count(shards, 'shard')}</b>
      {sourceOf(group)} on {count(members.length, 'worker')}.{' '}
      {unassigned > 0 ? `${number(unassigned)} without an owner.` : 'Each has an owner.'}
      {failing > 0 && <b> The work fails on {count(failing, 'shard')}.</b>}
    </>
  )
}

function Failures({ failing = 0, failures = [] }: GroupView): ReactNode {
  if (failures.length === 0) return undefined
  return (
    <>
      <Table
        label="Failing shards"
        rows={{ value: failures }}
        columns={FAILURES}
        keyOf={({ member, shard }) => `${member} ${shard}`}
      />
      {failing > failures.length && <p>And {count(failing - failures.length, 'other shard')}.</p>}
    </>
  )
}

function sourceOf({ settings: { source } }: GroupView): string {
  if ('service' in source) return `, one for each instance of ${originalName(source.service)},`
  if ('machines' in source) return `, one for each machine in ${source.machines || 'the root'},`
  return 'sentinel' in source
    ? `, one for each Sentinel machine of ${originalName(source.sentinel)},`
    : ''
}

/**
 * Renders a shard in a worker's row. Returns undefined unless the worker owns the shard, is handing
 * it over, or is about to receive it.
 */
function shardOf(member: string, { id, owner, token, error, ...move }: ShardView): ReactNode {
  const name = originalName(id)
  if (owner === member) {
    const look = error === undefined ? 'shard' : 'shard failing'
    return (
      <code key={id} className={look} title={error ?? `fencing token ${token}`}>
        {name}
      </code>
    )
  }
  const isLeaving = move.from === member
  if (!isLeaving && move.to !== member) return undefined
  return (
    <code key={id} className={isLeaving ? 'shard leaving' : 'shard coming'}>
      {!isLeaving && '→ '}
      <bdi>{name}</bdi>
      {isLeaving && ' →'}
    </code>
  )
}

function Drain({ group, id, state, shards }: GroupMember & { readonly group: string }): ReactNode {
  const next = state === 'active' ? 'draining' : 'active'
  const [label, effect] =
    state === 'active'
      ? ['Drain', `hands over ${count(shards, 'shard')}, as far as other workers can take them`]
      : ['Activate', 'gets its share of the shards again']
  return (
    <Action
      needs={writing('coordination', group)}
      label={label}
      effect={`${quoted(id)} ${effect}.`}
      run={() => api().groups.edit({ group, member: id }, { state: next })}
      done={`${quoted(id)} is now ${next}.`}
    />
  )
}

function Generations(group: GroupView): ReactNode {
  const { generation, coordinator, desiredMembers, settings, recent, drained = [] } = group
  return (
    <Card title="Assignment of shards">
      <Facts
        of={{
          'Changes so far': generation,
          'Assigned by': coordinator,
          'Workers wanted': desiredMembers,
          'Matched by label': settings.affinity,
          'Drained and absent': drained.length > 0 ? drained.join(', ') : undefined,
        }}
      />
      <ol className="events">
        {recent.map(({ at, granted, revoked, ...change }) => (
          <li key={change.generation}>
            <Ago at={at} />
            <div>
              {count(granted, 'shard')} given, {revoked} taken back
            </div>
          </li>
        ))}
      </ol>
    </Card>
  )
}
