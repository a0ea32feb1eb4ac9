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
  type GroupSettings,
  type JoinedMember,
  type MemberBody,
  type RegistryError,
} from '@rollcall/protocol'
import {
  Backoff,
  LinkedSignal,
  reasonOf,
  start,
  untilAborted,
  type Clock,
  type Logger,
  type Random,
} from '@rollcall/runtime'
import type { RollcallClient } from '../client.ts'
import { LeaseKeeper } from '../lease-keeper.ts'
import { ownName } from '../own-name.ts'
import { isRegistryError, worthAnotherTime } from '../problems.ts'
import type { Value } from '../values.ts'
import { ShardRuns, type AssignedShard } from './shard-runs.ts'

const DEFAULT_TTL_MS = 15_000
/** How long one request waits for another assignment. */
const POLL_MS = 30_000
const RETRY_FIRST_MS = 250
const RETRY_MAX_MS = 10_000

export interface WorkShard {
  readonly id: string
  /** What the source of the shards says about it, such as the address of an instance. */
  readonly payload: string | undefined
}

/** A shard while this process works on it. */
export interface OwnShard {
  /** Aborts when the shard goes to another member, early enough to stop before. */
  readonly signal: AbortSignal
  /**
   * Aborts when the ownership is in doubt, because the lease or the membership has ended. Then only
   * `marginMs` is left. It stays quiet during an orderly hand-over or stop.
   */
  readonly lost: AbortSignal
  /**
   * The fencing token, which is greater than those of all earlier owners. Send it with each write,
   * so that the resource can reject the writes of earlier owners.
   */
  readonly token: number
  /** Whether this process owns the shard now. Check it before each action, since timers may be late. */
  readonly isOwned: boolean
  /** How much time is left to stop when `lost` aborts. */
  readonly marginMs: number
  /** What the last owner has saved; undefined if there is nothing. */
  readonly checkpoint: Uint8Array | undefined
  /** Stores up to 64 KiB for the next owner. Throws `not_holder` if the shard has another owner. */
  save(data: Value): Promise<void>
}

/** How this process takes part in a group. */
export interface WorkMember extends Omit<MemberBody, 'lease' | 'state'> {
  /**
   * Default: another name for each process. With a fixed name, a process that restarts within the
   * grace of the group gets its shards back.
   */
  readonly name?: string
}

export interface WorkOptions {
  /**
   * Works on a shard until `signal` aborts. If it ends earlier or throws, it is called again after a
   * pause.
   */
  readonly run: (shard: WorkShard, own: OwnShard) => Promise<void> | void
  readonly member?: WorkMember
  /** The settings with which the group is created if it does not exist. */
  readonly settings?: GroupSettings
  /**
   * How long the shards have no owner if this process crashes, default 15 s. In a cluster, at least
   * 5 s.
   */
  readonly ttlMs?: number
  /** Stops all work and leaves the group. */
  readonly signal?: AbortSignal
}

export interface WorkParts {
  readonly client: Pick<RollcallClient, 'leases' | 'groups'>
  readonly clock: Clock
  readonly random: Random
  readonly log: Logger
}

/** See `RollcallClient.work`. */
export async function work(
  parts: WorkParts,
  options: WorkOptions & { readonly group: string },
): Promise<void> {
  const { clock, random, log, client } = parts
  const { group, settings, signal = new AbortController().signal } = options
  const { name: member = ownName(random), ...body } = options.member ?? {}
  const backoff = new Backoff({ firstMs: RETRY_FIRST_MS, maxMs: RETRY_MAX_MS, random })
  while (!signal.aborted) {
    try {
      if (settings) await createIfMissing(client, group, settings)
      await new Worker(parts, { ...options, member, body, signal }).run(() => {
        backoff.reset()
      })
    } catch (error) {
      if (signal.aborted) return
      if (!isTemporary(error)) throw error
      const { code, message } = error
      log.warn({ group, member, code, reason: message }, 'not in the worker group, joining again')
      await clock.sleep(backoff.nextMs(), signal)
    }
  }
}

interface WorkerOptions extends Pick<WorkOptions, 'run' | 'ttlMs'> {
  readonly group: string
  readonly member: string
  readonly body: Omit<WorkMember, 'name'>
  readonly signal: AbortSignal
}

/** One membership. */
class Worker {
  readonly #parts: WorkParts
  readonly #options: WorkerOptions

  constructor(parts: WorkParts, options: WorkerOptions) {
    this.#parts = parts
    this.#options = options
  }

