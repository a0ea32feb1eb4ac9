/**
 * The single servers of a Nacos cluster: which of them answer, and which copies each one lists. They
 * are read in the background, so that a server that hangs does not delay the rounds.
 *
 * @module
 */

import { isRegistryError, type RegistryError } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import { isRateLimit, type Endpoint } from '../endpoint.ts'
import type { MirrorLog } from '../mirror-log.ts'
import type { SideEntry } from '../side.ts'
import { ListComparison, type ServerList } from './list-comparison.ts'
import type { NacosEntries } from './nacos-catalog.ts'

/** A server that takes this long to fail would slow down every write. */
const HANGING_MIN_MS = 1_000

export interface ServersOptions {
  /** An endpoint for each server, by its URL. */
  readonly servers: ReadonlyMap<string, Endpoint>
  readonly read: (
    endpoint: Endpoint,
    known: NacosEntries['version'] | undefined,
  ) => Promise<NacosEntries>
  readonly isCopy: (host: SideEntry) => boolean
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly report: Pick<MirrorLog, 'once'>
}

interface Server {
  readonly url: string
  readonly endpoint: Endpoint
  state: 'answering' | 'failing' | 'hanging'
  list?: (ServerList & Pick<NacosEntries, 'version'>) | undefined
  reading?: Promise<void> | undefined
}

export class NacosServers {
  readonly #options: ServersOptions
  readonly #servers: readonly Server[]
  readonly #comparison = new ListComparison()
  /** An unexpected exception in the background, which the next round throws. */
  #crash: { readonly error: unknown } | undefined

  constructor(options: ServersOptions) {
    this.#options = options
    this.#servers = [...options.servers].map(([url, endpoint]) => ({
      url,
      endpoint,
      state: 'answering',
    }))
  }

  /**
   * Compares the reading of a round with the latest lists of the other servers, and starts to read
   * those again. Returns the description of a lasting difference, if there is one.
   */
  check(entries: NacosEntries): string | undefined {
    if (this.#crash) throw this.#crash.error
    const nowMs = this.#options.clock.monotonicMs()
    for (const server of this.#servers) {
      if (server.url === entries.url) this.#note(server, entries, nowMs)
      else void this.#refresh(server)
    }
    const lists = this.#servers.flatMap(({ list }) => list ?? [])
    return this.#comparison.compare(lists.length > 1 ? lists : [], nowMs)
  }

  /**
   * Writes to all servers, and returns the results of those that are up. Throws if none is up, or if
   * the write fails at a server that can be read: that server may own the address.
   */
  async writeToAll<T>(write: (endpoint: Endpoint) => Promise<T>): Promise<T[]> {
    const prompt = this.#servers.filter(({ state }) => state !== 'hanging')
    const results: T[] = []
    const failures: { readonly error: RegistryError; readonly isUp: boolean }[] = []
    const writeTo = async (server: Server): Promise<void> => {
      try {
        results.push(await write(server.endpoint))
      } catch (error) {
        if (!isRegistryError(error)) throw error
        const mayBeDown = error.code === 'unavailable' && server.state === 'answering'
        if (mayBeDown) await this.#refresh(server)
        failures.push({ error, isUp: server.state === 'answering' })
      }
    }
    await Promise.all((prompt.length > 0 ? prompt : this.#servers).map(writeTo))
    const failure = failures.find(({ isUp }) => isUp) ?? failures[0]
    if (failure && (failure.isUp || results.length === 0)) throw failure.error
    return results
  }

  #refresh(server: Server): Promise<void> {
    server.reading ??= this.#read(server).finally(() => {
      server.reading = undefined
    })
    return server.reading
  }

  async #read(server: Server): Promise<void> {
    const { read, clock, report } = this.#options
    const startMs = clock.monotonicMs()
    try {
      this.#note(server, await read(server.endpoint, server.list?.version), startMs)
    } catch (error) {
      server.list = undefined
      if (!isRegistryError(error)) {
        this.#crash = { error }
      } else if (!isRateLimit(error)) {
        if (server.state === 'answering') {
          report.once(`Cannot check that every Nacos server lists the copies. ${error.message}`)
        }
        server.state = clock.monotonicMs() - startMs >= HANGING_MIN_MS ? 'hanging' : 'failing'
      }
    }
  }

  #note(server: Server, { url, version, hosts, unreadable }: NacosEntries, atMs: number): void {
    const copies = hosts.filter(this.#options.isCopy)
    server.list = { url, version, atMs, copies, unreadable: new Set(unreadable?.keys()) }
    server.state = 'answering'
  }
}
