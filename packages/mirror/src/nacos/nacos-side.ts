/**
 * The Nacos side of a mirror: one namespace. Nacos keeps one HTTP-registered instance for each
 * address of a service, and has no record of removed instances.
 *
 * @module
 */

import { isRateLimit, type Endpoint } from '../endpoint.ts'
import type { KeyRule } from '../metadata-keys.ts'
import { stringIn, type SideEntry, type KnownCopy, type SideReading, type Side } from '../side.ts'
import { ClusterWriter } from './cluster-writer.ts'
import { emptySelectionWarnings } from './empty-selection.ts'
import {
  readCatalog,
  type CatalogPlace,
  type CatalogSelection,
  type NacosEntries,
} from './nacos-catalog.ts'
import type { NacosLogin } from './nacos-login.ts'
import { NacosServers, type ServersOptions } from './nacos-servers.ts'

/**
 * If at least this many addresses were listed and all of them disappear at once, the mirror assumes
 * that Nacos has restarted.
 */
const RESTART_MIN_ADDRESSES = 3

export interface NacosOptions extends CatalogPlace, CatalogSelection, Omit<ServersOptions, 'read'> {
  readonly ttlMs: number
  readonly login?: NacosLogin | undefined
}

export class NacosSide implements Side {
  readonly keyRule: KeyRule = {}
  readonly hasOnlyAddresses = true
  readonly #options: NacosOptions
  readonly #servers: NacosServers
  readonly #copies: ClusterWriter
  /** The disabled copies, by their ids, if the lists omit them. */
  readonly #unlisted = new Map<string, SideEntry>()
  #last: NacosEntries | undefined
  #epoch = 0

  constructor(options: NacosOptions) {
    this.#options = options
    this.#servers = new NacosServers({
      ...options,
      read: (endpoint, known) => this.#readAt(endpoint, known),
    })
    this.#copies = new ClusterWriter(options, this.#servers)
  }

  async read(): Promise<SideReading> {
    const catalog = await this.#readCatalog()
    if (this.#epoch === 0) {
      const warnings = await emptySelectionWarnings(this.#options, catalog.hosts)
      for (const warning of warnings) this.#options.report.once(warning)
    }
    if (!this.#last || mayHaveRestarted(this.#last, catalog)) {
      this.#epoch += 1
      this.#copies.reset(catalog.version)
    }
    this.#last = catalog
    if (catalog.version === 'v3') this.#unlisted.clear()
    const { hosts, unreadable = new Map<string, string>() } = catalog
    return {
      entries: hosts.map((one) => ({ ...one, place: `${one.place} ${clusterOf(one)}` })),
      writable: [...hosts, ...[...this.#unlisted.values()].filter((one) => !hosts.some(isAt(one)))],
      ended: [],
      epoch: this.#epoch,
      hides: (service) => unreadable.has(service),
      unreadable,
      disagreement: this.#servers.check(catalog),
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
    const { endpoint, login } = this.#options
    try {
      return await this.#readAt(endpoint, this.#last?.version)
    } catch (error) {
      if (isRateLimit(error)) throw error
      this.#last = undefined
      login?.distrust()
      throw error
    }
  }

  async #readAt(
    endpoint: Endpoint,
    known: NacosEntries['version'] | undefined,
  ): Promise<NacosEntries> {
    const options = this.#options
    await options.login?.renew(options.endpoint)
    return readCatalog({ ...options, endpoint }, known)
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
  return isLost || before.url !== now.url || before.version !== now.version
}

function isAt({ service, id }: SideEntry): (other: SideEntry) => boolean {
  return (other) => other.id === id && other.service === service
}

function clusterOf({ fields }: SideEntry): string {
  return stringIn(fields['clusterName'])
}
