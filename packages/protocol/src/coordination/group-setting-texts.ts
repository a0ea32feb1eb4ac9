/**
 * Names the settings of worker groups in messages, as options of `rollcall group set` where such an
 * option exists.
 *
 * @module
 */

import { shownName } from '../escaped-names.ts'
import type { GroupSettings, ShardSource } from './group.ts'

/** The defaults for settings that a group does not specify. */
export const GROUP_DEFAULTS = { debounceMs: 1_000, graceMs: 0, cooldownMs: 300_000 } as const

export interface SettingChange {
  readonly name: keyof GroupSettings
  readonly from: string
  readonly to: string
  /** Whether `to` is an option of the command. */
  readonly isOption: boolean
}

const NAMES = ['source', 'affinity', 'debounceMs', 'graceMs', 'elastic'] as const

/** Returns the settings in `wanted` whose value differs in `actual`. */
export function settingChanges(actual: GroupSettings, wanted: GroupSettings): SettingChange[] {
  return NAMES.filter((name) => wanted[name] !== undefined).flatMap((name) => {
    const from = settingText(actual, name)
    const to = settingText(wanted, name)
    if (from !== to) return [{ name, from, to, isOption: to.startsWith('--') }]
    const isSame = name !== 'source' || listOf(actual.source) === listOf(wanted.source)
    return isSame ? [] : [{ name, from, to: 'the given one', isOption: false }]
  })
}

/** Returns the settings of `actual` that go back to their defaults if `next` replaces it. */
export function droppedSettings(actual: GroupSettings, next: GroupSettings): string[] {
  return NAMES.filter((name) => next[name] === undefined)
    .filter((name) => settingText(actual, name) !== settingText(next, name))
    .map((name) => settingText(actual, name))
}

/** Returns all settings that differ from their defaults. */
export function settingTexts(settings: GroupSettings): string[] {
  return [sourceText(settings.source), ...droppedSettings(settings, { source: settings.source })]
}

/** Quotes a text if a shell would not take it as one word. */
export function shellWord(text: string): string {
  return /^[\w./:@=,+-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`
}

function settingText(settings: GroupSettings, name: keyof GroupSettings): string {
  const { source, affinity, debounceMs, graceMs, elastic } = settings
  if (name === 'source') return sourceText(source)
  if (name === 'debounceMs')
    return `--debounce ${durationText(debounceMs ?? GROUP_DEFAULTS.debounceMs)}`
  if (name === 'graceMs') return `--grace ${durationText(graceMs ?? GROUP_DEFAULTS.graceMs)}`
  if (name === 'affinity')
    return affinity === undefined ? 'no affinity' : `--affinity ${shellWord(affinity)}`
  if (!elastic) return 'no elastic'
  const { shardsPerMember, min, max, cooldownMs = GROUP_DEFAULTS.cooldownMs } = elastic
  return `--shards-per-member ${shardsPerMember} --min-members ${min} --max-members ${max} --cooldown ${durationText(cooldownMs)}`
}

function sourceText(source: ShardSource): string {
  if ('count' in source) return `--count ${source.count}`
  if ('shards' in source) return `a list of ${source.shards.length} shards`
  if ('machines' in source) return `--machines ${shellWord(source.machines)}`
  if ('sentinel' in source) return `--sentinel ${shellWord(shownName(source.sentinel))}`
  const env = source.env === undefined ? '' : ` --env ${shellWord(shownName(source.env))}`
  return `--service ${shellWord(shownName(source.service))}${env}`
}

/** Returns a text for comparing shard lists, regardless of their order. */
function listOf(source: ShardSource): string {
  const shards = 'shards' in source ? source.shards : []
  return shards
    .map(({ id, payload, label }) => JSON.stringify([id, payload, label]))
    .sort()
    .join()
}

function durationText(ms: number): string {
  return ms % 1_000 === 0 ? `${ms / 1_000}s` : `${ms}ms`
}
