import { isDeepStrictEqual } from 'node:util'
import { settingExceeded } from '@rollcall/protocol/errors'
import { allOf } from '@rollcall/runtime'
import type { CatalogCore } from '../catalog-core.ts'
import type { Compare, Operation } from '../engine.ts'
import { unchanged } from '../engine/commit-parts.ts'
import { putRecord } from '../json-record.ts'
import { definitionKey, editsKey, FAMILY, type DefinedPlace } from '../key-schema.ts'
import { Lost, untilWon } from '../concurrency/lost-races.ts'
import { editsAsStored, lastingEdits, type Definition, type Edits } from './definition-record.ts'
import type { DefinitionTable, StoredDefinition } from './definition-table.ts'
import { commitUnlessLocked } from './restore-lock.ts'

export interface DefinitionOutcome {
  readonly outcome: 'created' | 'changed' | 'same'
  readonly stored: StoredDefinition
}

export interface PutOptions {
  readonly countMax: number
  /** Writes a new revision even if the definition is unchanged. */
  readonly isForced: boolean
}

const NO_EDITS: Edits = Object.freeze({})

/** The definitions of persistent instances. Until the first view is built, reads return nothing. */
export class Definitions {
  readonly #core: CatalogCore
  /** The number of new definitions whose commits are in flight. */
  #creating = 0

  constructor(core: CatalogCore) {
    this.#core = core
  }

  get size(): number {
    return this.#table?.definitions.size ?? 0
  }

  all(): Iterable<StoredDefinition> {
    return this.#table?.definitions.values() ?? []
  }

  get(place: DefinedPlace): StoredDefinition | undefined {
    return this.#table?.definitions.get(definitionKey(place))
  }

  editsOf(place: DefinedPlace): Edits {
    const edits = this.#table?.edits
    return (edits?.size ? edits.get(definitionKey(place)) : undefined) ?? NO_EDITS
  }

  /**
   * Calls `listener` with the place of each changed definition, or without a place when any
   * definition may have changed. The listener runs while the view is being updated, so it must not
   * read the view.
   */
  follow(listener: (place?: DefinedPlace) => void): () => void {
    let followed: DefinitionTable | undefined
    let unfollow: (() => void) | undefined
    const look = (): void => {
      if (this.#table === followed) return
      followed = this.#table
      unfollow?.()
      unfollow = followed?.changes.add(listener)
      listener()
    }
    look()
    const unsubscribe = this.#core.view.keyFeed.subscribe(`${FAMILY.definition}/`, look)
    return allOf(unsubscribe, () => unfollow?.())
  }

  /** Rejects with `limit_exceeded` for a new definition beyond `countMax`. */
  put(
    place: DefinedPlace,
    definition: Definition,
    { countMax, isForced }: PutOptions,
  ): Promise<DefinitionOutcome> {
    return untilWon(this.#core, place.id, async (): Promise<DefinitionOutcome | Lost> => {
      const before = this.get(place)
      if (!before) return await this.#create(place, definition, countMax)
      if (isForced || !isDeepStrictEqual(before.definition, definition)) {
        return await this.#write(place, definition, before)
      }
      const { revision } = await this.#core.readable({ consistency: 'linearizable' })
      return this.get(place) === before ? { outcome: 'same', stored: before } : new Lost(revision)
    })
  }

  /** Replaces a definition, unless it has changed since it was read. */
  async replace({ place, revision }: StoredDefinition, definition: Definition): Promise<void> {
    await this.#whileAt(place, revision, () => this.#puts(place, definition, this.get(place)))
  }

  /** Stores operators' edits, unless the definition has changed since it was read. */
  async edit({ place, revision }: StoredDefinition, edits: Edits): Promise<void> {
    await this.#whileAt(place, revision, () => [editsWrite(place, edits)])
  }

  /**
   * Deletes a definition and its edits. If `ifRevision` is given, does nothing if the definition
   * has changed since that revision.
   */
  async remove(place: DefinedPlace, ifRevision?: number): Promise<void> {
    const removal: Operation = { kind: 'delete', key: definitionKey(place) }
    const then = [removal, editsWrite(place, NO_EDITS)]
    if (ifRevision !== undefined) await this.#whileAt(place, ifRevision, () => then)
    else await untilWon(this.#core, place.id, () => this.#commit([], then))
  }

  get #table(): DefinitionTable | undefined {
    return this.#core.loadedTables?.definitions
  }

  async #create(
    place: DefinedPlace,
    definition: Definition,
    max: number,
  ): Promise<DefinitionOutcome | Lost> {
    const count = this.size + this.#creating + 1
    if (count > max)
      throw settingExceeded('limits.persistentMax', {
        what: 'persistent instances',
        limit: max,
        actual: count,
      })
    this.#creating += 1
    try {
      return await this.#write(place, definition, undefined)
    } finally {
      this.#creating -= 1
    }
  }

  async #write(
    place: DefinedPlace,
    definition: Definition,
    before: StoredDefinition | undefined,
  ): Promise<DefinitionOutcome | Lost> {
    const compares = [unchanged(definitionKey(place), before?.revision ?? 0)]
    const revision = await this.#commit(compares, this.#puts(place, definition, before))
    if (revision instanceof Lost) return revision
    const createRevision = before?.createRevision ?? revision
    // Prefer the view's object, so that the instance record shares its strings and arrays with the
    // view.
    const seen = this.get(place)
    const stored =
      seen?.revision === revision ? seen : { place, definition, createRevision, revision }
    return { outcome: before ? 'changed' : 'created', stored }
  }

  #puts(
    place: DefinedPlace,
    definition: Definition,
    before: StoredDefinition | undefined,
  ): Operation[] {
    const edits = this.editsOf(place)
    const isEdited = before && edits !== NO_EDITS
    const lasting = isEdited ? lastingEdits(edits, before.definition, definition) : NO_EDITS
    return [
      putRecord(definitionKey(place), definition),
      ...(isDeepStrictEqual(edits, lasting) ? [] : [editsWrite(place, lasting)]),
    ]
  }

  /**
   * Commits unless the definition has changed after revision `since`. If a restore finishes before
   * the commit and keeps the definition, the definition gets a new revision, but that does not
   * count as a change.
   */
  async #whileAt(place: DefinedPlace, since: number, then: () => Operation[]): Promise<void> {
    const table = this.#table
    const before = this.get(place)
    let revision = since
    await untilWon(this.#core, place.id, async (): Promise<number | Lost | undefined> => {
      const result = await this.#commit([unchanged(definitionKey(place), revision)], then())
      if (!(result instanceof Lost)) return result
      const now = this.get(place)
      const isKept =
        this.#table !== table &&
        before?.revision === revision &&
        isDeepStrictEqual(now?.definition, before.definition)
      if (now && isKept) revision = now.revision
      return now?.revision === revision ? result : undefined
    })
  }

  async #commit(compares: readonly Compare[], then: readonly Operation[]): Promise<number | Lost> {
    const revision = await commitUnlessLocked(this.#core, { compares, then })
    if (!(revision instanceof Lost)) await this.#core.waitForView(revision)
    return revision
  }
}

function editsWrite(place: DefinedPlace, edits: Edits): Operation {
  const key = editsKey(place)
  const isEmpty = Object.keys(edits).length === 0
  return isEmpty ? { kind: 'delete', key } : putRecord(key, editsAsStored(edits))
}
