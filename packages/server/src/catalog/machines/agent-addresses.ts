/**
 * Writes the addresses that agents report into the rows of their machines. `ip-origin.ts` explains
 * which rows follow an agent.
 *
 * @module
 */

import { chunksOf, inSlices } from '@rollcall/runtime'
import { COMMIT_LIMITS, type Operation } from '../engine.ts'
import { unchanged } from '../engine/commit-parts.ts'
import { putRecord } from '../json-record.ts'
import { FAMILY } from '../key-schema.ts'
import { POOL_ID } from '../namespaces/namespace-record.ts'
import { revisionConflict } from '../refusals.ts'
import { HOSTNAME, MACHINE } from '../resource-types/known-types.ts'
import type { Properties, ResourceRow } from '../resources/resource-record.ts'
import type { RowParts } from '../resources/row-writer.ts'
import { followedIp, type ReportedIp } from './followed-ip.ts'
import { agentKey, type AgentRecord } from './ip-origin.ts'

/** What the agent of a machine reports. */
export interface AddressReport extends ReportedIp, Pick<AgentRecord, 'id' | 'formerIp'> {
  /** The name of the machine in the inventory. */
  readonly hostname: string
  /** False while the machine's network is down. Such a report replaces no earlier report. */
  readonly isReachable: boolean
  /** Whether a stored `ip` lists the reported addresses, possibly in another form. */
  readonly isListedIn: (ip: string) => boolean
}

/** What a report changes. */
export interface AddressChange {
  readonly report: AddressReport
  /** The revision of the agent's record on which the change is based, or 0 if it has none. */
  readonly revision: number
  /** The properties for the rows that follow the agent. Undefined if only the record changes. */
  readonly patch: Properties | undefined
}

/**
 * For this time after a report, an older report is ignored. A node may still have the older one,
 * for example from its disk, until that instance expires.
 */
const OUTDATES_FOR_MS = 300_000

export class AgentAddresses {
  readonly #parts: RowParts

  constructor(parts: RowParts) {
    this.#parts = parts
  }

  /**
   * Returns what a report changes, or undefined if the catalog is current. `hasAgent` tells whether
   * an agent runs under exactly that hostname.
   */
  plan(given: AddressReport, hasAgent: (hostname: string) => boolean): AddressChange | undefined {
    const { tables, options } = this.#parts.core
    const { hostname, atMs, isReachable } = given
    const known = tables.agents.get(hostname)
    const rows = tables.hosts.rows(hostname)
    if (rows.length === 0) return undefined
    const isFollowed = known !== undefined && rows.some((row) => tables.agents.isSourceOf(row))
    const report = isFollowed ? { ...given, ...followedIp(known, given) } : given
    const { ip } = report
    if (known && known.ip !== ip) {
      const isRecent = Math.abs(options.clock.wallMs() - known.atMs) < OUTDATES_FOR_MS
      if (!isReachable || (isRecent && atMs < known.atMs)) return undefined
    }
    const change = { report, revision: known?.revision ?? 0, patch: undefined }
    if (this.#following(report).some(({ properties }) => properties['ip'] !== ip))
      return { ...change, patch: { ip } }
    if (known?.ip !== ip) return change
    const namesakes = tables.hosts.namesakes(hostname)
    if (known.hasNamesake === namesakes.length > 0) return undefined
    const [name] = namesakes
    const isJoined = name !== undefined && !hasAgent(name) && this.#mayJoin(hostname, name)
    return isJoined ? { ...change, patch: { [HOSTNAME]: name } } : change
  }

  /**
   * Writes a change that has a patch. Rejects with `revision_conflict` if another node has stored a
   * report meanwhile, and with `schema_violation`.
   */
  async write({ report, revision: expected, patch }: AddressChange): Promise<void> {
    const { core, writer } = this.#parts
    const { hostname } = report
    const name = patch?.[HOSTNAME]
    await writer.write({
      type: MACHINE,
      family: FAMILY.resource,
      objects: [hostname],
      receipt: [
        name === undefined ? this.recordOf(report) : put({ ...report, hostname: name }, false),
      ],
      decide: (draft) => {
        const actual = core.tables.agents.get(hostname)?.revision ?? 0
        const isDue = actual === expected && (name === undefined || this.#mayJoin(hostname, name))
        if (!isDue) throw revisionConflict({ key: hostname, expected, actual })
        return this.#following(report).map((row) =>
          draft.change(row, { ...row.properties, ...patch }),
        )
      },
    })
  }

  /**
   * Writes changes that have no patch, many in each commit. A commit has no effect if another node
   * has written one of its records meanwhile.
   */
  async note(changes: readonly AddressChange[]): Promise<void> {
    const writes = changes.map(({ report, revision }) => ({
      hostname: report.hostname,
      revision,
      operation: this.recordOf(report),
    }))
    await this.#commit(writes)
  }

  /** Deletes the records of machines that are no longer in the inventory. */
  async sweep(): Promise<void> {
    const { tables, options } = this.#parts.core
    const writes: RecordWrite[] = []
    await inSlices(options.clock, tables.agents.hostnames(), (hostname) => {
      if (tables.hosts.rows(hostname).length > 0) return
      const revision = tables.agents.get(hostname)?.revision ?? 0
      writes.push({ hostname, revision, operation: { kind: 'delete', key: agentKey(hostname) } })
    })
    await this.#commit(writes)
  }

  /** Returns the name of the agent whose report was last stored for a machine. */
  agentOf(hostname: string): string | undefined {
    return this.#parts.core.tables.agents.get(hostname)?.id
  }

  /** Returns the operation that stores a report. */
  recordOf(report: AddressReport): Operation {
    return put(report, this.#parts.core.tables.hosts.namesakes(report.hostname).length > 0)
  }

  async #commit(writes: readonly RecordWrite[]): Promise<void> {
    const { core } = this.#parts
    for (const some of chunksOf(writes, COMMIT_LIMITS.compares)) {
      const { revision } = await core.commit({
        compares: some.map((one) => unchanged(agentKey(one.hostname), one.revision)),
        then: some.map(({ operation }) => operation),
      })
      await core.waitForView(revision)
    }
  }

  /** Returns the rows whose `ip` is the agent's, or has no known origin and equals the report. */
  #following({ hostname, isListedIn }: AddressReport): ResourceRow[] {
    const { hosts, agents } = this.#parts.core.tables
    return hosts.rows(hostname).filter((row) => {
      const { ip } = row.properties
      if (ip === undefined || row.isIpFromUser === true) return false
      return agents.hasIpOf(row) || isListedIn(ip)
    })
  }

  /**
   * Whether a machine may take the spelling `name`, with which a user has added it to another leaf.
   * Only a row that the agent has put into the pool is renamed, since no user has chosen its name.
   */
  #mayJoin(hostname: string, name: string): boolean {
    const { hosts, agents } = this.#parts.core.tables
    return (
      hosts.namesakes(hostname).join() === name &&
      agents.get(name) === undefined &&
      hosts.rows(hostname).every((row) => row.nsId === POOL_ID && agents.isSourceOf(row)) &&
      hosts.rows(name).every(({ nsId }) => nsId !== POOL_ID)
    )
  }
}

interface RecordWrite {
  readonly hostname: string
  readonly revision: number
  readonly operation: Operation
}

function put(report: AddressReport, hasNamesake: boolean): Operation {
  const { hostname, id, ip, atMs, formerIp } = report
  const record = { id, ip, atMs, hasNamesake, ...(formerIp !== undefined && { formerIp }) }
  return putRecord(agentKey(hostname), record satisfies AgentRecord)
}
