/**
 * The data that DNS, Prometheus and agents get for a machine. With an access file, a machine's rows
 * may belong to several teams. Some of its leaves are then *primary* and determine that data, and
 * the other leaves are *guests*.
 *
 * @module
 */

import { checkLimit } from '@rollcall/protocol/errors'
import type { CatalogCore } from '../catalog-core.ts'
import type { AmongPaths, NamespaceReads } from '../namespaces/namespace-reads.ts'
import { POOL_ID } from '../namespaces/namespace-record.ts'
import { AGENT_RULE, MACHINE } from '../resource-types/known-types.ts'
import { presentRow, type Resource, type ResourceRow } from '../resources/resource-record.ts'
import { mergeProperties } from '../resources/resource-checks.ts'
import { hostnameOf } from './host-index.ts'

/** The maximum number of rules for one machine. Its agent reads all of them in one response. */
const AGENT_RULES_MAX = 256
/**
 * If more rows than this are below a name, the name exists for every caller, whatever its rights.
 * This limits the work for a query.
 */
const BELOW_MAX = 64
/**
 * An address that appears in more rows than this, such as that of a container bridge, identifies no
 * machine.
 */
const SHARING_MAX = 64
/** Removes the properties that say where a machine is, and whether it runs. */
const ONLY_AT_HOME = { ip: null, addresses: null, status: null, sleep: null, deadSince: null }

/** The namespaces of a caller with limited rights. */
export interface PathRights {
  readonly mayRead: AmongPaths
  readonly mayWrite: AmongPaths
}

export interface AgentRules {
  readonly namespaces: readonly string[]
  /**
   * The guest namespaces. Their rules apply only to listeners that no rule of a primary namespace
   * matches.
   */
  readonly guests: readonly string[]
  readonly rules: readonly Resource[]
}

export class MachineReads {
  readonly #core: CatalogCore
  readonly #reads: NamespaceReads

  constructor(core: CatalogCore, reads: NamespaceReads) {
    this.#core = core
    this.#reads = reads
  }

  /**
   * Returns the spelling of a hostname in the inventory: the hostname itself, unless the inventory
   * has it only in another letter case.
   */
  nameOf(hostname: string): string {
    const { hosts } = this.#core.tables
    return hosts.rows(hostname).length > 0 ? hostname : (hosts.namesakes(hostname)[0] ?? hostname)
  }

  /** Returns the other hostnames that differ from this one only in letter case, sorted. */
  namesakesOf(hostname: string): readonly string[] {
    return this.#core.tables.hosts.namesakes(hostname)
  }

  /**
   * Returns the ids of the leaves that a machine lacks only because of its spelling: it is only in
   * the pool, and their rules match the name that its agent reports, but not its stored hostname.
   */
  missedLeaves(id: string): readonly string[] {
    const { tables, placement } = this.#core
    const hostname = this.nameOf(id)
    if (hostname === id || tables.hosts.rows(hostname).some(({ nsId }) => nsId !== POOL_ID))
      return []
    const leaves = placement.matching(id, tables.namespaces)
    return leaves
      .filter((leaf) => leaf.id !== POOL_ID && !placement.finds(leaf.match, hostname))
      .map((leaf) => leaf.id)
  }

  /** Yields the rows of all machines. The caller may pause, and then misses concurrent changes. */
  *all(): Generator<Resource, void, undefined> {
    const { resources, namespaces } = this.#core.tables
    for (const nsId of Array.from(resources.namespacesOf(MACHINE))) {
      const node = namespaces.get(nsId)
      if (!node) continue
      const path = namespaces.path(node)
      for (const row of Array.from(resources.rows(MACHINE, nsId)))
        yield presentRow(row, path, row.revision)
    }
  }

  /** Returns every row of the machine that a hostname refers to; see `nameOf`. */
  find(hostname: string, viewer?: PathRights): readonly Resource[] {
    return this.findExact(this.nameOf(hostname), viewer)
  }

