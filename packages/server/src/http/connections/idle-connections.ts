/**
 * Finds the connections that a node can close without interrupting a request, in the order in which
 * it should close them.
 *
 * @module
 */

import { appendTo, type Clock } from '@rollcall/runtime'

/**
 * - `opening`: the client has not sent its first request yet.
 * - `idle`: no request is under way.
 * - `peer`: the connection of another node, which is never closed to make room.
 */
export type Use = 'opening' | 'idle' | 'busy' | 'peer'

export interface Candidate {
  readonly from: string
  readonly openedMs: number
  /** Returns undefined after the connection has closed. */
  useOf(): Use | undefined
}

/** A connection younger than this counts as new, since its first request may be on its way. */
const OPENING_MS = 1_000
/** This many new connections of each address count as busy, and are not closed. */
const OPENING_SPARED = 2
/** A scan visits all connections. The next scan waits this many times as long as the last one took. */
const REST_FACTOR = 20

export class IdleConnections<Connection extends Candidate> {
  readonly #all: () => Iterable<Connection>
  readonly #clock: Pick<Clock, 'monotonicMs'>
  /** The result of the last scan. The connection to close next comes last. */
  #found: Connection[] = []
  #restsUntilMs = 0

  /** `all` returns the open connections, the oldest first. */
  constructor(all: () => Iterable<Connection>, clock: Pick<Clock, 'monotonicMs'>) {
    this.#all = all
    this.#clock = clock
  }

  /** Returns the next connection to close, or undefined if all connections are working. */
  next(): Connection | undefined {
    if (this.#clock.monotonicMs() >= this.#restsUntilMs) this.#scan()
    for (let connection = this.#found.pop(); connection; connection = this.#found.pop()) {
      const use = connection.useOf()
      if (use === 'idle' || use === 'opening') return connection
    }
    return undefined
  }

  #scan(): void {
    const startedMs = this.#clock.monotonicMs()
    const idle = new Map<string, Connection[]>()
    const opening = new Map<string, Connection[]>()
    for (const connection of this.#all()) {
      const use = connection.useOf()
      if (use !== 'idle' && use !== 'opening') continue
      const isNew = use === 'opening' && startedMs - connection.openedMs < OPENING_MS
      appendTo(isNew ? opening : idle, connection.from, connection)
    }
    this.#found = [...inRounds(opening.values(), OPENING_SPARED), ...inRounds(idle.values(), 0)]
    const endedMs = this.#clock.monotonicMs()
    this.#restsUntilMs = endedMs + REST_FACTOR * (endedMs - startedMs)
  }
}

/**
 * Orders connections in rounds: the newest connection of each address, then the second newest, and
 * so on. The first `spared` rounds are omitted. So the result ends with the oldest connections of
 * the address that has the most.
 */
function inRounds<Connection>(byAddress: Iterable<Connection[]>, spared: number): Connection[] {
  const rounds: Connection[][] = []
  for (const connections of [...byAddress].toReversed()) {
    for (const [round, connection] of connections.toReversed().entries()) {
      rounds[round] ??= []
      rounds[round].push(connection)
    }
  }
  return rounds.slice(spared).flat()
}
