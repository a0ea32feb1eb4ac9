/**
 * Creates the group of a worker, or says that the existing one has other settings.
 *
 * @module
 */

import {
  hasCode,
  settingChanges,
  shellWord,
  type GroupSettings,
  type SettingChange,
} from '@rollcall/protocol'
import type { WorkParts } from './retries.ts'

export interface GroupRequest {
  readonly group: string
  readonly settings: GroupSettings
  readonly signal: AbortSignal
}

export async function ensureGroup(
  { client, log }: WorkParts,
  request: GroupRequest,
): Promise<void> {
  const { group, settings } = request
  const changes = settingChanges(await existing(client, request), settings)
  if (changes.length === 0) return
  const differences = changes.map(({ from, to }) => `${from}, not ${to}`).join('; ')
  const reason = `"${group}" has ${differences}. ${advice(group, changes)}`
  log.warn({ group, reason }, 'the worker group exists, and keeps its settings')
}

async function existing(
  { groups }: WorkParts['client'],
  { group, settings, signal }: GroupRequest,
): Promise<GroupSettings> {
  try {
    return (await groups.get(group, { signal })).settings
  } catch (error) {
    if (!hasCode(error, 'group_not_found')) throw error
  }
  try {
    await groups.put(group, settings, { ifRevision: 0, signal })
    return settings
  } catch (error) {
    if (!hasCode(error, 'revision_conflict')) throw error
    // Another member has created it at the same moment.
    return (await groups.get(group, { consistency: 'linearizable', signal })).settings
  }
}

function advice(group: string, changes: readonly SettingChange[]): string {
  if (changes.some(({ isOption }) => !isOption)) {
    return 'To change them, call groups.put of the SDK with all settings.'
  }
  return `To change that, run: rollcall group set ${shellWord(group)} ${changes.map(({ to }) => to).join(' ')}`
}
