/**
 * Runs work while this process holds a lock.
 *
 * @module
 */

import { Backoff } from '@rollcall/runtime'
import type { CommonClient } from '../common-client.ts'
import { awaitsToken, hasReachedNode, mayPass } from '../http/problems.ts'
import {
  isEndOfLease,
  whileFirst,
  type Queue,
  type OwnPlace,
  type PlaceOptions,
  type WhileFirstParts,
} from './while-first.ts'

const RETRY = { firstMs: 250, maxMs: 5_000 }

export interface WithLockOptions extends PlaceOptions {
  /** How long to wait for the lock before the call throws `lock_held`. Default: until it is free. */
  readonly waitMs?: number
}

/** The lock while the work runs. */
export interface OwnLock extends OwnPlace {
  /** Whether the lock is held now. Check it before each action, since timers may be late. */
  readonly isHeld: boolean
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
  // Without a time limit, retry only after a registry has answered. Until then, its address may be
  // wrong.
  let mayRetry = Number.isFinite(waitMs)
  for (;;) {
    const turn = whileFirst(parts, { ...options, queue, waitMs: leftMs() }, work)
    const outcome = await turn.catch(async (error: unknown) => {
      mayRetry ||= hasReachedNode(error) || isEndOfLease(error) || awaitsToken(error)
      const isOutage = isEndOfLease(error) || mayPass(error)
      if (signal.aborted || !mayRetry || !isOutage || leftMs() === 0) throw error
      log.warn(
        { name, reason: (error as Error).message },
        'cannot wait for a lock at present; retrying',
      )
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
