import { inSlices, type Clock } from '@rollcall/runtime'
import { DefinitionTable } from '../definitions/definition-table.ts'
import { MachineDrainTable } from '../machines/drain-table.ts'
import { ElectionTable } from '../elections/election-table.ts'
import type { Change, KeyValue } from '../engine.ts'
import { DrainTable } from '../groups/drains.ts'
import { GroupTable } from '../groups/group-table.ts'
import { HistoryTable, type RetentionRule } from '../history/history-table.ts'
import { FAMILY, type ListFamily } from '../key-schema.ts'
import { SyntaxTable } from '../kv/syntax-table.ts'
import { OwnerTable } from '../leases/lease-owners.ts'
import { LeaseTable } from '../leases/lease-table.ts'
import { HostIndex, type FoldName } from '../machines/host-index.ts'
import { IpIndex } from '../machines/ip-index.ts'
import { AgentTable } from '../machines/ip-origin.ts'
import { NamespaceTable } from '../namespaces/namespace-table.ts'
import { RecordTable } from '../resource-history/record-table.ts'
import { TypeTable } from '../resource-types/type-table.ts'
import { ChangedRows, type ChangedList } from '../resources/changed-rows.ts'
import type { ResourceIndex } from '../resources/resource-record.ts'
import { ResourceTable } from '../resources/resource-table.ts'
import { SearchIndex } from '../search/search-index.ts'
import { RuleTable } from '../sentinel/rule-table.ts'
import { SentinelTable } from '../sentinel/sentinel-table.ts'
import { MarkTable } from '../sessions/mark-table.ts'
import { SessionTable } from '../sessions/session-table.ts'
import { UsageTable } from '../usage/usage-table.ts'
import { KvTable } from './kv-table.ts'
import type { Reducer } from './reducer.ts'

/** The content of a view: a table for each family. */
export class ViewTables {
  readonly #byFamily = new Map<string, Reducer>()
  readonly kv = this.#add(FAMILY.kv, new KvTable())
  readonly leases = this.#add(FAMILY.lease, new LeaseTable())
  readonly owners = this.#add(FAMILY.owner, new OwnerTable())
  readonly bearers = this.#add(FAMILY.bearer, new OwnerTable())
  readonly elections = this.#add(FAMILY.election, new ElectionTable())
  readonly groups = this.#add(FAMILY.group, new GroupTable())
  readonly drains = this.#add(FAMILY.drain, new DrainTable())
  readonly machineDrains = this.#add(FAMILY.machineDrain, new MachineDrainTable())
  readonly namespaces = this.#add(
    FAMILY.namespace,
    new NamespaceTable((id) => this.usage.noteMove(id)),
  )
  readonly hosts: HostIndex
  readonly ips = new IpIndex()
  readonly agents = this.#add(FAMILY.agent, new AgentTable())
  /** The index for searches. */
  readonly search: SearchIndex
  readonly resources: ResourceTable
  readonly templates: ResourceTable
  readonly types = this.#add(FAMILY.type, new TypeTable())
  readonly sentinel = this.#add(FAMILY.sentinel, new SentinelTable())
  readonly sentinelRules = this.#add(FAMILY.sentinelRules, new RuleTable())
  readonly definitions = this.#add(FAMILY.definition, new DefinitionTable())
  readonly history: HistoryTable
  readonly resourceHistory = this.#add(FAMILY.resourceHistory, new RecordTable())
  readonly syntax = this.#add(FAMILY.syntax, new SyntaxTable())
  readonly sessions = this.#add(FAMILY.session, new SessionTable())
  readonly marks: MarkTable
  readonly usage: UsageTable = new UsageTable(this)
  readonly #changed = new ChangedRows()

  /**
   * With a clock, the search index updates itself in the background after `openSearch`. Without a
   * clock, only searches update it. Without `foldName`, hostnames are not normalised.
   */
  constructor(
    clock?: Clock,
    foldName: FoldName = (name) => name,
    defaultHistory: readonly RetentionRule[] = [],
  ) {
    this.history = this.#add(FAMILY.history, new HistoryTable(defaultHistory))
    this.hosts = new HostIndex(foldName)
    this.search = new SearchIndex(clock)
    this.marks = this.#add(FAMILY.mark, new MarkTable(this.kv, this.sessions, clock))
    const rows = (family: ListFamily, ...indexes: ResourceIndex[]): ResourceTable => {
      const all = [...indexes, this.usage, this.#changed.listener(family)]
      return this.#add(family, new ResourceTable(family, all))
    }
    this.resources = rows(FAMILY.resource, this.hosts, this.ips)
    this.templates = rows(FAMILY.template)
    if (!clock) this.resources.addIndex(this.search)
  }

  /**
   * Adds all content to the search index, and later changes from then on. Indexing half a million
   * resources takes longer than reading them, and the node can already serve other reads. Call this
   * when the view is built, before it changes again.
   */
  async openSearch(clock: Clock): Promise<void> {
    await inSlices(clock, this.resources.all(), (row) => {
      this.search.put(row, undefined)
    })
    this.resources.addIndex(this.search)
  }

  /** Returns the resources or the templates. */
  rowsOf(family: ListFamily): ResourceTable {
    return family === FAMILY.resource ? this.resources : this.templates
  }

  put(entry: KeyValue): void {
    const table = this.#of(entry.key)
    if (!table) return
    this.usage.measure(entry.key, -1)
    table.put(entry)
    this.usage.measure(entry.key, 1)
  }

  /**
   * Decodes the rows of a batch step by step, so that `apply` is fast. Readers do not see them yet.
   */
  *readAhead(changes: readonly Change[]): Generator<void, void, undefined> {
    yield* this.resources.readAhead(changes)
    yield* this.templates.readAhead(changes)
  }

  /** Applies the changes of one revision. Returns the changed rows. */
  apply(changes: readonly Change[]): readonly ChangedList[] {
    return this.#changed.during(() => {
      for (const change of changes) {
        if (change.kind === 'put') this.put(change.entry)
        else this.#delete(change.key)
      }
      for (const table of this.#byFamily.values()) table.settle?.()
      this.usage.settle()
    })
  }

  #add<Table extends Reducer>(family: string, table: Table): Table {
    this.#byFamily.set(family, table)
    return table
  }

  #delete(key: string): void {
    const table = this.#of(key)
    if (table) {
      this.usage.measure(key, -1)
      table.delete(key)
      this.usage.measure(key, 1)
    }
    this.marks.noteDelete(key)
  }

  /**
   * Returns undefined for families that are never read from the view, such as records of requests.
   */
  #of(key: string): Reducer | undefined {
    return key[1] === '/' ? this.#byFamily.get(key.charAt(0)) : undefined
  }
}
