/**
 * Runs work while this process holds a lock.
 *
 * @module
 */

import { Backoff } from '@rollcall/runtime'
import type { CommonClient } from '../common-client.ts'
import { worthAnotherTime } from '../http/problems.ts'
import { isEndOfLease, whileFirst, type Queue, type WhileFirstParts } from './while-first.ts'

const RETRY = { firstMs: 250, maxMs: 5_000 }

export interface WithLockOptions {
  /**
   * How long the lock stays taken if this process crashes, default 15 s. In a cluster, at least 5 s.
   */
  readonly ttlMs?: number
  /** How long to wait for the lock before the call throws `lock_held`. Default: until it is free. */
  readonly waitMs?: number
  /** Aborts the wait, and the signal of the work. */
  readonly signal?: AbortSignal
  /** How long `close` waits for the work after it has aborted its signal, default 30 s. */
  readonly graceMs?: number
}

/** The lock while the work runs. */
export interface OwnLock {
  /** Aborts when the work must stop: the lock is lost, the caller aborts, or the client closes. */
  readonly signal: AbortSignal
  /** Aborts only when the lock is lost, early enough to stop before another owner gets it. */
  readonly lost: AbortSignal
  /**
   * The fencing token, which is greater than those of all earlier owners. Send it with each write,
   * so that the resource can reject the writes of earlier owners.
   */
  readonly token: number
  /** Whether the lock is held now. Check it before each action, since timers may be late. */
  readonly isHeld: boolean
  /** How much time is left to stop when `lost` aborts because no registry answers. */
  readonly marginMs: number
}

export interface WithLockParts extends WhileFirstParts {
  readonly client: Pick<CommonClient, 'leases' | 'locks'>
}

/** See `RollcallClient.withLock`. */
export async function withLock<T>(
  parts: WithLockParts,
  { name, ...options }: WithLockOptions & { readonly name: string },
  work: (lock: OwnLock) => Promise<T> | T,
): Promise<T> {
  const { client, clock, random, log } = parts
  const { waitMs = Infinity, signal = new AbortController().signal } = options
  const queue = queueOf(client, name)
  const untilMs = clock.monotonicMs() + waitMs
  const leftMs = () => Math.max(0, untilMs - clock.monotonicMs())
  const backoff = new Backoff({ ...RETRY, random })
  // A registry that has never answered may be a wrong address, for which nobody waits forever.
  let mayRetry = Number.isFinite(waitMs)
  for (;;) {
    const turn = whileFirst(parts, { ...options, queue, waitMs: leftMs() }, work)
    const outcome = await turn.catch(async (error: unknown) => {
      mayRetry ||= isEndOfLease(error)
      const isOutage = isEndOfLease(error) || worthAnotherTime(error)
      if (signal.aborted || !mayRetry || !isOutage || leftMs() === 0) throw error
      log.warn({ name, reason: (error as Error).message }, 'not in the queue, waiting again')
      await clock.sleep(Math.min(backoff.nextMs(), leftMs()), signal)
    })
    if (!outcome) continue
    if (outcome.kind === 'done') return outcome.result
    throw outcome.reason
  }
}

function queueOf({ locks }: Pick<CommonClient, 'locks'>, name: string): Queue {
  return {
    kind: 'lock',
    name,
    enter: async ({ me: owner, ...turn }) => {
      const answer = await locks.acquire(name, { owner, ...turn })
      return answer.held ? answer.token : undefined
    },
    isFirst: async (token, signal) => (await locks.check(name, token, { signal })).current,
  }
}
