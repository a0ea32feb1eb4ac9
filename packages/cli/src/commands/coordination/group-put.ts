/**
 * `rollcall group put` replaces all settings of a worker group, and `rollcall group set` changes
 * individual settings.
 *
 * @module
 */

import type { Command } from 'commander'
import type { Groups } from '@rollcall/client'
import {
  countText,
  droppedSettings,
  hasCode,
  invalidArgument,
  present,
  settingTexts,
  shellWord,
  unlessCode,
  type GroupSettings,
  type GroupView,
} from '@rollcall/protocol'
import { openCall } from '../../action.ts'
import { registrySettings, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { durationOption } from '../../options/durations.ts'
import {
  elasticOf,
  hasElastic,
  settingsOf,
  withElastic,
  withSource,
  type ElasticFlags,
  type SourceFlags,
} from './group-settings.ts'

interface Flags extends ClientFlags, SourceFlags, ElasticFlags {
  /** False: `--no-elastic`. */
  readonly elastic?: boolean
  /** False: `--no-affinity`. */
  readonly affinity?: string | false
  readonly grace?: number
  readonly debounce?: number
}

/** The maximum number of attempts when other clients change the settings concurrently. */
const ATTEMPTS = 20

export function addPut(group: Command, context: CommandContext): void {
  const command = group
    .command('put')
    .description('create a group, or replace all its settings')
    .argument('<name>')
  withClientOptions(withSettings(command)).action(async (name: string, flags: Flags) => {
    const { source, ...others } = givenIn(flags, context)
    if (!source) throw invalidArgument('Specify the shards, for example with --count 6.')
    const settings = { source, ...others, ...present({ elastic: elasticOf(flags) }) }
    await using call = await openCall(flags, context)
    const { groups } = call.client
    const view = await untilWon(async () => {
      const before = await unlessCode('group_not_found', () => current(groups, name))
      const written = await groups.put(name, settings, { ifRevision: before?.revision ?? 0 })
      const dropped = before ? droppedSettings(before.settings, settings) : []
      if (dropped.length > 0) {
        const reason = `${dropped.join(', ')}. "rollcall group set" changes single settings, and keeps the others.`
        call.log.warn({ group: name, dropped, reason }, 'dropped settings of the group')
      }
      return written
    })
    const text = `Group ${name} has ${countText(view.shards, 'shard')}. Start members with: rollcall work ${shellWord(name)} -- COMMAND {shard}`
    call.print(view, text)
  })
}

export function addSet(group: Command, context: CommandContext): void {
  const command = group
    .command('set')
    .description('change individual settings of a group, and keep the others')
    .argument('<name>')
  withSettings(command)
    .option('--no-affinity', 'remove the affinity, so that any member may get any shard')
    .option('--no-elastic', 'stop computing a desired number of members')
  withClientOptions(command).action(async (name: string, flags: Flags) => {
    const given = givenIn(flags, context)
    if (flags.elastic === false && hasElastic(flags)) {
      throw invalidArgument('Use either --no-elastic or the options for the number of members.')
    }
    const removes = flags.affinity === false || flags.elastic === false
    if (Object.keys(given).length === 0 && !removes && !hasElastic(flags)) {
      throw invalidArgument('Specify what to change, for example with --count 6 or --grace 30s.')
    }
    await using call = await openCall(flags, context)
    const { groups } = call.client
    const view = await untilWon(async () => {
      const { settings, revision } = await current(groups, name)
      const next = {
        ...settings,
        ...given,
        ...present({ elastic: elasticOf(flags, settings.elastic) }),
      }
      if (flags.elastic === false) delete next.elastic
      if (flags.affinity === false) delete next.affinity
      return groups.put(name, next, { ifRevision: revision })
    })
    const text = `Group ${name} has ${countText(view.shards, 'shard')}. Settings: ${settingTexts(view.settings).join(', ')}`
    call.print(view, text)
  })
}

function withSettings(command: Command): Command {
  withSource(command)
    .option(
      '--affinity <LABEL>',
      'assign a shard that has this label only to members with the same value for it',
    )
    .addOption(
      durationOption(
        '--grace',
        'how long the shards of a lost or restarting member wait for its return',
      ),
    )
    .addOption(durationOption('--debounce', 'how long changes are collected before shards move'))
  return withElastic(command)
}

function givenIn(flags: Flags, context: CommandContext): Partial<GroupSettings> {
  const { grace: graceMs, debounce: debounceMs } = flags
  const affinity = flags.affinity === false ? undefined : flags.affinity
  const { env } = registrySettings(flags, context.env)
  return { ...settingsOf(flags, env), ...present({ affinity, graceMs, debounceMs }) }
}

function current(groups: Groups, name: string): Promise<GroupView> {
  return groups.get(name, { consistency: 'linearizable' })
}

/** Repeats a read and a write if another client has written in between. */
async function untilWon(change: () => Promise<GroupView>): Promise<GroupView> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await change()
    } catch (error) {
      if (!hasCode(error, 'revision_conflict') || attempt === ATTEMPTS) throw error
    }
  }
}
