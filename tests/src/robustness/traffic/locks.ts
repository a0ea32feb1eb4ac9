/**
 * Clients that compete for a few locks on all nodes. An owner renews its lease for a while, and then
 * releases the lock or lets the lease expire.
 *
 * @module
 */

import type { HeldLock } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { timed } from './recorder.ts'
import { anyOf, pause, type Loaded, type Traffic } from './traffic.ts'

const LOCKS = ['first', 'second'] as const
const CLIENTS = 4
/** The least that a cluster accepts for a lock. */
const TTL_MS = 5_000
const HOLDS_MAX_MS = 300
/** The share of owners that hold the lock for longer than its ttl. */
const LONG_RATIO = 0.05
const LONG_RENEWALS = 4
const ABANDONED_RATIO = 0.03
/** A wait for a lock ends with these errors when its time is over, or when its node stops. */
const NOT_GRANTED: readonly string[] = ['lock_held', 'shutting_down']
/** An owner gets these errors when its lease has ended. */
const ENDED: readonly string[] = ['lease_not_found', 'lease_lost', 'not_holder']

interface Owner {
  readonly owner: string
  readonly lease: number
  /** The lease lives at least until then. */
  untilMs: number
}

export class Locks implements Traffic {
  readonly #loaded: Loaded

  constructor(loaded: Loaded) {
    this.#loaded = loaded
  }

  async run(signal: AbortSignal): Promise<void> {
    const clients = Array.from({ length: CLIENTS }, async (_, at) => {
      const lock = LOCKS[at % LOCKS.length] ?? ''
      while (await pause(this.#loaded, signal)) await this.#once(lock, signal)
    })
    await Promise.all(clients)
  }

  close(): Promise<void> {
    return Promise.resolve()
  }

  async #once(lock: string, signal: AbortSignal): Promise<void> {
    const { recorder, random } = this.#loaded
    const { answer, invokedMs } = await timed(() => anyOf(this.#loaded).grant(TTL_MS, 'owner'))
    recorder.refusal('a grant', answer)
    if (answer.kind !== 'done') return
    const { id: lease } = answer.answer
    const owner = { owner: `owner-${lease}`, lease, untilMs: invokedMs + TTL_MS }
    const path = `/locks/${lock}`
    const body = { owner: owner.owner, lease }
    const held = await this.#post(owner, `${path}/acquire?wait=1s`, body)
    if (!held) return
    const { token } = held.answer as HeldLock
    const grantedMs = systemClock.monotonicMs()
    recorder.count('locks')
    await this.#hold(owner, signal)
    const releases = random() >= ABANDONED_RATIO
    const untilMs = Math.min(owner.untilMs, releases ? systemClock.monotonicMs() : Infinity)
    recorder.grants.push({ lock, token, grantedMs, untilMs })
    if (releases) await this.#post(owner, `${path}/release`, { owner: owner.owner, token })
  }

  async #hold(owner: Owner, signal: AbortSignal): Promise<void> {
    const { random } = this.#loaded
    await systemClock.sleep(random() * HOLDS_MAX_MS, signal)
    for (let left = random() < LONG_RATIO ? LONG_RENEWALS : 0; left > 0; left -= 1) {
      if (!(await systemClock.sleep(TTL_MS / 3, signal))) return
      const sentMs = systemClock.monotonicMs()
      const renewed = await this.#post(owner, `/leases/${owner.lease}/keepalive`, undefined)
      if (renewed) owner.untilMs = sentMs + TTL_MS
    }
  }

  /** Returns undefined unless the request has succeeded. */
  async #post(
    { untilMs }: Owner,
    path: string,
    json: unknown,
  ): Promise<{ readonly answer: unknown } | undefined> {
    const outcome = await anyOf(this.#loaded).write(path, { method: 'POST', json })
    if (outcome.kind !== 'refused') return outcome.kind === 'done' ? outcome : undefined
    const { code } = outcome.problem
    const mayHaveEnded = ENDED.includes(code) && systemClock.monotonicMs() >= untilMs
    const hasWaited = path.includes('wait=') && NOT_GRANTED.includes(code)
    if (!hasWaited && !mayHaveEnded) this.#loaded.recorder.refusal(path, outcome)
    return undefined
  }
}
