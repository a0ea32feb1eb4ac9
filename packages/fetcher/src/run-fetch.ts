/**
 * Starts `rollcall sentinel fetch`: checks the store, the group and the rights, and then runs a pool
 * of fetchers, or one of them.
 *
 * @module
 */

import type { RollcallClient } from '@rollcall/client'
import { patiently } from '@rollcall/client/http'
import {
  hasCode,
  invalidArgument,
  present,
  shellWord,
  shownName,
  type GroupSettings,
} from '@rollcall/protocol'
import { messageOf, systemClock, systemRandom, withoutRepeats } from '@rollcall/runtime'
import { SeriesStore, type StoreSettings } from '@rollcall/sentinel'
import type { FolderSettings } from './day-folder.ts'
import { Fetcher } from './fetcher.ts'
import { MACHINES_PER_FETCHER, MEMBER_VARIABLE, Pool, type PoolOptions } from './pool.ts'
import type { RemoteStoreParts } from './remote-store.ts'
import type { Store } from './store.ts'

export interface FetchSettings {
  readonly store: FolderSettings | StoreSettings
  readonly group: string
  /** The stored name; undefined for all applications. */
  readonly app: string | undefined
  readonly isSingle: boolean
  readonly everyMs: number
  readonly backfillMs: number
  readonly ttlMs: number | undefined
}

/** What the fetcher needs from the command that runs it. */
interface FetchContext extends Pick<
  PoolOptions,
  'election' | 'command' | 'hostname' | 'env' | 'log' | 'report'
> {
  readonly client: RollcallClient
  readonly version: string
  readonly signal: AbortSignal
}

const ELASTIC = { shardsPerMember: MACHINES_PER_FETCHER, min: 1, max: 32 }
const EVERY_APP = '*'

/**
 * Fetches until the signal aborts. If the registry is unreachable, even at the start, it waits for
 * it.
 */
export async function runFetch(settings: FetchSettings, context: FetchContext): Promise<void> {
  const { client, log, hostname, env, report, signal } = context
  const { group, ttlMs } = settings
  const parts = { clock: systemClock, random: systemRandom, log }
  const member = env[MEMBER_VARIABLE]
  await using store = await openStore(settings.store, { ...parts, version: context.version })
  if (member === undefined) await store.check(signal)
  const quietLog = withoutRepeats(log, systemClock)
  const note = (error: unknown): void =>
    quietLog.warn({ reason: messageOf(error) }, 'could not reach the registry, waiting')
  const joined = await patiently(() => groupFor(settings, context), signal, note)
  if (!joined) return
  if (member === undefined) {
    const what = settings.app === undefined ? 'all applications' : shownName(settings.app)
    const sentence = `Fetches the metrics of ${what} into ${store.name}, in the group ${group}.`
    report({ group, store: store.name }, sentence)
  }
  if (settings.isSingle || member !== undefined) {
    const work = { settings: joined, member: present({ name: member }), ...present({ ttlMs }) }
    const options = { ...settings, ...parts, client, store, work, hostname }
    return await new Fetcher(options).run(signal)
  }
  await new Pool({ ...context, ...parts, group, ttlMs, store }).run(signal)
}

/** Opens the store. It is imported lazily, since each kind of store has its own libraries. */
async function openStore(
  settings: FetchSettings['store'],
  parts: RemoteStoreParts,
): Promise<Store> {
  if ('path' in settings) {
    const { FolderStore } = await import('./folder-store.ts')
    return new FolderStore(settings, parts)
  }
  const { RemoteStore } = await import('./remote-store.ts')
  const series = await SeriesStore.open(settings, { ...parts, option: '--remote-write' })
  return new RemoteStore(series, parts)
}

/** Creates the group, or returns its settings, which an operator may have changed. */
async function groupFor(
  { group, app = EVERY_APP }: FetchSettings,
  { client, signal }: FetchContext,
): Promise<GroupSettings> {
  // Check the right to read the applications now. Without it, each machine would fail separately.
  if (app === EVERY_APP) await client.sentinel.list({ limit: 1, signal })
  else await client.sentinel.get(app, { signal })
  const wanted = { source: { sentinel: app }, elastic: ELASTIC }
  const { settings } = await client.groups
    .put(group, wanted, { ifRevision: 0, signal })
    .catch((error: unknown) => {
      if (!hasCode(error, 'revision_conflict')) throw error
      return client.groups.get(group, { consistency: 'linearizable', signal })
    })
  if ('sentinel' in settings.source && settings.source.sentinel === app) return settings
  throw invalidArgument(
    `The group "${group}" exists, and has other shards. Choose another --group, or run: rollcall group set ${shellWord(group)} --sentinel ${shellWord(app)}`,
  )
}
