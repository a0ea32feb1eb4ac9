/**
 * Follows many services with few connections.
 *
 * The services of an open watch cannot change, so services that are added later get a new
 * connection, and receive their lists immediately. When there are too many connections, one
 * connection for all of their services replaces them. A service switches to that connection when
 * its first snapshot arrives there, so that no change is lost.
 *
 * @module
 */

import { WATCH_SERVICES_MAX, type Instance } from '@rollcall/protocol'
import type { CommonClient } from '../common-client.ts'
import type { Filters } from '../http/paths.ts'
import { refusesService } from '../http/problems.ts'
import type { WatchEvent } from '../services/watch.ts'

/** If there are more connections than this, they are merged. */
const CONNECTIONS_MAX = 4

export type ServiceEvent = Exclude<WatchEvent, { kind: 'resync' }>

/** A subscriber to the events of one service. */
export interface Follower {
  readonly service: string
  /**
   * Returns the known instances. An incomplete list from a newly started node does not remove them.
   */
  readonly known: () => Iterable<Instance>
  readonly take: (event: ServiceEvent) => void
}

/** A follower, and the connection from which it takes its events. */
interface Followed extends Follower {
  readonly end: (error?: unknown) => void
  source?: Connection
}

interface Connection {
  readonly followed: readonly Followed[]
  readonly stop: AbortController
}

export interface SharedWatchesOptions {
  readonly client: Pick<CommonClient, 'watch'>
  readonly filters: Filters
}

/** The watches with the same filters. */
export class SharedWatches {
  readonly #options: SharedWatchesOptions
  readonly #connections = new Set<Connection>()
  /** New followers, whose watch is opened together in the next microtask. */
  #added: Followed[] = []
  /** The merged connection, which replaces others once it has the lists of all its services. */
  #joining: Connection | undefined
  #isClosed = false

  constructor(options: SharedWatchesOptions) {
    this.#options = options
  }

  /** Resolves when the watches are closed. Rejects with an error that a retry cannot fix. */
  follow(follower: Follower): Promise<void> {
    return new Promise((resolve, reject) => {
      const end = (error?: unknown) => {
        if (error === undefined) resolve()
        else reject(error)
      }
      this.#added.push({ ...follower, end })
      if (this.#added.length > 1) return
      queueMicrotask(() => {
        this.#openAdded()
      })
    })
  }

  close(): void {
    this.#isClosed = true
    for (const { stop } of this.#connections) stop.abort()
  }

  #openAdded(): void {
    const added = this.#added
    this.#added = []
    for (let at = 0; at < added.length; at += WATCH_SERVICES_MAX) {
      const connection = this.#open(added.slice(at, at + WATCH_SERVICES_MAX))
      for (const each of connection.followed) each.source = connection
    }
    this.#join()
  }

  /** If there are too many connections, opens one that replaces those with the fewest services. */
  #join(): void {
    if (this.#joining) return
    const bySize = [...this.#connections]
      .map((connection) => connection.followed.filter(({ source }) => source === connection))
      .sort((left, right) => left.length - right.length)
    const joined: Followed[] = []
    for (const [count, followed] of bySize.entries()) {
      if (joined.length + followed.length > WATCH_SERVICES_MAX) {
        if (count <= CONNECTIONS_MAX) return
        break
      }
      joined.push(...followed)
    }
    if (bySize.length > CONNECTIONS_MAX) this.#joining = this.#open(joined)
  }

  #open(followed: readonly Followed[]): Connection {
    const connection = { followed, stop: new AbortController() }
    this.#connections.add(connection)
    if (this.#isClosed) connection.stop.abort()
    void this.#run(connection)
    return connection
  }

  async #run(connection: Connection): Promise<void> {
    const { client, filters } = this.#options
    const { followed, stop } = connection
    const byName = new Map(followed.map((each) => [each.service, each]))
    let failure: unknown
    try {
      const known = followed.flatMap((each) => [...each.known()])
      const query = { ...filters, services: [...byName.keys()], known, signal: stop.signal }
      for await (const event of client.watch(query)) {
        const each = event.kind === 'resync' ? undefined : byName.get(event.data.service)
        if (event.kind !== 'resync' && each) this.#deliver(connection, each, event)
      }
    } catch (error) {
      failure = error
    }
    this.#connections.delete(connection)
    if (this.#joining === connection) this.#joining = undefined
    const own = followed.filter(({ source }) => source === connection)
    // A node rejects a whole watch if one service is denied. The other services must continue.
    const refused = followed.find(({ service }) => refusesService(failure, { service }))
    const others = refused ? own.filter((each) => each !== refused) : []
    for (const each of own) if (!others.includes(each)) each.end(failure)
    if (others.length === 0) return
    const next = this.#open(others)
    for (const each of others) each.source = next
  }

  #deliver(connection: Connection, followed: Followed, event: ServiceEvent): void {
    const { source } = followed
    if (source !== connection) {
      if (connection !== this.#joining || event.kind !== 'snapshot') return
      followed.source = connection
      if (source && !isUsed(source)) source.stop.abort()
      if (connection.followed.every((each) => each.source === connection)) {
        this.#joining = undefined
        this.#join()
      }
    }
    followed.take(event)
  }
}

function isUsed(connection: Connection): boolean {
  return connection.followed.some(({ source }) => source === connection)
}
