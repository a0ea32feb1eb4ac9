/**
 * Writes copies so that all servers of a Nacos cluster list them. One server owns each address, and
 * only that server replicates its instances. The others forward a v1 write to the owner, but up to
 * at least Nacos 3.2.1 they keep a v3 write to themselves. So the mirror uses v1 where it exists, and
 * otherwise sends each write to all servers.
 *
 * @module
 */

import { isRegistryError } from '@rollcall/protocol'
import { isAbsent, type Endpoint } from '../endpoint.ts'
import type { MirrorLog } from '../mirror-log.ts'
import type { SideEntry } from '../side.ts'
import type { CatalogPlace, NacosEntries } from './nacos-catalog.ts'
import { NacosCopies } from './nacos-copies.ts'
import type { NacosServers } from './nacos-servers.ts'

export interface WriterOptions extends CatalogPlace {
  readonly ttlMs: number
  readonly report: Pick<MirrorLog, 'once'>
}

export class ClusterWriter {
  readonly #options: WriterOptions
  readonly #servers: NacosServers
  #hasV1 = true
  #hasV3 = false

  constructor(options: WriterOptions, servers: NacosServers) {
    this.#options = options
    this.#servers = servers
  }

  /** Tries v1 again, since Nacos may have been replaced. `version` is the API of its list. */
  reset(version: NacosEntries['version']): void {
    this.#hasV1 = true
    this.#hasV3 = version === 'v3'
  }

  async put(copy: SideEntry): Promise<void> {
    await this.#write((copies) => copies.put(copy))
  }

  /** Returns false if no server knows the copy. If only some lack it, they get it again. */
  async renew(copy: SideEntry): Promise<boolean> {
    const results = await this.#write(async (copies) => ({
      copies,
      isKnown: await copies.renew(copy),
    }))
    const lacking = results.filter(({ isKnown }) => !isKnown)
    if (lacking.length === results.length) return false
    for (const { copies } of lacking) await copies.put(copy)
    return true
  }

  async remove(copy: SideEntry): Promise<void> {
    await this.#write((copies) => copies.remove(copy))
  }

  async #write<T>(write: (copies: NacosCopies) => Promise<T>): Promise<T[]> {
    const { endpoint, report } = this.#options
    if (this.#hasV1) {
      try {
        return [await write(this.#copiesAt(endpoint, 'v1'))]
      } catch (error) {
        if (!this.#hasV3 || !isClosedRoute(error)) throw error
      }
    }
    const results = await this.#servers.writeToAll((server) => write(this.#copiesAt(server, 'v3')))
    this.#hasV1 = false
    report.once(
      'Nacos has no v1 API, so the mirror writes to each of its servers. Make sure that the command names all of them, and no load balancer: other servers may lack copies.',
    )
    return results
  }

  #copiesAt(endpoint: Endpoint, version: NacosEntries['version']): NacosCopies {
    const { namespace, ttlMs } = this.#options
    return new NacosCopies({ endpoint, version, namespace, ttlMs, sendsIds: false })
  }
}

/** Whether Nacos lacks the route, or a proxy in front of it may forbid the route. */
function isClosedRoute(error: unknown): boolean {
  return isRegistryError(error) && (isAbsent(error.details) || error.details['status'] === 403)
}
