/**
 * Works around the limit that Node.js puts on the number of streams that a client resets.
 *
 * The limit defends against clients that open and cancel streams in a loop. But it also counts the
 * reset of a stream that has already ended, which old versions of grpc-js send after every call. So
 * the channel lifts the limit where Node.js allows that, and counts cancelled calls itself.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import type { Http2Receiver } from './receiver.ts'

/** The Node.js limit: a burst of this many resets, and then `RESETS_PER_SECOND`. */
const RESETS_MAX = 1_000
const RESETS_PER_SECOND = 33
/** The tolerance of the estimate, since Node.js refills its allowance at different moments. */
const TOLERANCE = 2 * RESETS_PER_SECOND
/**
 * If the estimate exceeds the limit by this much, the client evidently does not reset its calls.
 */
const OVERDRAFT_MAX = 500
/** More calls than a connection can make in a second. */
const UNREACHABLE = 1_000_000

/** The options of a session that lift the limit. Node.js ignores them before version 22.10. */
export const NO_RESET_LIMIT = { streamResetBurst: UNREACHABLE, streamResetRate: UNREACHABLE }

const TOO_MANY_RESETS = `this version of grpc-js resets each call that has ended, and Node.js before 22.10 closes a connection after ${RESETS_MAX} quick resets; run the node on a later Node.js, or update @grpc/grpc-js in the client`

/** Whether this version of Node.js lacks the options to lift the reset limit. */
export function hasFixedResetLimit(version: string): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number)
  return major < 22 || (major === 22 && minor < 10)
}

/**
 * Matches the `user-agent` of clients that reset each call. A patch release of grpc-js 1.10 stopped
 * doing that.
 */
const RESETS_EACH_CALL = /\bgrpc-node-js\/1\.(?:\d|10)\./

/**
 * Estimates how many more resets Node.js accepts from a client that resets each call. Node.js
 * reports neither these resets nor that it has disconnected the client because of them.
 */
export class ResetAllowance {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  #left = RESETS_MAX
  #countedMs = -Infinity

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  /** Counts a call, if its client will reset it. */
  count(userAgent: string = ''): void {
    if (!RESETS_EACH_CALL.test(userAgent)) return
    this.#refill()
    this.#left -= 1
  }

  /**
   * Wraps a receiver so that it does not treat the client as gone if Node.js has probably
   * disconnected it. The client's instances then stay until it has reconnected.
   */
  guard(receiver: Http2Receiver): Http2Receiver {
    const end = (report: () => void): void => {
      this.#refill()
      const isUsedUp = this.#left <= TOLERANCE && this.#left > -OVERDRAFT_MAX
      if (isUsedUp) receiver.cutOff(TOO_MANY_RESETS)
      else report()
    }
    return {
      ...receiver,
      lost: () => end(() => receiver.lost()),
      ended: (fault) => (fault === undefined ? end(() => receiver.ended()) : receiver.ended(fault)),
    }
  }

  #refill(): void {
    const nowMs = this.#clock.monotonicMs()
    const added = ((nowMs - this.#countedMs) / 1_000) * RESETS_PER_SECOND
    this.#left = Math.min(RESETS_MAX, this.#left + added)
    this.#countedMs = nowMs
  }
}
