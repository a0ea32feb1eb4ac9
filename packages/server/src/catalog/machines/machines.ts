import { checkLimit, invalidArgument } from '@rollcall/protocol/errors'
import { Slices } from '@rollcall/runtime'
import type { WriteOptions } from '../idempotency/idempotency.ts'
import type { WriteOutcome } from '../catalog-core.ts'
import { FAMILY } from '../key-schema.ts'
import { RESOURCE_LIMITS } from '../limits.ts'
import { POOL_ID } from '../namespaces/namespace-record.ts'
import {
  alreadyExists,
  checkRevision,
  checkText,
  resourceNotFound,
  revisionConflict,
} from '../refusals.ts'
import type { Properties, Resource, ResourceRow } from '../resources/resource-record.ts'
import type { ResourceWritten, RowParts } from '../resources/row-writer.ts'
import { HOSTNAME, MACHINE } from '../resource-types/known-types.ts'
import { mergeProperties } from '../resources/resource-checks.ts'
import type { Patch } from '../resources/resource-writes.ts'
import type { RowWrite } from '../resources/row-attempt.ts'
import { drawUuid } from '../uuid.ts'
import { AgentAddresses, type AddressReport } from './agent-addresses.ts'
import { claimsOf, type HostClaimOptions } from './host-claims.ts'
import { MachineReads } from './machine-reads.ts'

const STEPS_PER_HOSTNAME = 16

interface SomeRows {
  /** Selects the row in this namespace. If undefined, selects the rows in all namespaces. */
  readonly ns?: string | undefined
  readonly ifRevision?: number | undefined
}

/** Machines by hostname. A machine has a row in each namespace that contains it. */
export class Machines extends MachineReads {
  readonly addresses: AgentAddresses
  readonly #parts: RowParts

  constructor(parts: RowParts) {
    super(parts.core, parts.reads)
    this.addresses = new AgentAddresses(parts)
    this.#parts = parts
  }

  /** Whether the rows of a machine may belong to different teams. */
  get hasTeams(): boolean {
    return this.#parts.core.options.hasPrincipals === true
  }