  /** Works until the membership or the signal of the user ends. Rejects if the membership has ended. */
  async run(onJoined: () => void): Promise<void> {
    const { client } = this.#parts
    const { group, member, body, ttlMs = DEFAULT_TTL_MS } = this.#options
    const keeper = await LeaseKeeper.grant({ ttlMs, name: `worker ${group}` }, this.#parts)
    // Disposing revokes the lease.
    await using _ = start(keeper)
    using doubt = new LinkedSignal(keeper.lost)
    using own = new LinkedSignal(doubt.signal, this.#options.signal)
    using following = new LinkedSignal(doubt.signal)
    const request = { lease: keeper.id, ...body }
    const joined = await client.groups.join({ group, member }, request, { signal: own.signal })
    onJoined()
    const runs = new ShardRuns({
      signal: own.signal,
      run: async (shard, signal) => {
        using lost = new LinkedSignal(doubt.signal)
        await this.#keepWorking({ shard, signal, lost: lost.signal, keeper, joined })
      },
    })
    // It goes on during an orderly stop, to notice the end of the membership.
    const followed = this.#follow(joined, runs, following.signal).catch((error: unknown) => {
      if (!following.signal.aborted) doubt.abort(error)
    })
    await untilAborted(own.signal)
    await runs.stop()
    following.abort()
    await followed
    if (!keeper.lost.aborted) await client.groups.leave(joined).catch(ignoreRefusal)
    if (doubt.signal.aborted) throw reasonOf(doubt.signal)
  }

  /** Follows the assignments until `signal` aborts, and then throws its reason. */
  async #follow(joined: JoinedMember, runs: ShardRuns, signal: AbortSignal): Promise<void> {
    const { client, clock } = this.#parts
    const backoff = this.#backoff()
    let after = 0
    for (;;) {
      try {
        const next = await client.groups.assignment(joined, { after, waitMs: POLL_MS, signal })
        backoff.reset()
        if (!next) continue
        after = next.generation
        const stopped = runs.follow(next)
        if (next.revoking.length > 0) {
          void stopped.then(() => this.#acknowledge(joined, next.generation, signal))
        }
      } catch (error) {
        if (signal.aborted) throw reasonOf(signal)
        if (!worthAnotherTime(error)) throw error
        await clock.sleep(backoff.nextMs(), signal)
      }
    }
  }

  /** Repeats the call until it succeeds, since others wait for the shards. */
  async #acknowledge(joined: JoinedMember, generation: number, signal: AbortSignal): Promise<void> {
    const { client, clock, log } = this.#parts
    const backoff = this.#backoff()
    while (!signal.aborted) {
      try {
        return await client.groups.acknowledge(joined, generation, { signal })
      } catch (error) {
        // The next request for the assignment reports a lost membership.
        if (signal.aborted || hasCode(error, 'lease_lost')) return
        log.warn({ reason: messageOf(error) }, 'could not release shards, retrying')
        await clock.sleep(backoff.nextMs(), signal)
      }
    }
  }

  /** Runs the work on a shard until `signal` aborts, again and again if it ends earlier. */
  async #keepWorking({ shard, signal, lost, keeper, joined }: ShardWork): Promise<void> {
    const { client, clock, log } = this.#parts
    const { id, token, payload } = shard
    const { group } = joined
    const backoff = this.#backoff()
    while (!signal.aborted) {
      const startedMs = clock.monotonicMs()
      try {
        const checkpoint = await client.groups.checkpoint(group, id, { minRevision: token, signal })
        keeper.check()
        if (signal.aborted) return
        const own: OwnShard = {
          signal,
          lost,
          token,
          checkpoint,
          marginMs: keeper.marginMs,
          get isOwned() {
            return keeper.isUsable && !signal.aborted
          },
          save: (data) => client.groups.saveCheckpoint(joined, { shard: id, token, data }),
        }
        await this.#options.run({ id, payload }, own)
        if (!signal.aborted)
          log.info({ group, shard: id }, 'the work on a shard has ended, repeating')
      } catch (error) {
        if (signal.aborted) return
        const reason = messageOf(error)
        log.warn({ group, shard: id, reason }, 'the work on a shard has failed, repeating')
      }
      if (clock.monotonicMs() - startedMs > RETRY_MAX_MS) backoff.reset()
      await clock.sleep(backoff.nextMs(), signal)
    }
  }

  #backoff(): Backoff {
    const { random } = this.#parts
    return new Backoff({ firstMs: RETRY_FIRST_MS, maxMs: RETRY_MAX_MS, random })
  }
}

interface ShardWork {
  readonly shard: AssignedShard
  readonly signal: AbortSignal
  readonly lost: AbortSignal
  readonly keeper: LeaseKeeper
  readonly joined: JoinedMember
}

async function createIfMissing(
  { groups }: WorkParts['client'],
  group: string,
  settings: GroupSettings,
): Promise<void> {
  try {
    await groups.get(group)
  } catch (error) {
    if (!hasCode(error, 'group_not_found')) throw error
    // Another member may create it at the same moment.
    await groups.put(group, settings, { ifRevision: 0 }).catch((failure: unknown) => {
      if (!hasCode(failure, 'revision_conflict')) throw failure
    })
  }
}

/** `already_exists`: the lease of an earlier process with the same member name has not ended yet. */
function isTemporary(error: unknown): error is RegistryError {
  const isPast = hasCode(error, 'lease_lost') || hasCode(error, 'already_exists')
  return isPast || worthAnotherTime(error)
}

function ignoreRefusal(error: unknown): void {
  if (!isRegistryError(error)) throw error
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
