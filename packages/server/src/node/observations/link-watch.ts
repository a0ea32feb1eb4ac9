/**
 * Opens new connections to the ports of the other nodes, and remembers how each attempt ended. The
 * connections of the replication and of etcd do not show that: a new firewall rule often leaves them
 * open, and the cluster then breaks at the next restart.
 *
 * @module
 */

import type { LinkState } from '@rollcall/protocol'
import { SharedRun, within, type Clock } from '@rollcall/runtime'
import type { PortState, PortTrial } from '@rollcall/runtime/try-port'
import { Durations } from './durations.ts'

/** `true` if the expected node or member has answered, or the reason why another answer came. */
export type Greeting = boolean | string

export interface LinkTarget {
  readonly node: string
  readonly port: 'http' | 'raft'
  /** `host:port` */
  readonly address: string
  /** Speaks the protocol of the port over a new connection. Never rejects. */
  readonly greet: (withinMs: number) => Promise<Greeting>
}

export interface LinkWatchOptions {
  readonly targets: () => readonly LinkTarget[]
  readonly tryPort: (address: string, trial: PortTrial) => Promise<PortState>
  readonly clock: Clock
}

type Attempt = Omit<LinkState, 'forMs'>

const LINK_WITHIN_MS = 2_000
/**
 * If a greeting has no answer after this time, a plain TCP connection tests the port. That is not
 * done every time, since it leaves a line in the log of the other side.
 */
const DOUBT_AFTER_MS = 500
export const HEALTHY_EVERY_MS = 15_000
/**
 * Results are reused for this long, so that many requests for a report cause no extra connections.
 */
const FRESH_FOR_MS = 1_000

export class LinkWatch {
  readonly #options: LinkWatchOptions
  readonly #durations: Durations
  readonly #rounds = new SharedRun(() => this.#round())
  #attempts = new Map<string, Attempt>()
  #triedAtMs = Number.NEGATIVE_INFINITY

  constructor(options: LinkWatchOptions) {
    this.#options = options
    this.#durations = new Durations(options.clock)
  }

  /** Returns the last attempt; undefined if the node has no such port, or none was made yet. */
  of(node: string, port: LinkTarget['port']): LinkState | undefined {
    const key = keyOf({ node, port })
    const attempt = this.#attempts.get(key)
    return attempt && { ...attempt, forMs: this.#durations.of(key) ?? 0 }
  }

  /** Tries all ports, unless that has just happened. */
  refresh(): Promise<void> {
    return this.#rounds.request()
  }

  /** Tries all ports if one has failed, or if the last attempt is old. */
  async refreshIfDue(): Promise<void> {
    const hasFailure = [...this.#attempts.values()].some(({ outcome }) => outcome !== 'reached')
    if (hasFailure || this.#ageMs >= HEALTHY_EVERY_MS) await this.refresh()
  }

  get #ageMs(): number {
    return this.#options.clock.monotonicMs() - this.#triedAtMs
  }

  async #round(): Promise<void> {
    if (this.#ageMs < FRESH_FOR_MS) return
    const attempts = await Promise.all(
      this.#options
        .targets()
        .map(async (target) => [keyOf(target), await this.#try(target)] as const),
    )
    this.#attempts = new Map(attempts)
    this.#durations.sample(
      attempts.map(([key, { outcome }]) => [key, String(outcome === 'reached')]),
    )
    this.#triedAtMs = this.#options.clock.monotonicMs()
  }

  async #try({ address, greet }: LinkTarget): Promise<Attempt> {
    const { tryPort, clock } = this.#options
    const greeting = greet(LINK_WITHIN_MS)
    const early = await within(greeting, { clock, ms: DOUBT_AFTER_MS })
    const isInDoubt = early === undefined || early === false
    const [answer, state] = await Promise.all([
      greeting,
      isInDoubt ? tryPort(address, { clock, withinMs: LINK_WITHIN_MS }) : ('open' as const),
    ])
    if (answer === true) return { address, outcome: 'reached' }
    if (answer !== false) return { address, outcome: 'rejected', reason: answer }
    return { address, outcome: state === 'open' ? 'no_answer' : state }
  }
}

function keyOf({ node, port }: Pick<LinkTarget, 'node' | 'port'>): string {
  return `${port} ${node}`
}