  /**
   * Adds a machine to every leaf whose `match` rule matches its hostname, or to the pool if none
   * does. A machine that is already in the tree is left unchanged. Returns the ids of its rows by
   * namespace path. `report` is the agent's report from which the `ip` was taken.
   */
  async register(
    hostname: string,
    properties: Properties,
    { idempotency, report }: WriteOptions & { readonly report?: AddressReport | undefined } = {},
  ): Promise<
    WriteOutcome & { readonly places: ReadonlyMap<string, string>; readonly created: boolean }
  > {
    const known = this.findExact(hostname)
    if (known.length > 0) {
      const { revision } = this.#parts.core.view
      return { places: placesOf(known), created: false, revision, isBehind: false }
    }
    const origin = report ? [this.addresses.recordOf(report)] : []
    // Answers are stored as JSON for repeated requests, and JSON has no maps.
    const { resources, ...written } = await this.#parts.idempotent.once(idempotency, (receipt) =>
      this.#place(hostname, properties, [...receipt, ...origin]),
    )
    return { ...written, places: placesOf(resources) }
  }

  /** Copies the machine of an agent from the pool into its `missedLeaves`. */
  async addToMissedLeaves(id: string): Promise<ResourceWritten> {
    return this.#write([this.nameOf(id)], {}, (draft) =>
      this.#asSeen(this.nameOf(id)).flatMap((row) =>
        this.missedLeaves(id).map((leaf) =>
          draft.add(leaf, {
            id: drawUuid(this.#parts.core.options.random),
            properties: row.properties,
          }),
        ),
      ),
    )
  }

  /** Returns the paths at which `register` would place each hostname if it were new. */
  async placements(hostnames: readonly string[]): Promise<readonly (readonly string[])[]> {
    const { core, reads } = this.#parts
    checkLimit('hostnames', RESOURCE_LIMITS.rows, hostnames.length)
    const slices = new Slices(core.options.clock)
    const paths: string[][] = []
    for (const hostname of hostnames) {
      checkText('primary key', hostname, RESOURCE_LIMITS.keyBytes)
      const leaves = core.placement.of(hostname, core.tables.namespaces)
      paths.push(leaves.map((leaf) => reads.path(leaf)).sort())
      // One hostname may be compared with thousands of rules.
      if (slices.isOver(STEPS_PER_HOSTNAME)) await slices.pause()
    }
    return paths
  }

  /**
   * Merges properties into every row of a hostname. Rejects with `resource_not_found`, and with
   * `revision_conflict` if a row is newer than `ifRevision`.
   */
  async merge(
    hostname: string,
    properties: Patch,
    options: WriteOptions & SomeRows = {},
  ): Promise<ResourceWritten> {
    const { [HOSTNAME]: named = hostname } = properties
    if (named !== hostname) {
      throw invalidArgument('Use a rename to change the hostname of a machine.', {
        field: HOSTNAME,
      })
    }
    return this.#write([hostname], options, (draft) => {
      const rows = this.#asSeen(hostname, options)
      return rows.map((row) => draft.change(row, mergeProperties(row.properties, properties)))
    })
  }

  /**
   * Renames a machine and merges properties into its rows. The new hostname may equal the old one.
   * If a serial number is given, only rows with that number or with no number change. Rejects with
   * `resource_not_found` (also if no row matches the serial number), `already_exists` or
   * `forbidden`.
   */
  async rename(
    hostname: string,
    to: {
      readonly hostname: string
      readonly properties?: Properties
      readonly sn?: string | undefined
      /**
       * Allows replacing a machine that already has the new hostname. That machine's rows get these
       * properties, except in namespaces that contain both machines, where its row is removed.
       */
      readonly takeOver?: Properties | undefined
    },
    options: WriteOptions & HostClaimOptions = {},
  ): Promise<ResourceWritten> {
    const { hostname: name, properties = {}, sn, takeOver } = to
    return this.#write([hostname, name], options, (draft) => {
      const claims = claimsOf(this.#parts.core, options)
      for (const one of [hostname, name]) claims?.checkReport(one)
      const rows = this.#asSeen(hostname).filter((row) => isOfSerial(row, sn))
      if (rows.length === 0) throw resourceNotFound({ type: MACHINE, id: hostname })
      // Renaming gives the rows' leaves the new hostname, so it needs the same check as a new row.
      if (name !== hostname && rows.some(({ nsId }) => nsId !== POOL_ID)) claims?.checkRow(name)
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
  async remove(hostname: string, options: WriteOptions & SomeRows = {}): Promise<ResourceWritten> {
    return this.#write([hostname], options, (draft) => {
      const rows = this.#asSeen(hostname, options)
      for (const row of rows) draft.remove(row)
      return rows
    })
  }

  async #place(hostname: string, properties: Properties, receipt: RowWrite['receipt']) {
    const { core, writer } = this.#parts
    let created = false
    const written = await writer.write({
      type: MACHINE,
      family: FAMILY.resource,
      objects: [hostname],
      receipt,
      decide: (draft) => {
        const rows = this.#rows(hostname)
        created = rows.length === 0
        if (!created) return rows
        const own = { ...properties, [HOSTNAME]: hostname }
        return core.placement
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
    const { idempotent, writer } = this.#parts
    const write = { type: MACHINE, family: FAMILY.resource, objects, decide }
    return idempotent.once(idempotency, (receipt) => writer.write({ ...write, receipt }))
  }

  #rows(hostname: string): readonly ResourceRow[] {
    return this.#parts.core.tables.hosts.rows(hostname)
  }

  /** Throws `resource_not_found`, and `revision_conflict` if a row is newer than `ifRevision`. */
  #asSeen(hostname: string, { ns, ifRevision }: SomeRows = {}): readonly ResourceRow[] {
    if (ifRevision !== undefined) checkRevision('ifRevision', ifRevision)
    const { reads } = this.#parts
    const rows = this.#rows(hostname).filter(
      ({ nsId }) => ns === undefined || reads.pathOf(nsId) === ns.normalize(),
    )
    if (rows.length === 0) throw resourceNotFound({ type: MACHINE, id: hostname })
    const actual = Math.max(...rows.map(({ revision }) => revision))
    if (ifRevision !== undefined && actual > ifRevision) {
      throw revisionConflict({ key: hostname, expected: ifRevision, actual })
    }
    return rows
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
