/**
 * Works on the shards that a worker group assigns to this process.
 *
 * A membership ends with its lease. `LeaseKeeper` reports the loss before the registry can give the
 * shards to another member, even if this process is cut off. Then all runs stop, and the process
 * joins again.
 *
 * @module
 */

import {
  hasCode,
  isRegistryError,
  settingChanges,
  shellWord,
  type GroupSettings,
  type MemberBody,
  type SettingChange,
} from '@rollcall/protocol'
import { withoutRepeats } from '@rollcall/runtime'
import { isEndOfLease, ownName } from '../coordination/while-first.ts'
import { mayPass } from '../http/problems.ts'
import { Member } from './member.ts'
import { retryBackoff, type WorkParts } from './retries.ts'
import type { OwnShard, WorkShard } from './shard-work.ts'

export type { OwnShard, WorkParts, WorkShard }

const DEFAULT_TTL_MS = 15_000

/** How this process takes part in a group. */
export interface WorkMember extends Omit<MemberBody, 'lease' | 'state'> {
  /**
   * The member's name. Default: a different name for each process. With a fixed name, a process
   * that restarts within the group's grace period gets its shards back.
   */
  readonly name?: string
}

export interface WorkOptions {
  /**
   * Works on a shard until `own.signal` aborts. If the function returns earlier or throws, it is
   * called again after a delay. The errors that it throws are reported to the registry.
   */
  readonly run: (shard: WorkShard, own: OwnShard) => Promise<void> | void
  readonly member?: WorkMember
  /**
   * The settings with which to create the group if it does not exist. An existing group keeps its
   * settings, and any differences are logged.
   */
  readonly settings?: GroupSettings
  /**
   * The ttl of the lease, which is how long the shards have no owner if this process crashes.
   * Default: 15 s. In a cluster, at least 5 s.
   */
  readonly ttlMs?: number
  /** Stops all work and leaves the group. */
  readonly signal?: AbortSignal
  /**
   * How long `close` waits for the work to stop. Default: 30 s with `RollcallClient.work`, and no
   * limit with `Registry.work`.
   */
  readonly graceMs?: number
}

/** See `RollcallClient.work`. */
export async function work(
  parts: WorkParts,
  options: WorkOptions & { readonly group: string; readonly env?: string | undefined },
): Promise<void> {
  const { clock, random } = parts
  const { group, run, ttlMs = DEFAULT_TTL_MS, signal = new AbortController().signal } = options
  const settings = options.settings && inEnv(options.settings, options.env)
  const { name, ...body } = options.member ?? {}
  const at = { group, member: name ?? ownName(random) }
  const log = withoutRepeats(parts.log, clock)
  const isNamed = name !== undefined
  const member = new Member({ ...parts, log }, { at, isNamed, body, ttlMs, run, signal })
  const backoff = retryBackoff(random)
  while (!signal.aborted) {
    try {
      if (settings) await ensureGroup({ ...parts, log }, { group, settings, signal })
      await member.work(() => {
        backoff.reset()
      })
    } catch (error) {
      if (signal.aborted) return
      if (!isRegistryError(error) || !(mayPass(error) || isEndOfLease(error))) throw error
      const { code, message } = error
      log.warn({ ...at, code, reason: message }, 'not in the worker group, joining again')
      await clock.sleep(backoff.nextMs(), signal)
    }
  }
}

/** If the shard source is a service without an env, uses the client's env, as other calls do. */
function inEnv(settings: GroupSettings, env: string | undefined): GroupSettings {
  const { source } = settings
  if (env === undefined || !source || !('service' in source)) return settings
  return { ...settings, source: { ...source, env: source.env ?? env } }
}

interface GroupRequest {
  readonly group: string
  readonly settings: GroupSettings
  readonly signal: AbortSignal
}

/** Creates the worker's group, or logs a warning if the group exists with other settings. */
async function ensureGroup({ client, log }: WorkParts, request: GroupRequest): Promise<void> {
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
