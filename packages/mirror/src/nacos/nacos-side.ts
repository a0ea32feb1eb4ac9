/**
 * The Nacos side of a mirror: one namespace. Nacos keeps one HTTP-registered instance for each
 * address of a service, and has no record of removed instances.
 *
 * @module
 */

import { isRateLimit } from '../endpoint.ts'
import type { KeyRule } from '../metadata-keys.ts'
import {
  readAnyList,
  readClientLists,
  type NacosEntries,
  type CatalogPlace,
} from './nacos-catalog.ts'
import { NacosCopies } from './nacos-copies.ts'
import type { NacosLogin } from './nacos-login.ts'
import { stringIn, type SideEntry, type KnownCopy, type SideReading, type Side } from '../side.ts'

/**
 * If at least this many addresses were listed and all of them disappear at once, the mirror assumes
 * that Nacos has restarted.
 */
const RESTART_MIN_ADDRESSES = 3

export interface NacosOptions extends CatalogPlace {
  readonly ttlMs: number
  /** The Nacos groups to mirror. Undefined means all. */
  readonly groups: readonly string[] | undefined
  readonly wants: (service: string) => boolean
  readonly login?: NacosLogin | undefined
}

export class NacosSide implements Side {
  readonly keyRule: KeyRule = {}
  readonly hasOnlyAddresses = true
  readonly #options: NacosOptions
  readonly #copies: NacosCopies
  /** The disabled copies, by their ids, if the lists omit them. */
  readonly #unlisted = new Map<string, SideEntry>()
  #last: NacosEntries | undefined
  #epoch = 0

  constructor(options: NacosOptions) {
    this.#options = options
    this.#copies = new NacosCopies({ ...options, sendsIds: false })
  }

  async read(): Promise<SideReading> {
    const catalog = await this.#readCatalog()
    if (!this.#last || mayHaveRestarted(this.#last, catalog)) this.#epoch += 1
    this.#last = catalog
    this.#copies.version = catalog.version
    const { hosts, unreadable = new Map<string, string>() } = catalog
    return {
      entries: hosts.map((one) => ({ ...one, place: `${one.place} ${clusterOf(one)}` })),
      writable: [...hosts, ...[...this.#unlisted.values()].filter((one) => !hosts.some(isAt(one)))],
      ended: [],
      epoch: this.#epoch,
      hides: (service) => unreadable.has(service),
      unreadable,
    }
  }

  async put(copy: SideEntry, { listed }: KnownCopy): Promise<void> {
    // Nacos 1 would keep the address in both clusters.
    if (listed && clusterOf(listed) !== clusterOf(copy)) await this.#copies.remove(listed)
    await this.#copies.put(copy)
    this.#unlisted.delete(copy.id)
    if (!this.#options.groups || copy.status !== 'disabled') return
    const id = `${stringIn(copy.fields['ip'])}:${stringIn(copy.fields['port'])}`
    this.#unlisted.set(copy.id, { ...copy, id, place: copy.service })
  }

  renew(copy: SideEntry): Promise<boolean> {
    return this.#copies.renew(copy)
  }

  async remove(copy: SideEntry, { listed }: KnownCopy): Promise<boolean> {
    await this.#copies.remove(copy)
    this.#unlisted.delete(copy.id)
    return listed !== undefined
  }

  async #readCatalog(): Promise<NacosEntries> {
    const options = this.#options
    const { endpoint, login, groups, wants } = options
    try {
      await login?.renew(endpoint)
      return await (groups
        ? readClientLists(options, { groups, wants })
        : readAnyList(options, this.#last))
    } catch (error) {
      if (isRateLimit(error)) throw error
      this.#last = undefined
      login?.distrust()
      throw error
    }
  }
}

/**
 * Whether Nacos may have lost its instances between two readings. A different server may have just
 * started, and a quick restart can go unnoticed between readings.
 */
function mayHaveRestarted(before: NacosEntries, now: NacosEntries): boolean {
  const addresses = new Set(before.hosts.map(({ id }) => id))
  const isLost =
    addresses.size >= RESTART_MIN_ADDRESSES && !now.hosts.some(({ id }) => addresses.has(id))
  return isLost || before.url !== now.url
}

function isAt({ service, id }: SideEntry): (other: SideEntry) => boolean {
  return (other) => other.id === id && other.service === service
}

function clusterOf({ fields }: SideEntry): string {
  return stringIn(fields['clusterName'])
}
