/**
 * Tracks how much the view's records use of the limits that all callers share. A record is measured
 * before and after each change, so the totals depend only on the content and are also correct after
 * a restart or a restore.
 *
 * @module
 */

import type { DefinitionTable } from '../definitions/definition-table.ts'
import type { ElectionTable } from '../elections/election-table.ts'
import type { GroupTable } from '../groups/group-table.ts'
import {
  FAMILY,
  GROUP_PART,
  parseCandidacyKey,
  parseGroupKey,
  parseNamespaceKey,
  parseOwnerKey,
  parseSentinelRulesKey,
  QUEUE_PREFIXES,
} from '../key-schema.ts'
import type { OwnerTable } from '../leases/lease-owners.ts'
import { RECORD_BYTES } from '../limits.ts'
import type { NamespaceTable } from '../namespaces/namespace-table.ts'
import type { ResourceIndex, ResourceRow } from '../resources/resource-record.ts'
import type { RuleTable } from '../sentinel/rule-table.ts'
import { parseSessionKey } from '../sessions/records.ts'
import type { SessionTable } from '../sessions/session-table.ts'
import { Ledger } from './ledger.ts'

export type LedgerName = keyof UsageTable['ledgers']

interface Tables {
  readonly sessions: SessionTable
  readonly owners: OwnerTable
  readonly bearers: OwnerTable
  readonly definitions: DefinitionTable
  readonly sentinelRules: RuleTable
  readonly namespaces: NamespaceTable
  readonly elections: ElectionTable
  readonly groups: GroupTable
}

type Amount = readonly [ledger: LedgerName, id: string, amount: number]
type Meter = (tables: Tables, key: string) => readonly Amount[]

const METERS: Readonly<Record<string, Meter | undefined>> = {
  [FAMILY.session]: ({ sessions }, key) => {
    const { id, isAlive } = parseSessionKey(key)
    const { owner, principals } = (isAlive ? undefined : sessions.recordOf(id)) ?? {}
    return oneEach('sessions', principals ?? (owner === undefined ? [] : [owner]))
  },
  [FAMILY.owner]: ({ owners }, key) => {
    const owner = owners.get(parseOwnerKey(key))
    return owner === undefined ? [] : [['leases', owner, 1]]
  },
  [FAMILY.bearer]: ({ bearers }, key) => oneEach('leases', bearers.listOf(parseOwnerKey(key))),
  [FAMILY.definition]: ({ definitions }, key) => {
    const place = definitions.definitions.get(key)?.place
    return place ? [['persistentInstances', JSON.stringify([place.service, place.env]), 1]] : []
  },
  [FAMILY.sentinelRules]: ({ sentinelRules }, key) => {
    const { app = '' } = parseSentinelRulesKey(key) ?? {}
    return [
      ['sentinelApps', app, Number(sentinelRules.apps.has(app))],
      ['sentinelBytes', app, sentinelRules.bytesOf(key)],
    ]
  },
  [FAMILY.namespace]: ({ namespaces }, key) => {
    const node = namespaces.get(parseNamespaceKey(key))
    // A built-in namespace is in the view without a record.
    if (!node?.revision) return []
    return [['resourceBytes', node.id, RECORD_BYTES + (node.comment?.length ?? 0)]]
  },
  [FAMILY.election]: ofCandidacy,
  [FAMILY.group]: ofGroupRecord,
}

export class UsageTable implements ResourceIndex {
  readonly ledgers = {
    /**
     * `sessions` and `leases` are by principal. The other ledgers are by the names that access
     * rules match.
     */
    sessions: new Ledger(),
    leases: new Ledger(),
    persistentInstances: new Ledger((id) => {
      const [name, env] = JSON.parse(id) as [string, string]
      return { name, env }
    }),
    groups: new Ledger(),
    shards: new Ledger(),
    sentinelApps: new Ledger(),
    sentinelBytes: new Ledger(),
    coordinationBytes: new Ledger(),
    resourceBytes: new Ledger((id) => {
      const { namespaces } = this.#tables
      const node = namespaces.get(id)
      return node && { name: namespaces.path(node) }
    }),
  }
  readonly #tables: Tables
  readonly #all = Object.values(this.ledgers)
  /** The namespaces that this revision has renamed or moved. */
  readonly #moved: string[] = []

  constructor(tables: Tables) {
    this.#tables = tables
  }

  /** Call it with -1 before a stored key changes, and with 1 afterwards. */
  measure(key: string, sign: 1 | -1): void {
    const meter = METERS[key.charAt(0)]
    if (!meter) return
    for (const [name, id, amount] of meter(this.#tables, key)) {
      this.ledgers[name].add(id, sign * amount)
    }
  }

  put(row: ResourceRow, before: ResourceRow | undefined): void {
    this.ledgers.resourceBytes.add(
      row.nsId,
      sizeOfResource(row) - (before ? sizeOfResource(before) : 0),
    )
  }

  delete(row: ResourceRow): void {
    this.ledgers.resourceBytes.add(row.nsId, -sizeOfResource(row))
  }

  noteMove(id: string): void {
    if (this.ledgers.resourceBytes.hasCensus) this.#moved.push(id)
  }

  /** Call it after the last change of a revision. */
  settle(): void {
    const { namespaces } = this.#tables
    for (const moved of this.#moved.splice(0)) {
      const node = namespaces.get(moved)
      for (const { id } of node ? namespaces.below(node) : []) this.ledgers.resourceBytes.add(id, 0)
    }
    for (const ledger of this.#all) ledger.settle()
  }
}

function oneEach(ledger: LedgerName, principals: readonly string[]): Amount[] {
  return principals.map((principal) => [ledger, principal, 1])
}

function ofCandidacy({ elections }: Tables, key: string): Amount[] {
  const { name = '', candidate = '' } = parseCandidacyKey(key) ?? {}
  const prefix = Object.values(QUEUE_PREFIXES).find((one) => name.startsWith(one))
  const found = elections.candidacy(name, candidate)
  if (!found || prefix === undefined) return []
  const bytes = RECORD_BYTES + key.length + found.value.length
  return [['coordinationBytes', name.slice(prefix.length), bytes]]
}

function ofGroupRecord({ groups }: Tables, key: string): Amount[] {
  const { group: name, part, id } = parseGroupKey(key)
  const group = groups.recordsOf(name)
  if (!group) return []
  const checkpoint = part === GROUP_PART.checkpoint ? group.checkpoints.get(id) : undefined
  const records = group.members.size + group.checkpoints.size
  return [
    ['groups', name, 1],
    ['shards', name, group.size],
    ['coordinationBytes', name, records * RECORD_BYTES + (checkpoint?.dataBase64.length ?? 0)],
  ]
}

function sizeOfResource({ properties }: ResourceRow): number {
  let bytes = RECORD_BYTES
  for (const name in properties) bytes += name.length + (properties[name]?.length ?? 0)
  return bytes
}
