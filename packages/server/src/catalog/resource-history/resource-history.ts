import { RegistryError } from '@rollcall/protocol/errors'
import { awaited, stepwise, type Steps } from '@rollcall/runtime'
import type { CatalogCore, WriteOutcome } from '../catalog-core.ts'
import { putRecord } from '../json-record.ts'
import type { AmongPaths } from '../namespaces/namespace-reads.ts'
import { MACHINE } from '../resource-types/known-types.ts'
import { ChangeReader, type EditFilter, type PlacedEdit } from './change-reader.ts'
import type { HistoryReach, ResourceChange, ResourceEdit } from './changes.ts'
import { NameFilter } from './name-filter.ts'
import { reachOf } from './reach.ts'
import { HEAD, recordKey, timeOf } from './record-format.ts'
import type { ConfirmedRecord, RecordPlace } from './record-table.ts'
import { deleteKeys, partKeysOf, type Retention } from './retention.ts'

export interface HistoryPageQuery {
  readonly limit: number
  /** The `next` of the previous page. */
  readonly after?: string | undefined
  readonly among?: AmongPaths | undefined
}

export interface HistoryQuery extends HistoryPageQuery, Pick<EditFilter, 'type' | 'ns'> {
  /** An id or a primary key, in any letter case. */
  readonly name?: string | undefined
}

export interface ChangePage {
  readonly changes: readonly ResourceChange[]
  readonly next: string | undefined
  readonly isRecording: boolean
  readonly reach: HistoryReach
}

export interface OutlineQuery {
  readonly sinceMs: number
  readonly untilMs: number
  /** Selects the edits of the machines with these hostnames, in any spelling. */
  readonly machines?: Iterable<string> | undefined
  readonly among?: AmongPaths | undefined
}

export interface OutlinedChange {
  readonly summary: Omit<ResourceChange, 'edits'>
  /** The namespaces of the edits that the query may select. */
  readonly paths: readonly string[]
}

export interface HistoryOutline extends Pick<ChangePage, 'isRecording' | 'reach'> {
  readonly changes: readonly OutlinedChange[]
  /** How long the history keeps a change. */
  readonly maxAgeMs: number
  /** Reads a change with its first selected edits from the engine, unless it has been deleted. */
  readonly read: (id: string) => Promise<ResourceChange | undefined>
}

export interface EditPage {
  readonly change: ResourceChange
  readonly next: string | undefined
}

/** The number of edits that a list shows of each change. */
const LISTED_EDITS = 10
/** Finding a record takes a binary search. */
const STEPS_PER_RECORD = 16
/** A page ends after the edit that reaches this size. */
const PAGE_CHARACTERS = 4 * 1_024 * 1_024

/**
 * Who has changed which resources, and their old and new values. The values are read from the
 * engine, so reads reject with `unavailable` without a majority.
 */
export class ResourceHistory {
  readonly #core: CatalogCore
  readonly #retention: Retention

  constructor(core: CatalogCore, retention: Retention) {
    this.#core = core
    this.#retention = retention
  }

  /** The memory of the summaries. */
  get heldBytes(): number {
    return this.#core.loadedTables?.resourceHistory.heldBytes ?? 0
  }

