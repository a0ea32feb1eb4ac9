/**
 * Manages the successive memberships of one process in a worker group. In each membership, the
 * process joins, follows its assignments, and leaves when all work has stopped.
 *
 * @module
 */

import { hasCode, isRegistryError, type JoinedMember, type MemberBody } from '@rollcall/protocol'
import { LinkedSignal, reasonOf, start, untilAborted } from '@rollcall/runtime'
import { LeaseKeeper } from '../coordination/lease-keeper.ts'
import { mayPass } from '../http/problems.ts'
import { Checkpoints } from './checkpoints.ts'
import type { MemberAt } from './groups.ts'
import { Reporter } from './reporter.ts'
import { retryBackoff, type WorkParts } from './retries.ts'
import { ShardRuns } from './shard-runs.ts'
import { keepWorking, type RunShard } from './shard-work.ts'

/** How long one request waits for another assignment. */
const POLL_MS = 30_000
/**
 * The retry delay while another process has the member's name. It is shorter than one second, the
 * minimum time for which any group keeps the shards of an ended membership.
 */
const NAME_TAKEN_RETRY_MS = 500
const LEAVE_MAX_MS = 3_000

export interface MemberOptions {
  readonly at: MemberAt
  /** Whether the next process may have the same name. */
  readonly isNamed: boolean
  readonly body: Omit<MemberBody, 'lease' | 'state'>
  readonly ttlMs: number
  readonly run: RunShard
  /** Stops the work in an orderly way. */
  readonly signal: AbortSignal
}

export class Member {
  readonly #parts: WorkParts
  readonly #options: MemberOptions
  /** The previous membership, whose work has stopped. Kept until a node confirms the leave. */
  #last: JoinedMember | undefined
  #joinAtMs = 0

  constructor(parts: WorkParts, options: MemberOptions) {
    this.#parts = parts
    this.#options = options
  }

  /** Works until the signal aborts. Rejects if joining fails, or if the membership ends first. */
  async work(onJoined: () => void): Promise<void> {
    const { client, clock, random, log } = this.#parts
    const { at, ttlMs, signal } = this.#options
    const waitMs = this.#joinAtMs - clock.monotonicMs()
    if (waitMs > 0 && !(await clock.sleep(waitMs, signal))) return
    const keeper = await LeaseKeeper.grant(
      { ttlMs, name: `worker ${at.group}` },
      { client, clock, random, log, signal },
    )
    // Disposing revokes the lease.
    await using _ = start(keeper)
    using doubt = new LinkedSignal(keeper.lost)
    using own = new LinkedSignal(doubt.signal, signal)
    const joined = await this.#join(keeper.id, own.signal)
    onJoined()
    await this.#serve({ joined, keeper, doubt, own: own.signal })
    this.#last = joined
    if (!signal.aborted || !keeper.lost.aborted) await this.#leave()
    if (doubt.signal.aborted) throw reasonOf(doubt.signal)
  }

  /** Joins the group. Waits while an earlier process with the same name still has a live lease. */
  async #join(lease: number, signal: AbortSignal): Promise<JoinedMember> {
    const { client, clock, log } = this.#parts
    const { at, body } = this.#options
    for (let attempt = 0; ; attempt += 1) {
      await this.#leave()
      try {
        return await client.groups.join(at, { lease, ...body }, { signal })
      } catch (error) {
        if (!hasCode(error, 'already_exists')) throw error
        const reason = `Another process is "${at.member}" in "${at.group}". If that process has crashed, this process joins when the lease of the crashed process expires.`
        if (attempt === 0) log.warn({ ...at, reason }, 'waiting for the name of the member')
        if (!(await clock.sleep(NAME_TAKEN_RETRY_MS, signal))) throw reasonOf(signal)
      }
    }
  }

  /** Resolves when `own` has aborted and all work has ended. */
  async #serve({ joined, keeper, doubt, own }: Membership): Promise<void> {
    const parts = this.#parts
    const { run, isNamed } = this.#options
    const checkpoints = new Checkpoints(parts, joined, doubt.signal)
    const runs = new ShardRuns({
      signal: own,
      run: async (shard, signal) => {
        using lost = new LinkedSignal(doubt.signal)
        const work = { shard, signal, lost: lost.signal, run, keeper, checkpoints, reporter }
        await keepWorking(parts, { ...work, group: joined.group })
      },
      onEnd: () => {
        reporter.look()
      },
    })
    const reporter: Reporter = new Reporter(parts, { joined, runs, returns: isNamed })
    // Following the assignments and reporting both continue during an orderly stop.
    using serving = new LinkedSignal(doubt.signal)
    const talking = [
      this.#follow(joined, { runs, reporter }, serving.signal),
      reporter.run(serving.signal),
    ].map((task) =>
      task.catch((error: unknown) => {
        if (!serving.signal.aborted) doubt.abort(error)
      }),
    )
    await untilAborted(own)
    // A restore ends all memberships at once. Other members need their margin to stop before this
    // member joins again.
    this.#joinAtMs = parts.clock.monotonicMs() + keeper.marginMs
    const stopped = runs.stop()
    reporter.leave()
    await stopped
    serving.abort()
    await Promise.all(talking)
  }

  /** Follows the assignments until `signal` aborts. Rejects if the membership has ended. */
  async #follow(
    joined: JoinedMember,
    { runs, reporter }: Followers,
    signal: AbortSignal,
  ): Promise<void> {
    const { client, clock, random } = this.#parts
    const backoff = retryBackoff(random)
    let after = 0
    while (!signal.aborted) {
      try {
        const next = await client.groups.assignment(joined, { after, waitMs: POLL_MS, signal })
        backoff.reset()
        if (!next) continue
        after = next.generation
        runs.follow(next)
        reporter.follow(next)
      } catch (error) {
        if (!mayPass(error)) throw error
        await clock.sleep(backoff.nextMs(), signal)
      }
    }
  }

  /** Reports to the group that the work of the last membership has ended, if a node answers in time. */
  async #leave(): Promise<void> {
    const { client, clock } = this.#parts
    const { isNamed, signal: stop } = this.#options
    const joined = this.#last
    if (!joined) return
    const returns = isNamed || !stop.aborted
    using timeout = new LinkedSignal()
    timeout.limit(clock, LEAVE_MAX_MS, new Error('Leaving the group took too long.'))
    const { signal } = timeout
    try {
      await client.groups.leave(joined, { returns, signal }).catch(async (error: unknown) => {
        if (!hasCode(error, 'invalid_argument')) throw error
        // Nodes of 0.2.0 do not know `returns`. They keep the shards if only the lease ends.
        if (!returns) await client.groups.leave(joined, { signal })
      })
      this.#last = undefined
    } catch (error) {
      if (!signal.aborted && !isRegistryError(error)) throw error
    }
  }
}

interface Membership {
  readonly joined: JoinedMember
  readonly keeper: LeaseKeeper
  /** Aborts when the membership has ended, or may have. */
  readonly doubt: LinkedSignal
  /** Aborts when all work has to stop. */
  readonly own: AbortSignal
}

interface Followers {
  readonly runs: ShardRuns
  readonly reporter: Reporter
}
