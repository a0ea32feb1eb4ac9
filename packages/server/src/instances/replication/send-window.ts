/**
 * Limits the bytes in flight on one route to what it delivers in a second, beyond its round trip.
 * Heartbeats and renewals share the connection, and cannot overtake the records on it.
 *
 * @module
 */

import {
  BATCHES_IN_FLIGHT_MAX,
  QUEUEING_MS,
  WINDOW_MAX_BYTES,
  WINDOW_MIN_BYTES,
} from './constants.ts'

/** Below this load, an acknowledgement measures the round trip of an idle route. */
const IDLE_BYTES = WINDOW_MIN_BYTES / BATCHES_IN_FLIGHT_MAX
/**
 * The most that one acknowledgement adds to the estimate of that round trip. A single one may be
 * late only because the peer's process has stalled.
 */
const IDLE_RISE_MS = 250
/**
 * The most that one acknowledgement multiplies the window by. A rate limiter passes the first bytes
 * at full speed, so the first acknowledgements can overstate the speed of a route.
 */
const GROWTH_MAX = 2

export class SendWindow {
  #bytes = WINDOW_MIN_BYTES
  #idleRoundTripMs = Number.POSITIVE_INFINITY

  get bytes(): number {
    return this.#bytes
  }

  /**
   * `loadBytes` were in flight when the acknowledged batch had been sent, including its own. A
   * heartbeat on an idle route has no load, so each burst starts with the smallest window.
   */
  acked(loadBytes: number, roundTripMs: number): void {
    const riseMs = loadBytes < IDLE_BYTES ? IDLE_RISE_MS : 0
    this.#idleRoundTripMs = Math.min(roundTripMs, this.#idleRoundTripMs + riseMs)
    const bytesPerMs = loadBytes / Math.max(1, roundTripMs)
    const bytes = bytesPerMs * (this.#idleRoundTripMs + QUEUEING_MS)
    const mostBytes = Math.min(GROWTH_MAX * this.#bytes, WINDOW_MAX_BYTES)
    this.#bytes = Math.max(WINDOW_MIN_BYTES, Math.min(bytes, mostBytes))
  }

  /** Handles a batch that was never acknowledged. */
  lost(): void {
    this.#bytes = WINDOW_MIN_BYTES
  }
}
