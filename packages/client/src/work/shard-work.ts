/**
 * Keeps the work on one shard running. If the work returns or throws, it is restarted after a
 * pause.
 *
 * @module
 */

import { isRegistryError } from '@rollcall/protocol'
import { reasonOf } from '@rollcall/runtime'
import type { LeaseKeeper } from '../coordination/lease-keeper.ts'
import type { Value } from '../catalog/values.ts'
import type { Checkpoints } from './checkpoints.ts'
import type { Reporter } from './reporter.ts'
import { retryBackoff, type WorkParts } from './retries.ts'
import type { AssignedShard } from './shard-runs.ts'

const FAILED_PAUSE_MAX_MS = 30_000
/** A shard counts as recovered when a run has lasted this much longer than the last failed run. */
const GOOD_AFTER_MS = 10_000
const GOOD_AFTER_MAX_MS = 60_000

export interface WorkShard {
  readonly id: string
  /**
   * The data that the group's shard source provides for the shard, such as an instance's address.
   */
  readonly payload: string | undefined
}

/** A shard while this process works on it. */
export interface OwnShard {
  /**
   * Aborts when the work has to stop. Unless `lost` aborts too, the next owner waits until the work
   * has stopped.
   */
  readonly signal: AbortSignal
  /**
   * Aborts when this process may no longer own the shard, because the lease or the membership has
   * ended. The work then has only `marginMs` to stop. Does not abort during an orderly hand-over or
   * stop.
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
  /**
   * Stores a checkpoint of up to 64 KiB for the next owner. Can be called until `run` returns, even
   * after `signal` has aborted. Retries for 15 s, or until `lost` aborts. Throws `not_holder` if
   * the shard was released.
   */
  readonly save: (data: Value) => Promise<void>
}

export type RunShard = (shard: WorkShard, own: OwnShard) => Promise<void> | void

export interface ShardWork {
  readonly group: string
  readonly shard: AssignedShard
  readonly signal: AbortSignal
  readonly lost: AbortSignal
  readonly run: RunShard
  readonly keeper: LeaseKeeper
  readonly checkpoints: Checkpoints
  readonly reporter: Pick<Reporter, 'failed' | 'recovered'>
}

/** Resolves when `signal` has aborted, and the work and its saves have ended. Never rejects. */
export async function keepWorking(parts: WorkParts, work: ShardWork): Promise<void> {
  const { clock, random, log } = parts
  const { group, shard, signal, checkpoints, reporter } = work
  const at = { group, shard: shard.id }
  const afterEnd = retryBackoff(random)
  const afterFailure = retryBackoff(random, FAILED_PAUSE_MAX_MS)
  const about = (error: string) => ({ ...at, reason: `Shard "${shard.id}": ${error}` })
  let goodAfterMs = GOOD_AFTER_MS
  const recovered = () => {
    afterFailure.reset()
    if (reporter.recovered(shard.id)) log.info(at, 'the work on a shard runs well again')
  }
  for (let own = await begin(parts, work); own; own = await begin(parts, work)) {
    const startedMs = clock.monotonicMs()
    const cancel = clock.after(goodAfterMs, recovered)
    const failure = await failureOf(work, own)
    const lastedMs = clock.monotonicMs() - startedMs
    cancel()
    await checkpoints.settled(shard.id)
    if (signal.aborted) {
      // Other errors are the usual way in which aborted work ends.
      if (isRegistryError(failure) && failure !== reasonOf(signal)) {
        log.warn(about(failure.message), 'the work on a shard has failed while it stopped')
      }
    } else if (failure) {
      goodAfterMs = Math.min(GOOD_AFTER_MS + lastedMs, GOOD_AFTER_MAX_MS)
      const reason = failure.message || failure.name
      log.warn(about(reason), 'the work on a shard has failed, repeating')
      reporter.failed(shard.id, reason)
    } else {
      recovered()
      log.info(at, 'the work on a shard has ended, repeating')
    }
    if (lastedMs > GOOD_AFTER_MS) afterEnd.reset()
    await clock.sleep((failure ? afterFailure : afterEnd).nextMs(), signal)
  }
  reporter.recovered(shard.id)
}

/** Reads the checkpoint. Resolves undefined if the work may not begin any more. */
async function begin(
  { clock, random, log }: WorkParts,
  work: ShardWork,
): Promise<OwnShard | undefined> {
  const { group, shard, signal, lost, keeper, checkpoints } = work
  const backoff = retryBackoff(random)
  while (!signal.aborted) {
    try {
      const checkpoint = await checkpoints.read(shard, signal)
      keeper.check()
      if (signal.aborted) break
      return {
        signal,
        lost,
        token: shard.token,
        checkpoint,
        marginMs: keeper.marginMs,
        get isOwned() {
          return keeper.isUsable && !signal.aborted
        },
        save: (data) => checkpoints.save(shard, data),
      }
    } catch (error) {
      if (signal.aborted) break
      log.warn({ group, reason: errorOf(error).message }, 'could not read a checkpoint, retrying')
      await clock.sleep(backoff.nextMs(), signal)
    }
  }
  return undefined
}

async function failureOf(
  { run, shard: { id, payload } }: ShardWork,
  own: OwnShard,
): Promise<Error | undefined> {
  try {
    await run({ id, payload }, own)
    return undefined
  } catch (error) {
    return errorOf(error)
  }
}

function errorOf(thrown: unknown): Error {
  if (thrown instanceof Error) return thrown
  if (typeof thrown !== 'object' || thrown === null) return new Error(String(thrown))
  // `String` throws for an object without a prototype.
  const isTold = 'message' in thrown && typeof thrown.message === 'string'
  return new Error(isTold ? String(thrown.message) : 'The work threw an object without a message.')
}
