/**
 * `rollcall group`: creates, shows and changes worker groups. `group-put.ts` has the settings.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  settingTexts,
  type GroupMember,
  type GroupSummary,
  type GroupView,
  type ShardView,
} from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext, Io } from '../../context.ts'
import { allOf } from '../../io/input-file.ts'
import { sectionLines, tableLines, timeText } from '../../io/output.ts'
import { freshnessOf, withFreshness, type FreshnessFlags } from '../../options/freshness.ts'
import { propertiesText } from '../../options/properties.ts'
import { addPut, addSet } from './group-put.ts'
import { addScale } from './group-scale.ts'

interface GetFlags extends ClientFlags, FreshnessFlags {
  readonly shards?: true
}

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
  withClientOptions(withFreshness(command)).action(async (name: string, flags: GetFlags) => {
    await using connection = await connect(flags, context)
    const { groups } = connection.client
    const view = await groups.get(name, freshnessOf(flags))
    const shards = flags.shards ? await allOf(groups.everyShard(name, freshnessOf(flags))) : []
    connection.print(flags.shards ? { ...view, allShards: shards } : view, () => [
      ...groupLines(view, context.io),
      ...(flags.shards ? ['', ...tableLines(SHARDS, shards.map(shardRow), context.io)] : []),
    ])
  })
}

function addList(group: Command, context: CommandContext): void {
  const command = group.command('list').description('list worker groups, by name')
  withClientOptions(withFreshness(command)).action(async (flags: ClientFlags & FreshnessFlags) => {
    await using connection = await connect(flags, context)
    const groups = await allOf(connection.client.groups.every(freshnessOf(flags)))
    connection.print({ groups }, () => tableLines(GROUPS, groups.map(groupRow), context.io))
  })
}

function addDrain(group: Command, context: CommandContext): void {
  const command = group
    .command('drain')
    .description('let other members take over the shards of a member, also after its restart')
    .argument('<name>')
    .argument('<member>')
    .option('--undo', 'let it take shards again')
  withClientOptions(command).action(
    async (name: string, member: string, flags: ClientFlags & { readonly undo?: true }) => {
      await using connection = await connect(flags, context)
      const state = flags.undo ? 'active' : 'draining'
      await connection.client.groups.edit({ group: name, member }, { state })
      const text = `${member} is ${state}.`
      connection.print({ name, member, state }, text)
    },
  )
}

function addDelete(group: Command, context: CommandContext): void {
  const command = group
    .command('delete')
    .description('delete a group with its checkpoints')
    .argument('<name>')
    .option('--force', 'even if it has members, which then stop their work')
  withClientOptions(command).action(
    async (name: string, flags: ClientFlags & { readonly force?: true }) => {
      await using connection = await connect(flags, context)
      await connection.client.groups.delete(name, { force: flags.force === true })
      connection.print({ deleted: name }, `Deleted group ${name}.`)
    },
  )
}

function groupLines(view: GroupView, io: Io): string[] {
  const { name, shards, members, desiredMembers, coordinator, idle, recent, drained = [] } = view
  const wanted = desiredMembers === null ? '' : `, ${desiredMembers} wanted`
  const by =
    coordinator === null ? 'No node assigns shards yet.' : `Node ${coordinator} assigns them.`
  return [
    `${name}: ${shards} shards, ${members.length} members${wanted}. ${by}`,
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
  return ['', ...tableLines(FAILURES, rows, io), ...(more > 0 ? [`${more} more shards fail.`] : [])]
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
