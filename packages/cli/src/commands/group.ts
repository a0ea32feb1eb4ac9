/**
 * `rollcall group`: creates, shows and changes worker groups.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  invalidArgument,
  type GroupMember,
  type GroupSummary,
  type GroupView,
  type ShardView,
} from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../client-options.ts'
import type { CommandContext, Io } from '../context.ts'
import { parseDuration } from '../durations.ts'
import { freshnessOf, withFreshness, type FreshnessFlags } from '../freshness.ts'
import { settingsOf, withSource, type SourceFlags } from '../group-settings.ts'
import { jsonLine, tableLines, timeText } from '../output.ts'
import { present } from '../present.ts'
import { propertiesText } from '../properties.ts'

interface PutFlags extends ClientFlags, SourceFlags {
  readonly affinity?: string
  readonly grace?: number
}

interface GetFlags extends ClientFlags, FreshnessFlags {
  readonly shards?: true
}

const MEMBERS = ['MEMBER', 'STATE', 'SHARDS', 'STOPPING', 'WEIGHT', 'CAPACITY', 'LABELS']
const SHARDS = ['SHARD', 'OWNER', 'TOKEN', 'PAYLOAD']
const GROUPS = ['NAME', 'MEMBERS', 'WANTED', 'SHARDS', 'UNASSIGNED']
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
  addGet(group, context)
  addList(group, context)
  addDrain(group, context)
  addDelete(group, context)
}

function addPut(group: Command, context: CommandContext): void {
  const command = group
    .command('put')
    .description('create a group, or replace its settings')
    .argument('<name>')
    .option('--affinity <LABEL>', 'shards with a label go to members with the same value')
    .option(
      '--grace <DURATION>',
      'how long the shards of a lost member wait for its return',
      (text) => parseDuration(text, '--grace'),
    )
  withClientOptions(withSource(command)).action(async (name: string, flags: PutFlags) => {
    const settings = settingsOf(flags)
    if (!settings) throw invalidArgument('Say what the shards are, for example with --count 6.')
    await using connection = await connect(flags, context)
    const { affinity, grace: graceMs } = flags
    const view = await connection.client.groups.put(name, {
      ...settings,
      ...present({ affinity, graceMs }),
    })
    const text = `Group ${name} has ${view.shards} shards. Start members with: rollcall work ${name} -- COMMAND {shard}`
    context.io.out(connection.json ? jsonLine(view) : text)
  })
}

function addGet(group: Command, context: CommandContext): void {
  const command = group
    .command('get')
    .description('show the members of a group, the latest moves, and why shards have no owner')
    .argument('<name>')
    .option('--shards', 'list all shards with their owners')
  withClientOptions(withFreshness(command)).action(async (name: string, flags: GetFlags) => {
    await using connection = await connect(flags, context)
    const { groups } = connection.client
    const view = await groups.get(name, freshnessOf(flags))
    const shards: ShardView[] = []
    if (flags.shards) for await (const shard of groups.everyShard(name)) shards.push(shard)
    const { out } = context.io
    if (connection.json) out(jsonLine(flags.shards ? { ...view, allShards: shards } : view))
    else {
      for (const line of linesOf(view, context.io)) out(line)
      if (flags.shards)
        for (const line of ['', ...tableLines(SHARDS, shards.map(shardRow), context.io)]) out(line)
    }
  })
}

function addList(group: Command, context: CommandContext): void {
  const command = group.command('list').description('list worker groups, by name')
  withClientOptions(withFreshness(command)).action(async (flags: ClientFlags & FreshnessFlags) => {
    await using connection = await connect(flags, context)
    const groups: GroupSummary[] = []
    for await (const each of connection.client.groups.every(freshnessOf(flags))) groups.push(each)
    const { out } = context.io
    if (connection.json) out(jsonLine({ groups }))
    else for (const line of tableLines(GROUPS, groups.map(groupRow), context.io)) out(line)
  })
}

function addDrain(group: Command, context: CommandContext): void {
  const command = group
    .command('drain')
    .description('let other members take over the shards of a member')
    .argument('<name>')
    .argument('<member>')
    .option('--undo', 'let it take shards again')
  withClientOptions(command).action(
    async (name: string, member: string, flags: ClientFlags & { readonly undo?: true }) => {
      await using connection = await connect(flags, context)
      const state = flags.undo ? 'active' : 'draining'
      await connection.client.groups.edit({ group: name, member }, { state })
      const text = `${member} is ${state}.`
      context.io.out(connection.json ? jsonLine({ name, member, state }) : text)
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
      context.io.out(connection.json ? jsonLine({ deleted: name }) : `Deleted group ${name}.`)
    },
  )
}

function linesOf(view: GroupView, io: Io): string[] {
  const { name, shards, members, desiredMembers, coordinator, idle, recent } = view
  const wanted = desiredMembers === null ? '' : `, ${desiredMembers} wanted`
  const by =
    coordinator === null ? 'No node assigns shards yet.' : `Node ${coordinator} assigns them.`
  return [
    `${name}: ${shards} shards, ${members.length} members${wanted}. ${by}`,
    ...Object.entries(idle).map(
      ([reason, count]) => `${count} without an owner: ${REASONS[reason] ?? reason}.`,
    ),
    ...(members.length === 0 ? [] : ['', ...tableLines(MEMBERS, members.map(memberRow), io)]),
    ...(recent.length === 0 ? [] : ['']),
    ...recent
      .slice(0, CHANGES_SHOWN)
      .map(({ at, granted, revoked }) => `${timeText(at)}  ${granted} granted, ${revoked} revoked`),
  ]
}

function memberRow(member: GroupMember): string[] {
  const { id, state, shards, revoking, weight, capacity, labels } = member
  const numbers = [shards, revoking, weight, capacity].map(String)
  return [id, state, ...numbers, propertiesText(labels)]
}

function shardRow({ id, owner, token, payload = '-', reason }: ShardView): string[] {
  return [id, owner ?? `- (${REASONS[reason ?? ''] ?? reason})`, String(token ?? '-'), payload]
}

function groupRow({ name, members, desiredMembers, shards, unassigned }: GroupSummary): string[] {
  return [name, members, desiredMembers ?? '-', shards, unassigned].map(String)
}
