/**
 * Keeps a caller from gaining a say over a machine of others. The writer of a leaf has a say over its
 * machines: their address, their status and the rules of their agents. `docs/adr/0040-who-has-a-machine.md`
 * has the reasons.
 *
 * @module
 */

import type { RegistryError } from '@rollcall/protocol/errors'
import { Slices } from '@rollcall/runtime'
import type { CatalogCore } from '../catalog-core.ts'
import type { Compare } from '../engine.ts'
import type { AmongPaths } from '../namespaces/namespace-reads.ts'
import { POOL_ID } from '../namespaces/namespace-record.ts'
import { forbidden } from '../refusals.ts'
import { MACHINE } from '../resource-types/known-types.ts'
import type { ResourceRow } from '../resources/resource-record.ts'
import { hostnameOf } from './host-index.ts'
import { areRulesAsSeen } from './host-guards.ts'
import { startOf } from './pattern-start.ts'

/** The rights of a caller that may write only a part of the tree. */
export interface HostRights {
  readonly mayWrite: AmongPaths
  /** Whether the caller may take all hostnames that start with a text from the pool. */
  readonly ownsNames: (start: string) => boolean
}

export interface HostClaimOptions {
  /** Undefined: the caller may have every machine. */
  readonly hosts?: HostRights | undefined
}

/** Each check throws `forbidden`, with a message that does not reveal which leaf has the name. */
export class HostClaims {
  readonly #core: CatalogCore
  readonly #rights: HostRights

  constructor(core: CatalogCore, rights: HostRights) {
    this.#core = core
    this.#rights = rights
  }

  checkRow(hostname: string): void {
    if (!this.mayAdd(hostname)) throw foreignHostname(hostname)
  }

  /** Judges a new row. A caller that has the machine already gains nothing by another row. */
  mayAdd(hostname: string): boolean {
    if (this.#has(hostname)) return true
    const { hosts, namespaces } = this.#core.tables
    const rows = hosts.spelled(hostname)
    const { placement } = this.#core
    const others = new Set([hostname.toLowerCase(), hosts.fold(hostname)])
    others.delete(hostname)
    const leaves = [
      ...(rows.length > 0
        ? placement.matching(hostname, namespaces)
        : placement.of(hostname, namespaces)),
      ...[...others].flatMap((spelling) => placement.matching(spelling, namespaces)),
    ]
    const ids = [...rows.map(({ nsId }) => nsId), ...leaves.map(({ id }) => id)]
    return ids.every((id) => this.#mayTake(id, hostname))
  }

  /**
   * Checks a hostname whose rows a report of an agent changes. They stay in their namespaces, so one of
   * these is enough, and the pool is open to all agents.
   */
  checkReport(hostname: string): void {
    const { hosts, namespaces } = this.#core.tables
    const isOpen = (id: string): boolean => id === POOL_ID || this.#mayWrite(id)
    const rows = hosts.spelled(hostname)
    const isOwn =
      rows.length > 0
        ? this.#has(hostname) || rows.every(({ nsId }) => isOpen(nsId))
        : this.#core.placement.of(hostname, namespaces).some(({ id }) => isOpen(id))
    if (!isOwn) throw foreignHostname(hostname)
  }

  /**
   * Checks a new `match` rule by the start of its hostnames. Returns the compare that its commit
   * needs.
   */
  async checkMatch(match: string): Promise<Compare> {
    const { tables, view, options } = this.#core
    const { hosts, namespaces, resources } = tables
    const compare = areRulesAsSeen(view.revision)
    const { text } = startOf(match)
    const start = hosts.fold(text)
    let isOwn = this.#mayTake(POOL_ID, text)
    for (const leaf of namespaces.matching()) {
      const other = startOf(leaf.match ?? '')
      const folded = hosts.fold(other.text)
      if (this.#mayTake(leaf.id, text)) isOwn ||= other.isWhole && text.startsWith(other.text)
      else if (start.startsWith(folded) || folded.startsWith(start)) throw foreignMatch(match)
    }
    if (text === '' || !isOwn) throw foreignMatch(match)
    const isForeign = (row: ResourceRow): boolean =>
      hosts.fold(hostnameOf(row)).startsWith(start) && !this.#has(hostnameOf(row))
    const slices = new Slices(options.clock)
    for (const id of Array.from(resources.namespacesOf(MACHINE))) {
      if (id === POOL_ID || this.#mayWrite(id)) continue
      for (const row of Array.from(resources.rows(MACHINE, id))) {
        if (isForeign(row)) throw foreignMatch(match)
        if (slices.isOver()) await slices.pause()
      }
    }
    return compare
  }

  /** A row in the pool does not count, since it may remain after the machine has got its leaf. */
  #has(hostname: string): boolean {
    const rows = this.#core.tables.hosts.rows(hostname)
    return rows.some(({ nsId }) => nsId !== POOL_ID && this.#mayWrite(nsId))
  }

  #mayTake(nsId: string, start: string): boolean {
    return this.#mayWrite(nsId) || (nsId === POOL_ID && this.#rights.ownsNames(start))
  }

  #mayWrite(nsId: string): boolean {
    const { namespaces } = this.#core.tables
    const node = namespaces.get(nsId)
    return node !== undefined && this.#rights.mayWrite(namespaces.path(node))
  }
}

/** Returns undefined for a caller that may have every machine. */
export function claimsOf(core: CatalogCore, { hosts }: HostClaimOptions): HostClaims | undefined {
  return hosts && new HostClaims(core, hosts)
}

function foreignHostname(hostname: string): RegistryError {
  const message = `The hostname "${hostname}" belongs to a namespace that you may not write: the machine is there, or would be placed there. Use a hostname that starts with the prefix of your services or that only your own "match" rules find, or ask an operator to add the machine.`
  return forbidden(message, { hostname })
}

function foreignMatch(match: string): RegistryError {
  const message = `The rule "${match}" could find machines of namespaces that you may not write. Start it with "^" and the prefix of your services, or ask an operator to set it.`
  return forbidden(message, { match })
}
