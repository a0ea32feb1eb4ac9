/**
 * A client that renews many leases for the whole run. A leader of etcd that wakes from a pause revokes
 * its first few leases too early only in a race, but the further ones reliably.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import type { Lease } from '../model/lease.ts'
import { timed } from './recorder.ts'
import { anyOf, type Loaded, type Traffic } from './traffic.ts'

const LEASES = 40
const TTL_MS = 7_000
const RENEW_EVERY_MS = 1_500

interface HeldLease extends Lease {
  readonly confirmedMs: number[]
  missedMs: number
}

export class SteadyLeases implements Traffic {
  readonly #loaded: Loaded

  constructor(loaded: Loaded) {
    this.#loaded = loaded
  }

  async run(signal: AbortSignal): Promise<void> {
    const holders = Array.from({ length: LEASES }, async () => {
      do await this.#hold(signal)
      while (await systemClock.sleep(RENEW_EVERY_MS, signal))
    })
    await Promise.all(holders)
  }

  close(): Promise<void> {
    return Promise.resolve()
  }

  /** Takes a lease, and renews it until it has ended. */
  async #hold(signal: AbortSignal): Promise<void> {
    const { recorder } = this.#loaded
    const { answer, invokedMs } = await timed(() => anyOf(this.#loaded).grant(TTL_MS, 'steady'))
    recorder.refusal('a grant', answer)
    if (answer.kind !== 'done') return
    const { id, ttlMs } = answer.answer
    const times = { confirmedMs: [invokedMs], revokedMs: Infinity, missedMs: Infinity }
    const lease: HeldLease = { ttlMs, keys: [], ...times }
    recorder.leases.push(lease)
    // A renewal at a paused node must not delay the next one.
    const renewals: Promise<void>[] = []
    while ((await systemClock.sleep(RENEW_EVERY_MS, signal)) && lease.missedMs === Infinity)
      renewals.push(this.#renew(id, lease))
    await Promise.all(renewals)
  }

  async #renew(id: number, lease: HeldLease): Promise<void> {
    const { answer, invokedMs, returnedMs } = await timed(() => anyOf(this.#loaded).keepAlive(id))
    if (answer.kind === 'done') lease.confirmedMs.push(invokedMs)
    else if (answer.kind === 'refused' && answer.problem.code === 'lease_not_found')
      lease.missedMs = Math.min(lease.missedMs, returnedMs)
    else this.#loaded.recorder.refusal('a renewal', answer)
  }
}
