/**
 * Gives clients time to renew after they could not: after a pause of this node or of etcd, and after
 * an election. Pure.
 *
 * @module
 */

/** If etcd has not answered this node for longer, clients may not have reached it either. */
export const SILENCE_MAX_MS = 2_000

export class ExpiryGrace {
  #contactMs: number
  #term: number | undefined
  /** A grace period lasts for its `lengthMs`, but at most for the ttl of a lease. */
  #pause = { endMs: -Infinity, lengthMs: 0 }
  #electionMs = -Infinity

  constructor(nowMs: number) {
    this.#contactMs = nowMs
  }

  isSilent(nowMs: number): boolean {
    return nowMs - this.#contactMs > SILENCE_MAX_MS
  }

  /** Records that renewals are possible now. */
  noteContact(nowMs: number): void {
    if (this.isSilent(nowMs)) {
      const { endMs, lengthMs } = this.#pause
      const unusedMs = Math.max(0, endMs + lengthMs - this.#contactMs)
      this.#pause = { endMs: nowMs, lengthMs: nowMs - this.#contactMs + unusedMs }
    }
    this.#contactMs = nowMs
  }

  /**
   * Records the term of an answer. A new leader restarts the clock of each lease itself, unless etcd
   * has lease checkpoints. A checkpoint may be older than the last renewal.
   */
  noteTerm(term: number, nowMs: number): void {
    this.#term ??= term
    if (term <= this.#term) return
    this.#term = term
    this.#electionMs = nowMs
  }

  /** Whether a lease with this ttl must not expire now. */
  protects(ttlMs: number, nowMs: number): boolean {
    const { endMs, lengthMs } = this.#pause
    const untilMs = Math.max(endMs + Math.min(lengthMs, ttlMs), this.#electionMs + ttlMs)
    return nowMs < untilMs || this.isSilent(nowMs)
  }
}
