/**
 * The Rollcall side of a Nacos mirror: one env, accessed with the Nacos protocol. Unlike Nacos,
 * Rollcall gives each copy its own id.
 *
 * @module
 */

import { isRateLimit, type Endpoint } from '../endpoint.ts'
import type { KeyRule } from '../metadata-keys.ts'
import { partsOf, readAdminList, type NacosHost } from './nacos-catalog.ts'
import { NacosCopies } from './nacos-copies.ts'
import type { NacosOptions } from './nacos-side.ts'
import { readNodes } from '../rollcall-nodes.ts'
import type { SideEntry, KnownCopy, SideReading, Side } from '../side.ts'

export interface FrontOptions extends Pick<
  NacosOptions,
  'endpoint' | 'namespace' | 'groups' | 'ttlMs'
> {
  /** The endpoint for the native API of the same nodes. */
  readonly native: Endpoint
}

export class NacosFrontSide implements Side {
  readonly keyRule: KeyRule = {}
  readonly #options: FrontOptions
  readonly #copies: NacosCopies
  #starts: string | undefined
  #epoch = 0

  constructor(options: FrontOptions) {
    this.#options = options
    this.#copies = new NacosCopies({ ...options, version: 'v3', sendsIds: true })
  }

  async read(): Promise<SideReading> {
    const { groups } = this.#options
    const isWanted = ({ service }: NacosHost) => groups?.includes(partsOf(service).group) ?? true
    const hosts = (await this.#readHosts()).filter(isWanted)
    return {
      entries: forNacos(hosts),
      writable: hosts.map((host) => ({ ...host, id: host.ownId })),
      ended: [],
      epoch: this.#epoch,
      hides: () => false,
    }
  }

  put(copy: SideEntry): Promise<void> {
    return this.#copies.put(copy)
  }

  renew(copy: SideEntry): Promise<boolean> {
    return this.#copies.renew(copy)
  }

  async remove(copy: SideEntry, { listed }: KnownCopy): Promise<boolean> {
    await this.#copies.remove(copy)
    return listed !== undefined
  }

  async #readHosts(): Promise<readonly NacosHost[]> {
    try {
      const { hosts } = await readAdminList(this.#options)
      const { starts } = await readNodes(this.#options.native)
      if (starts !== this.#starts) this.#epoch += 1
      this.#starts = starts
      return hosts
    } catch (error) {
      if (!isRateLimit(error)) this.#starts = undefined
      throw error
    }
  }
}

/**
 * Prepares instances for copying to Nacos. There, a heartbeat makes an instance healthy, so the
 * copy of an unhealthy instance is disabled. If several instances share an address, the last gets
 * the copy, so healthy instances are sorted last.
 */
function forNacos(hosts: readonly NacosHost[]): NacosHost[] {
  const sorted = hosts.toSorted((a, b) => (a.ownId < b.ownId ? -1 : 1))
  const others = sorted.filter(({ status }) => status !== 'healthy')
  return [
    ...others.map((host) => ({ ...host, status: 'disabled' })),
    ...sorted.filter(({ status }) => status === 'healthy'),
  ]
}
