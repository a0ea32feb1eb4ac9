import { RegistryError } from '@rollcall/protocol/errors'
import { awaited, stepwise, type Steps } from '@rollcall/runtime'
import type { CatalogCore, WriteOutcome } from '../catalog-core.ts'
import { putRecord } from '../json-record.ts'
import type { AmongPaths } from '../namespaces/namespace-reads.ts'
import { ChangeReader, type EditFilter, type PlacedEdit } from './change-reader.ts'
import type { HistoryReach, ResourceChange, ResourceEdit } from './changes.ts'
import { reachOf } from './reach.ts'
import { HEAD, nameToken, recordKey } from './record-format.ts'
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
    const names = name === undefined ? undefined : this.#namesFor(name, among)
    const tokens = names?.map(nameToken)
    // Nothing says which resources a gap concerns.
    const showsGaps = !type && !ns && !names && !among
    const changes: ResourceChange[] = []
    let characters = 0
    let next: string | undefined
    for (const last of this.#newestFirst(query.after)) {
      const stored = this.#core.tables.resourceHistory.of(last.head.change)
      const records = stored.at(-1) === last ? [...stored] : undefined
      yield STEPS_PER_RECORD
      if (!records || (tokens && !mentions(records, tokens))) continue
      if (changes.length === limit || characters > PAGE_CHARACTERS) return { changes, next }
      const reader = new ChangeReader(this.#core, records, {
        type,
        ns: ns?.normalize(),
        names,
        among,
      })
      yield* reader.survey()
      if (!reader.mayHaveEdits && !reader.hasNamespaces && !showsGaps) continue
      const page = yield* awaited(pageOf(reader.edits(), LISTED_EDITS))
      const summary = reader.summary()
      if (page.edits.length === 0 && !reader.hasNamespaces && !(showsGaps && summary.hasGap))
        continue
      changes.push({ ...summary, edits: page.edits })
      characters += page.characters
      next = `${last.head.after} ${last.id}`
    }
    return { changes, next: undefined }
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
  #namesFor(name: string, among: AmongPaths | undefined): string[] {
    const { hosts, namespaces } = this.#core.tables
    const ids = hosts.rows(name).flatMap(({ id, nsId }) => {
      const node = namespaces.get(nsId)
      return node && among?.(namespaces.place(node).path) !== false ? [id] : []
    })
    return [name, ...ids].map((one) => one.toLowerCase())
  }

  #recordsOf(id: string): ConfirmedRecord[] {
    const records = this.#core.tables.resourceHistory.of(id)
    if (records.length === 0) throw changeNotFound(id)
    return [...records]
  }
}

function mentions(records: readonly ConfirmedRecord[], tokens: readonly string[]): boolean {
  return records.some(({ parts }) =>
    parts.some((part) => tokens.some((token) => part?.summary.includes(token))),
  )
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
