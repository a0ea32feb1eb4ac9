import { invalidArgument, limitExceeded } from '@rollcall/protocol/errors'
import type { WriteOptions, IdempotentWrites } from '../idempotency.ts'
import type { Written, CatalogCore } from '../catalog-core.ts'
import { Slices } from '../engine/slices.ts'
import { FAMILY, keyOfPrimary } from '../key-schema.ts'
import { RESOURCE_LIMITS } from '../limits.ts'
import type { NamespaceReads } from '../namespaces/namespace-reads.ts'
import {
  alreadyExists,
  checkRevision,
  checkText,
  resourceNotFound,
  revisionConflict,
} from '../refusals.ts'
import type { Properties } from '../resources/resource-record.ts'
import { presentRow, type Resource } from '../resources/present-row.ts'
import type { ResourceWritten, RowWriter } from '../resources/row-writer.ts'
import { AGENT_RULE, HOSTNAME, MACHINE } from '../resource-types/known-types.ts'
import { mergeProperties } from '../resources/resource-checks.ts'
import type { ResourceRow } from '../resources/resource-index.ts'
import type { Patch } from '../resources/resource-writes.ts'
import type { RowWrite } from '../resources/row-attempt.ts'
import { drawUuid } from '../uuid.ts'
import { Placement } from './placement.ts'

/** Of one machine, whose agent reads them in one answer. */
const AGENT_RULES_MAX = 256
const STEPS_PER_HOSTNAME = 16

type IfRevision = { readonly ifRevision?: number | undefined }

export interface MachinesOptions {
  readonly core: CatalogCore
  readonly idempotent: IdempotentWrites
  readonly reads: NamespaceReads
  readonly writer: RowWriter
}

/** Machines by hostname. A machine has a row in each namespace that contains it. */
export class Machines {
  readonly #options: MachinesOptions
  readonly #placement = new Placement()

  constructor(options: MachinesOptions) {
    this.#options = options
  }