  /** Returns every row with exactly this hostname. */
  findExact(hostname: string, viewer?: PathRights): readonly Resource[] {
    const rows = this.#seen(this.#core.tables.hosts.rows(hostname), viewer)
    return rows.map((row) => this.#present(row))
  }

  /**
   * Returns the rows of a hostname, sorted by path. Guest rows come last, without their address and
   * status.
   */
  describe(hostname: string, viewer?: PathRights): readonly Resource[] {
    const rows = this.#seen(this.#core.tables.hosts.rows(hostname), viewer)
    const primary = this.#primaryRows(rows, viewer)
    const guests = rows
      .filter((row) => !primary.includes(row))
      .map((row) => ({ ...row, properties: mergeProperties(row.properties, ONLY_AT_HOME) }))
    // A slash sorts first, as in the list of a subtree.
    const orderOf = ({ ns }: Resource): string => ns.replaceAll('/', ' ')
    return [primary, guests].flatMap((part) =>
      part.map((row) => this.#present(row)).sort((a, b) => (orderOf(a) < orderOf(b) ? -1 : 1)),
    )
  }

  /**
   * Returns the primary rows of the machine that a lowercase name refers to. A hostname that
   * differs only in case is preferred to other spellings, and lowercase is preferred to uppercase.
   */
  lookUp(name: string, viewer?: PathRights): readonly Resource[] {
    const all = this.#seen(this.#core.tables.hosts.spelled(name), viewer)
    const same = all.filter((row) => hostnameOf(row).toLowerCase() === name)
    const primary = this.#primaryRows(same.length > 0 ? same : all, viewer)
    const hostname = primary.map(hostnameOf).sort().at(-1)
    return primary.filter((row) => hostnameOf(row) === hostname).map((row) => this.#present(row))
  }

  /** Returns the primary rows of a hostname in all its spellings. */
  spelled(name: string, viewer?: PathRights): readonly Resource[] {
    const rows = this.#seen(this.#core.tables.hosts.spelled(name), viewer)
    return this.#primaryRows(rows, viewer).map((row) => this.#present(row))
  }

  /** Whether so many rows have an address that `namesAt` returns none of them. */
  isWidelyShared(ip: string): boolean {
    return this.#core.tables.ips.rows(ip).size > SHARING_MAX
  }

  /** Returns the sorted hostnames of the rows that have an address in their `ip`. */
  namesAt(ip: string, viewer?: PathRights): readonly string[] {
    const rows = this.#core.tables.ips.rows(ip)
    if (rows.size > SHARING_MAX) return []
    return [...new Set(this.#seen([...rows], viewer).map(hostnameOf))].sort()
  }

  /** Like `namesAt`, but only for the rows whose `ip` did not come from the agent. */
  namesSetAt(ip: string): readonly string[] {
    const { ips, agents } = this.#core.tables
    const rows = ips.rows(ip)
    if (rows.size > SHARING_MAX) return []
    return [...new Set([...rows].filter((row) => !agents.isSourceOf(row)).map(hostnameOf))].sort()
  }

  /** Whether the `ip` of a row came from Rollcall's agent, and therefore follows that agent. */
  isFromAgent(row: Resource): boolean {
    const { hosts, agents } = this.#core.tables
    const stored = hosts
      .rows(hostnameOf(row))
      .find(({ nsId }) => this.#reads.pathOf(nsId) === row.ns)
    return stored !== undefined && agents.isSourceOf(stored)
  }

  /** Whether some hostname has this name as a suffix, after at least one more label. */
  hasBelow(name: string, viewer?: PathRights): boolean {
    const rows = this.#core.tables.hosts.below(name)
    return rows.size > BELOW_MAX || this.#seen([...rows], viewer).length > 0
  }

  /**
   * Returns a machine's namespaces and the agent rules in them. For a new machine, uses the
   * namespaces in which it would be placed. Throws `limit_exceeded`.
   */
  agentRules(id: string, viewer?: Pick<PathRights, 'mayWrite'>): AgentRules {
    const hostname = this.nameOf(id)
    const { tables, placement } = this.#core
    const { namespaces, resources, hosts } = tables
    const rows = hosts.rows(hostname)
    const places = (
      rows.length > 0
        ? [...rows.map(({ nsId }) => nsId), ...this.missedLeaves(id)]
        : placement.of(hostname, namespaces).map((leaf) => leaf.id)
    )
      .sort()
      .map((nsId) => ({ nsId, hostname }))
    const primary = this.#primary(places, viewer)
    const countOf = (some: readonly MachineInLeaf[]): number =>
      some.reduce((sum, { nsId }) => sum + resources.countOf(AGENT_RULE, nsId), 0)
    // Above the limit, omit the guests' rules. Otherwise a guest could stop the agent from getting
    // any rules.
    const sent = countOf(places) > AGENT_RULES_MAX ? primary : places
    const count = countOf(sent)
    checkLimit('rules of a machine', AGENT_RULES_MAX, count)
    const pathsOf = (some: readonly MachineInLeaf[]): string[] =>
      some.map(({ nsId }) => this.#reads.pathOf(nsId)).sort()
    return {
      namespaces: pathsOf(places),
      guests: pathsOf(places.filter((place) => !primary.includes(place))),
      rules: sent.flatMap(({ nsId }) =>
        Array.from(resources.rows(AGENT_RULE, nsId), (row) => this.#present(row)),
      ),
    }
  }

  #primaryRows(
    rows: readonly ResourceRow[],
    viewer: PathRights | undefined,
  ): readonly ResourceRow[] {
    const places = rows.map((row) => ({ row, nsId: row.nsId, hostname: hostnameOf(row) }))
    return this.#primary(places, viewer).map(({ row }) => row)
  }

  /**
   * Returns the primary leaves: those that the viewer may write; failing that, those whose `match`
   * rule matches the machine; failing that, all.
   */
  #primary<T extends MachineInLeaf>(
    places: readonly T[],
    viewer?: Pick<PathRights, 'mayWrite'>,
  ): readonly T[] {
    const { options, tables, placement } = this.#core
    if (places.length < 2 || options.hasPrincipals !== true) return places
    const own = places.filter(({ nsId }) => viewer?.mayWrite(this.#reads.pathOf(nsId)))
    if (own.length > 0) return own
    const placed = places.filter(({ nsId, hostname }) =>
      placement.finds(tables.namespaces.get(nsId)?.match, hostname),
    )
    return placed.length > 0 ? placed : places
  }

  #seen(rows: readonly ResourceRow[], viewer: PathRights | undefined): readonly ResourceRow[] {
    return viewer ? rows.filter(({ nsId }) => viewer.mayRead(this.#reads.pathOf(nsId))) : rows
  }

  #present(row: ResourceRow): Resource {
    return presentRow(row, this.#reads.pathOf(row.nsId), row.revision)
  }
}

interface MachineInLeaf {
  readonly nsId: string
  readonly hostname: string
}
