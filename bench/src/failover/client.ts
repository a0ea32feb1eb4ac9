/**
 * A client that keeps an instance and a session alive, may hold a lock, and watches a service. It records
 * each loss that it sees.
 *
 * @module
 */

import { systemClock, systemRandom } from '@rollcall/runtime'
import type { Decode } from '../storm/application.ts'
import type { Dialect, Exchange } from './dialects.ts'
import type { MovingConnections } from './moving-connections.ts'

export interface Timing {
  readonly instanceTtlMs: number
  readonly sessionTtlMs: number
  readonly renewalsPerTtl: number
}

export interface Role {
  readonly dialect: Dialect
  /** As `filled` takes it. */
  readonly instance: number
  readonly hasLock: boolean
  readonly watched: number
  /** The number of instances of the watched service. */
  readonly expected: number
}

export interface Loss {
  readonly of: 'instance' | 'session' | 'lock' | 'watch'
  readonly reason: string
}

/** The repeated calls of one kind since `resetCounts`. */
export interface Renewals {
  count: number
  waitMaxMs: number
}

export class Client {
  readonly connections: MovingConnections
  readonly losses: Loss[] = []
  readonly heartbeats: Renewals = { count: 0, waitMaxMs: 0 }
  readonly renewals: Renewals = { count: 0, waitMaxMs: 0 }
  /** Whether the watch is open, and has had all instances. */
  isWatching = false
  readonly #role: Role
  #session = ''

  constructor(connections: MovingConnections, role: Role) {
    this.connections = connections
    this.#role = role
  }

  /** Resolves when it has its instance, session and lock, and goes on renewing. */
  async start({ instanceTtlMs, sessionTtlMs, renewalsPerTtl }: Timing): Promise<void> {
    const { dialect, hasLock } = this.#role
    await this.#exchange(dialect.register(instanceTtlMs))
    void this.#orLose('instance', () =>
      this.#repeat(dialect.heartbeat, this.heartbeats, { everyMs: instanceTtlMs / renewalsPerTtl }),
    )
    const opened = JSON.parse(await this.#exchange(dialect.openSession(sessionTtlMs))) as object
    this.#session = String(Object.values(opened)[0])
    void this.#orLose('session', () =>
      this.#repeat(dialect.renew(this.#session), this.renewals, {
        everyMs: sessionTtlMs / renewalsPerTtl,
        patienceMs: sessionTtlMs * dialect.patienceRatio,
      }),
    )
    if (hasLock) await this.#exchange(dialect.lock(this.#session))
  }

  /** Resolves with the first answer, and goes on watching. Once it has had all instances, none may be missing. */
  watch(): Promise<void> {
    const { dialect, watched, expected } = this.#role
    const up = new Set<string>()
    let wasWhole = false
    return new Promise((resolve) => {
      const take = (answer: Decode): void => {
        const before = up.size
        dialect.apply(up, answer())
        if (wasWhole && up.size < before) {
          const reason = `A watch of service ${watched} has ${up.size} of ${expected} instances.`
          this.losses.push({ of: 'instance', reason })
        }
        wasWhole ||= up.size === expected
        this.isWatching = wasWhole
        resolve()
      }
      const following = (): Promise<void> =>
        this.connections.follow((caller, onServed) =>
          dialect
            .watch(caller, watched, (answer) => {
              onServed()
              take(answer)
            })
            .finally(() => (this.isWatching = false)),
        )
      void this.#orLose('watch', following).then(resolve)
    })
  }

  resetCounts(): void {
    for (const kind of [this.heartbeats, this.renewals]) {
      Object.assign(kind, { count: 0, waitMaxMs: 0 })
    }
  }

  /** Checks that it still has everything. No client acquires a lock twice. */
  async check(): Promise<void> {
    const { dialect, hasLock } = this.#role
    await this.#orLose('instance', () => this.#exchange(dialect.heartbeat))
    await this.#orLose('session', () => this.#exchange(dialect.renew(this.#session)))
    if (hasLock) await this.#orLose('lock', () => this.#exchange(dialect.checkLock(this.#session)))
  }

  async #repeat(
    exchange: Exchange,
    renewals: Renewals,
    { everyMs, patienceMs = Infinity }: { readonly everyMs: number; readonly patienceMs?: number },
  ): Promise<void> {
    let confirmedSentAtMs = systemClock.monotonicMs()
    // The first pause spreads the clients over the period.
    for (let pauseMs = everyMs * systemRandom(); ;) {
      await this.connections.pause(pauseMs)
      const sentAtMs = systemClock.monotonicMs()
      await this.#exchange(exchange)
      const nowMs = systemClock.monotonicMs()
      renewals.count += 1
      renewals.waitMaxMs = Math.max(renewals.waitMaxMs, nowMs - sentAtMs)
      const gapMs = Math.round(nowMs - confirmedSentAtMs)
      if (gapMs > patienceMs) throw new Error(`No renewal was confirmed for ${gapMs} ms.`)
      confirmedSentAtMs = sentAtMs
      pauseMs = Math.max(0, sentAtMs + everyMs - nowMs)
    }
  }

  async #exchange([request, part]: Exchange): Promise<string> {
    const text = await this.connections.ask(request, this.#role.instance)
    if (text.includes(part)) return text
    throw new Error(`${request.path} was answered with ${text}`)
  }

  async #orLose(of: Loss['of'], act: () => Promise<unknown>): Promise<void> {
    await act().catch((error: unknown) => {
      if (!this.connections.isClosed) this.losses.push({ of, reason: (error as Error).message })
    })
  }
}