  /**
   * Adds a machine to every leaf whose `match` finds its hostname, or else to the pool. A machine that
   * is in the tree stays as it is. Returns the ids of its rows by namespace path.
   */
  async register(
    hostname: string,
    properties: Properties,
    { idempotency }: WriteOptions = {},
  ): Promise<
    Written & { readonly places: ReadonlyMap<string, string>; readonly created: boolean }
  > {
    const known = this.find(hostname)
    if (known.length > 0) {
      const { revision } = this.#options.core.view
      return { places: placesOf(known), created: false, revision, isBehind: false }
    }
    // Answers are stored as JSON for repeated requests, and JSON has no maps.
    const { resources, ...written } = await this.#options.idempotent.once(idempotency, (marks) =>
      this.#place(hostname, properties, marks),
    )
    return { ...written, places: placesOf(resources) }
  }

  /** Returns the paths at which `register` would place each hostname if it were new. */
  async placements(hostnames: readonly string[]): Promise<readonly (readonly string[])[]> {
    const { core, reads } = this.#options
    const { rows } = RESOURCE_LIMITS
    if (hostnames.length > rows) throw limitExceeded('hostnames', rows, hostnames.length)
    const slices = new Slices(core.options.clock)
    const paths: string[][] = []
    for (const hostname of hostnames) {
      checkText('primary key', hostname, RESOURCE_LIMITS.keyBytes)
      const leaves = this.#placement.of(hostname, core.tables.namespaces)
      paths.push(leaves.map((leaf) => reads.path(leaf)).sort())
      // One hostname may be compared with thousands of rules.
      if (slices.isOver(STEPS_PER_HOSTNAME)) await slices.pause()
    }
    return paths
  }

  /** Returns every row of a hostname. */
  find(hostname: string): readonly Resource[] {
    return this.#rows(hostname).map((row) => this.#present(row))
  }

  /**
   * Returns the namespaces of a machine and the rules in them. For a new machine, these are the ones
   * in which `register` would place it. Throws `limit_exceeded`.
   */
  agentRules(hostname: string): {
    readonly namespaces: readonly string[]
    readonly rules: readonly Resource[]
  } {
    const { core, reads } = this.#options
    const { namespaces, resources } = core.tables
    const rows = this.#rows(hostname)
    const ids =
      rows.length > 0
        ? rows.map(({ nsId }) => nsId).sort()
        : this.#placement
            .of(hostname, namespaces)
            .map(({ id }) => id)
            .sort()
    const count = ids.reduce((sum, id) => sum + resources.countOf(AGENT_RULE, id), 0)
    if (count > AGENT_RULES_MAX) throw limitExceeded('rules of a machine', AGENT_RULES_MAX, count)
    return {
      namespaces: ids.map((id) => reads.pathOf(id)).sort(),
      rules: ids.flatMap((id) =>
        Array.from(resources.rows(AGENT_RULE, id), (row) => this.#present(row)),
      ),
    }
  }

  /**
   * Merges properties into every row of a hostname. Rejects with `resource_not_found`, and with
   * `revision_conflict` if a row is newer than `ifRevision`.
   */
  async merge(
    hostname: string,
    properties: Patch,
    options: WriteOptions & IfRevision = {},
  ): Promise<ResourceWritten> {
    const { [HOSTNAME]: named = hostname } = properties
    if (named !== hostname) {
      throw invalidArgument('Use a rename to change the hostname of a machine.', {
        field: HOSTNAME,
      })
    }
    return this.#write([hostname], options, (draft) => {
      const rows = this.#asSeen(hostname, options.ifRevision)
      return rows.map((row) => draft.change(row, mergeProperties(row.properties, properties)))
    })
  }

  /**
   * Changes the hostname, which may stay the same, and merges properties. With a serial number, changes
   * only rows with that number or without one. Rejects with `resource_not_found`, also if no row has
   * the number, or `already_exists`.
   */
  async rename(
    hostname: string,
    to: {
      readonly hostname: string
      readonly properties?: Properties
      readonly sn?: string | undefined
      /**
       * Replaces a machine that has the new hostname. Its rows get these properties, and are removed
       * where both machines have one.
       */
      readonly takeOver?: Properties | undefined
    },
    options: WriteOptions = {},
  ): Promise<ResourceWritten> {
    const { hostname: name, properties = {}, sn, takeOver } = to
    return this.#write([hostname, name], options, (draft) => {
      const rows = this.#asSeen(hostname).filter((row) => isOfSerial(row, sn))
      if (rows.length === 0) throw resourceNotFound({ type: MACHINE, id: hostname })
      const holders = name === hostname ? [] : this.#rows(name)
      if (holders.length > 0 && !takeOver) {
        const message = `The machine "${name}" already exists; rename or remove it first.`
        throw alreadyExists(message, { type: MACHINE, primaryKey: HOSTNAME, key: name })
      }
      for (const holder of holders) {
        if (rows.some(({ nsId }) => nsId === holder.nsId)) draft.remove(holder)
        else draft.change(holder, mergeProperties(holder.properties, takeOver ?? {}))
      }
      return rows.map((row) =>
        draft.change(row, mergeProperties(row.properties, { ...properties, [HOSTNAME]: name })),
      )
    })
  }

  /** Removes every row. Rejects as `merge` does. */
  async remove(
    hostname: string,
    options: WriteOptions & IfRevision = {},
  ): Promise<ResourceWritten> {
    return this.#write([hostname], options, (draft) => {
      const rows = this.#asSeen(hostname, options.ifRevision)
      for (const row of rows) draft.remove(row)
      return rows
    })
  }

  async #place(hostname: string, properties: Properties, marks: RowWrite['marks']) {
    const { core, writer } = this.#options
    let created = false
    const written = await writer.write({
      type: MACHINE,
      family: FAMILY.resource,
      objects: [hostname],
      marks,
      decide: (draft) => {
        const rows = this.#rows(hostname)
        created = rows.length === 0
        if (!created) return rows
        const own = { ...properties, [HOSTNAME]: hostname }
        return this.#placement
          .of(hostname, core.tables.namespaces)
          .map(({ id }) => draft.add(id, { id: drawUuid(core.options.random), properties: own }))
      },
    })
    return { ...written, created }
  }

  #write(
    objects: readonly string[],
    { idempotency }: WriteOptions,
    decide: RowWrite['decide'],
  ): Promise<ResourceWritten> {
    const { idempotent, writer } = this.#options
    const write = { type: MACHINE, family: FAMILY.resource, objects, decide }
    return idempotent.once(idempotency, (marks) => writer.write({ ...write, marks }))
  }

  #rows(hostname: string): readonly ResourceRow[] {
    return this.#options.core.tables.hosts.rows(keyOfPrimary(hostname))
  }

  /** Throws `resource_not_found`, and `revision_conflict` if a row is newer than `ifRevision`. */
  #asSeen(hostname: string, ifRevision?: number): readonly ResourceRow[] {
    if (ifRevision !== undefined) checkRevision('ifRevision', ifRevision)
    const rows = this.#rows(hostname)
    if (rows.length === 0) throw resourceNotFound({ type: MACHINE, id: hostname })
    const actual = Math.max(...rows.map(({ revision }) => revision))
    if (ifRevision !== undefined && actual > ifRevision) {
      throw revisionConflict({ key: hostname, expected: ifRevision, actual })
    }
    return rows
  }

  #present(row: ResourceRow): Resource {
    return presentRow(row, this.#options.reads.pathOf(row.nsId), row.revision)
  }
}

function placesOf(rows: readonly Resource[]): ReadonlyMap<string, string> {
  return new Map(rows.map(({ ns, id }) => [ns, id]))
}

/** A row without a serial number matches every number. */
function isOfSerial({ properties }: ResourceRow, sn: string | undefined): boolean {
  const { sn: own = '' } = properties
  return sn === undefined || own === '' || own === sn
}
