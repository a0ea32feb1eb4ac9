/**
 * `rollcall group`: creates, shows and changes worker groups. `group-put.ts` has the settings.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  countText,
  settingTexts,
  type GroupMember,
  type GroupSummary,
  type GroupView,
  type ShardView,
} from '@rollcall/protocol'
import { setAction, setRead, type Call, type Read } from '../../action.ts'
import type { CommandContext, Io } from '../../context.ts'
import { allOf } from '../../io/input-file.ts'
import { sectionLines, tableLines, timeText } from '../../io/output.ts'
import { propertiesText } from '../../options/properties.ts'
import { addPut, addSet } from './group-put.ts'
import { addScale } from './group-scale.ts'

type GetFlags = { readonly shards?: true }
type DrainFlags = { readonly undo?: true }

const MEMBERS = ['MEMBER', 'STATE', 'SHARDS', 'STOPPING', 'WEIGHT', 'CAPACITY', 'LABELS']
const SHARDS = ['SHARD', 'OWNER', 'TOKEN', 'PAYLOAD']
const FAILURES = ['FAILING', 'MEMBER', 'SINCE', 'LAST ERROR']
const GROUPS = ['NAME', 'MEMBERS', 'WANTED', 'SHARDS', 'UNASSIGNED', 'FAILING']
const CHANGES_SHOWN = 5

/** Why shards have no owner. */
const REASONS: Readonly<Record<string, string>> = {
  no_member: 'the group has no active member',
  affinity: 'no member has the label',
  capacity: 'all members are full',
  awaiting_release: 'the last owner has not stopped yet',
  pending: 'a node is about to assign them',
  limit: 'all groups together have too many shards; delete or shrink a group',
}

export function addGroup(program: Command, context: CommandContext): void {
  const group = program
    .command('group')
    .description('manage worker groups, which divide shards among their members')
  addPut(group, context)
  addSet(group, context)
  addGet(group, context)
  addList(group, context)
  addDrain(group, context)
  addScale(group, context)
  addDeleteCheckpoint(group, context)
  addDelete(group, context)
}

function addGet(group: Command, context: CommandContext): void {
  const command = group
    .command('get')
    .description(
      'show the members of a group, the latest moves, and shards that fail or have no owner',
    )
    .argument('<name>')
    .option('--shards', 'list all shards with their owners')
  setRead(command, context, async (read: Read<GetFlags>, name: string) => {
    const { groups } = read.client
    const view = await groups.get(name, read.freshness)
    const shards = read.flags.shards ? await allOf(groups.everyShard(name, read.freshness)) : []
    read.print(read.flags.shards ? { ...view, allShards: shards } : view, () => [
      ...groupLines(view, read.io),
      ...(read.flags.shards ? ['', ...tableLines(SHARDS, shards.map(shardRow), read.io)] : []),
    ])
  })
}

function addList(group: Command, context: CommandContext): void {
  const command = group.command('list').description('list worker groups, by name')
  setRead(command, context, async ({ client, freshness, print }: Read) => {
    const groups = await allOf(client.groups.every(freshness))
    print({ groups }, () => tableLines(GROUPS, groups.map(groupRow), context.io))
  })
}

function addDrain(group: Command, context: CommandContext): void {
  const command = group
    .command('drain')
    .description('move the shards of a member to other members; it stays drained after a restart')
    .argument('<name>')
    .argument('<member>')
    .option('--undo', 'let the member take shards again')
  setAction(command, context, async (call: Call<DrainFlags>, name: string, member: string) => {
    const state = call.flags.undo ? 'active' : 'draining'
    await call.client.groups.edit({ group: name, member }, { state })
    call.print({ name, member, state }, `${member} is ${state}.`)
  })
}

function addDeleteCheckpoint(group: Command, context: CommandContext): void {
  const command = group
    .command('delete-checkpoint')
    .description('delete the checkpoint of a shard, so that its next owner starts without one')
    .argument('<name>')
    .argument('<shard>')
  setAction(command, context, async (call: Call, name: string, shard: string) => {
    await call.client.groups.deleteCheckpoint(name, shard)
    call.print({ name, shard }, `Shard ${shard} of group ${name} has no checkpoint now.`)
  })
}

function addDelete(group: Command, context: CommandContext): void {
  const command = group
    .command('delete')
    .description('delete a group with its checkpoints')
    .argument('<name>')
    .option('--force', 'delete the group even if it has members, which then stop their work')
  setAction(command, context, async (call: Call<{ readonly force?: true }>, name: string) => {
    await call.client.groups.delete(name, { force: call.flags.force === true })
    call.print({ deleted: name }, `Deleted group ${name}.`)
  })
}

function groupLines(view: GroupView, io: Io): string[] {
  const { name, shards, members, desiredMembers, coordinator, idle, recent, drained = [] } = view
  const wanted = desiredMembers === null ? '' : `, ${desiredMembers} wanted`
  const by =
    coordinator === null ? 'No node assigns shards yet.' : `Node ${coordinator} assigns them.`
  return [
    `${name}: ${countText(shards, 'shard')}, ${countText(members.length, 'member')}${wanted}. ${by}`,
    `Settings: ${settingTexts(view.settings).join(', ')}`,
    ...Object.entries(idle).map(
      ([reason, count]) => `${count} without an owner: ${REASONS[reason] ?? reason}.`,
    ),
    ...(drained.length === 0
      ? []
      : [`Absent, and drained when they return: ${drained.join(', ')}`]),
    ...sectionLines(MEMBERS, members.map(memberRow), io),
    ...failureLines(view, io),
    ...(recent.length === 0 ? [] : ['']),
    ...recent
      .slice(0, CHANGES_SHOWN)
      .map(({ at, granted, revoked }) => `${timeText(at)}  ${granted} granted, ${revoked} revoked`),
  ]
}

function failureLines({ failing = 0, failures = [] }: GroupView, io: Io): string[] {
  if (failing === 0) return []
  const rows = failures.map(({ shard, member, since, error }) => [
    shard,
    member,
    timeText(since),
    error,
  ])
  const more = failing - failures.length
  return [
    '',
    ...tableLines(FAILURES, rows, io),
    ...(more > 0 ? [`${more} more ${more === 1 ? 'shard fails' : 'shards fail'}.`] : []),
  ]
}

function memberRow(member: GroupMember): string[] {
  const { id, state, shards, revoking, weight, capacity, labels, leaving } = member
  const numbers = [shards, revoking, weight, capacity].map(String)
  return [id, leaving ? 'leaving' : state, ...numbers, propertiesText(labels)]
}

function shardRow({ id, owner, token, payload = '-', reason }: ShardView): string[] {
  return [id, owner ?? `- (${REASONS[reason ?? ''] ?? reason})`, String(token ?? '-'), payload]
}

function groupRow(group: GroupSummary): string[] {
  const { name, members, desiredMembers, shards, unassigned, failing = '-' } = group
  return [name, members, desiredMembers ?? '-', shards, unassigned, failing].map(String)
}