  /** Returns the changes with an edit that the query selects, newest first. */
  async list(query: HistoryQuery): Promise<ChangePage> {
    const { clock } = this.#core.options
    const page = await stepwise(clock, this.#list(query))
    // The reach is read last, so it covers the records that were deleted during the search.
    const scope = { ns: query.ns?.normalize(), among: query.among }
    const reach = await stepwise(clock, reachOf(this.#core.tables, scope))
    return { ...page, isRecording: !this.#retention.isOff, reach }
  }

  /** Returns all changes of a period, newest first. It reads only memory, so it needs no majority. */
  async outline(query: OutlineQuery): Promise<HistoryOutline> {
    return stepwise(this.#core.options.clock, this.#outline(query))
  }

  /** Returns a change with a page of its edits, oldest first. Rejects with `resource_not_found`. */
  async get(id: string, { limit, after, among }: HistoryPageQuery): Promise<EditPage> {
    const records = this.#recordsOf(id)
    const reader = new ChangeReader(this.#core, records, { among })
    await stepwise(this.#core.options.clock, reader.survey())
    if (among && !reader.mayHaveEdits && !reader.hasNamespaces) throw changeNotFound(id)
    const { edits, next } = await pageOf(reader.edits(after), limit)
    return { change: { ...reader.summary(), edits }, next }
  }

  /** Deletes the edits of a change, and leaves a gap. Rejects with `resource_not_found`. */
  async purge(id: string): Promise<WriteOutcome> {
    await this.#core.readable({ consistency: 'linearizable' })
    const records = this.#recordsOf(id)
    await deleteKeys(this.#core, records.flatMap(partKeysOf))
    for (const { id: record, head } of records) {
      if (!head.deleted?.settings) continue
      const { settings: _, ...deleted } = head.deleted
      await this.#core.write([putRecord(recordKey(record, HEAD), { ...head, deleted })])
    }
    return this.#core.written(this.#core.newestRevision)
  }

  *#list(query: HistoryQuery): Steps<Pick<ChangePage, 'changes' | 'next'>> {
    const { type, ns, name, among, limit } = query
    const names = name === undefined ? undefined : yield* this.#namesFor([name], among, 'rows')
    const filter = { type, ns: ns?.normalize(), names, among }
    const changes: ResourceChange[] = []
    let characters = 0
    let next: string | undefined
    for (const last of this.#newestFirst(query.after)) {
      const records = this.#recordsEndingWith(last, names)
      yield STEPS_PER_RECORD
      if (!records) continue
      if (changes.length === limit || characters > PAGE_CHARACTERS) return { changes, next }
      const reader = new ChangeReader(this.#core, records, filter)
      yield* reader.survey()
      if (!reader.mayHaveEdits && !reader.hasNamespaces && !showsGaps(filter)) continue
      const page = yield* awaited(pageOf(reader.edits(), LISTED_EDITS))
      const summary = reader.summary()
      const isGap = showsGaps(filter) && summary.hasGap
      if (page.edits.length === 0 && !reader.hasNamespaces && !isGap) continue
      changes.push({ ...summary, edits: page.edits })
      characters += page.characters
      next = `${last.head.after} ${last.id}`
    }
    return { changes, next: undefined }
  }

  *#outline({ sinceMs, untilMs, machines, among }: OutlineQuery): Steps<HistoryOutline> {
    const { tables, options } = this.#core
    const names = machines && (yield* this.#namesFor(machines, among, 'spelled'))
    const filter = { type: names && MACHINE, names, among }
    const changes: OutlinedChange[] = []
    for (const last of tables.resourceHistory.ordered.toReversed()) {
      const atMs = timeOf(last.id)
      const records = atMs >= sinceMs && atMs <= untilMs && this.#recordsEndingWith(last, names)
      yield 2
      if (!records) continue
      const reader = new ChangeReader(this.#core, records, filter)
      yield* reader.survey()
      const summary = reader.summary()
      if (reader.mayHaveEdits || reader.hasNamespaces || (showsGaps(filter) && summary.hasGap))
        changes.push({ summary, paths: reader.paths })
      yield STEPS_PER_RECORD
    }
    const read = async (id: string): Promise<ResourceChange | undefined> => {
      const records = [...this.#core.tables.resourceHistory.of(id)]
      if (records.length === 0) return undefined
      const reader = new ChangeReader(this.#core, records, filter)
      await stepwise(options.clock, reader.survey())
      const { edits } = await pageOf(reader.edits(), LISTED_EDITS)
      return { ...reader.summary(), edits }
    }
    const reach = yield* reachOf(tables, { among })
    const { maxAgeMs } = this.#retention.limits
    return { changes, read, maxAgeMs, isRecording: !this.#retention.isOff, reach }
  }

  /** Returns the records of a change, if `last` is the last one, and one of them may have a name. */
  #recordsEndingWith(
    last: ConfirmedRecord,
    names: NameFilter | undefined,
  ): ConfirmedRecord[] | undefined {
    const records = this.#core.tables.resourceHistory.of(last.head.change)
    const mentions = ({ parts }: ConfirmedRecord): boolean =>
      !names || parts.some((part) => part && names.mayBeIn(part.summary))
    return records.at(-1) === last && records.some(mentions) ? [...records] : undefined
  }

  /** Yields the records after a cursor. The history may change between two of them. */
  *#newestFirst(cursor: string | undefined): Generator<ConfirmedRecord, void, undefined> {
    const [after = Infinity, id = ''] = cursor?.split(' ') ?? []
    let end: RecordPlace = { id, head: { after: Number(after) } }
    for (;;) {
      const record = this.#core.tables.resourceHistory.before(end)
      if (!record) return
      yield record
      end = record
    }
  }

  /** The ids of a machine also find the edits from before it got this hostname. */
  *#namesFor(
    names: Iterable<string>,
    among: AmongPaths | undefined,
    lookUp: 'rows' | 'spelled',
  ): Steps<NameFilter> {
    const filter = new NameFilter()
    for (const name of names) {
      const { hosts, namespaces } = this.#core.tables
      filter.add(name)
      for (const { id, nsId } of hosts[lookUp](name)) {
        const node = namespaces.get(nsId)
        if (node && among?.(namespaces.place(node).path) !== false) filter.add(id)
      }
      yield 8
    }
    return filter
  }

  #recordsOf(id: string): ConfirmedRecord[] {
    const records = this.#core.tables.resourceHistory.of(id)
    if (records.length === 0) throw changeNotFound(id)
    return [...records]
  }
}

/** Nothing says which resources a gap concerns, so only a list of all changes has it. */
function showsGaps({ type, ns, names, among }: EditFilter): boolean {
  return !type && !ns && !names && !among
}

interface Edits {
  readonly edits: ResourceEdit[]
  readonly characters: number
  readonly next: string | undefined
}

async function pageOf(found: AsyncIterable<PlacedEdit>, limit: number): Promise<Edits> {
  const edits: ResourceEdit[] = []
  let characters = 0
  let next: string | undefined
  for await (const { edit, place } of found) {
    if (edits.length === limit || characters > PAGE_CHARACTERS) return { edits, characters, next }
    edits.push(edit)
    characters += JSON.stringify(edit).length
    next = place
  }
  return { edits, characters, next: undefined }
}

function changeNotFound(change: string): RegistryError {
  const message = `The history has no change "${change}" that you may read; list the changes, since old ones are deleted.`
  return new RegistryError('resource_not_found', message, { details: { change } })
}
