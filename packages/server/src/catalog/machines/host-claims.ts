/**
 * Prevents a caller from gaining control over someone else's machine. Whoever may write a leaf
 * controls its machines: their address, their status and their agents' rules.
 * `docs/adr/0040-who-has-a-machine.md` gives the reasons.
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
import { literalPrefixOf } from './literal-prefix.ts'

/** The rights of a caller that may write only a part of the tree. */
export interface HostRights {
  readonly mayWrite: AmongPaths
  /** Whether the caller may take from the pool every hostname that begins with `start`. */
  readonly ownsNames: (start: string) => boolean
}

export interface HostClaimOptions {
  /** The caller's rights. Undefined if the caller may claim any machine. */
  readonly hosts?: HostRights | undefined
}

/**
 * Checks whether a caller may claim hostnames. Each check throws `forbidden`, with a message that
 * does not reveal which leaf has the hostname.
 */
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

  /**
   * Whether the caller may add a row for this hostname. A caller that already has the machine may,
   * since another row gives it no new control.
   */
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
   * Checks a hostname whose rows an agent's report changes. The rows stay in their namespaces, so
   * write access to one of those namespaces is enough. The pool is open to all agents.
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
   * Checks a new `match` rule, using the literal prefix that all matching hostnames share. Returns
   * the compare that the rule's commit needs.
   */
  async checkMatch(match: string): Promise<Compare> {
    const { tables, view, options } = this.#core
    const { hosts, namespaces, resources } = tables
    const compare = areRulesAsSeen(view.revision)
    const { text } = literalPrefixOf(match)
    const start = hosts.fold(text)
    let isOwn = this.#mayTake(POOL_ID, text)
    for (const leaf of namespaces.matching()) {
      const other = literalPrefixOf(leaf.match ?? '')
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

  /**
   * Whether the machine is in a leaf that the caller may write. A row in the pool does not count,
   * since it may remain after the machine has been placed in a leaf.
   */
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

/** Returns the claim checks for a caller, or undefined if the caller may claim any machine. */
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
