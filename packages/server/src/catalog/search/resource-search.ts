import { checkLimit, invalidArgument } from '@rollcall/protocol/errors'
import type { CatalogOptions } from '../catalog-core.ts'
import { SEARCH_LIMITS } from '../limits.ts'
import { namespaceNotFound, unavailable } from '../refusals.ts'
import {
  SEARCH_TUNING,
  SearchRun,
  type SearchTuning,
  type SearchHit,
  type SearchPage,
} from './search-run.ts'
import { Gate, Work, type AbortFlag, type SearchWork } from './work.ts'
import type { AmongPaths } from '../namespaces/namespace-reads.ts'
import type { ResourceRow } from '../resources/resource-record.ts'
import type { ViewTables } from '../view/tables.ts'
import { valueMatcher, type Condition, type SearchMode } from './matcher.ts'
import { HitCollector } from './page.ts'
import { Scope } from './scope.ts'
import { cheapestOf, lookUp } from './search-plan.ts'

export interface SearchCondition {
  /** A property, or `_id`. Undefined: any of them. */
  readonly key?: string | undefined
  readonly value: string
  readonly mode: SearchMode
}

export interface SearchQuery extends SearchCondition {
  /** The resource type to search. Undefined means every type. */
  readonly type?: string | undefined
  /** The namespace to search, with its subtree. */
  readonly ns: string
  /** More conditions. All must hold. */
  readonly and?: readonly SearchCondition[] | undefined
  readonly after?: string | undefined
  readonly limit: number
  readonly among?: AmongPaths | undefined
}

/** A place in base 36. */
const CURSOR = /^[0-9a-z]{1,11}$/

/** The parts of the plane that a search needs. */
export interface SearchedCore {
  readonly tables: Pick<ViewTables, 'namespaces' | 'resources' | 'search'>
  readonly options: Pick<CatalogOptions, 'clock'>
}

export interface ResourceSearchOptions {
  readonly tuning?: SearchTuning
  /** Replaces the queue of long searches in tests. */
  readonly workFor?: (ending: AbortFlag) => SearchWork
}

/** Finds resources by their properties. */
export class ResourceSearch {
  readonly #core: SearchedCore
  readonly #tuning: SearchTuning
  readonly #workFor: (ending: AbortFlag) => SearchWork
  readonly #never: AbortFlag = { aborted: false }

  constructor(core: SearchedCore, options: ResourceSearchOptions = {}) {
    const { clock } = core.options
    const gate = new Gate(clock)
    this.#core = core
    this.#tuning = options.tuning ?? SEARCH_TUNING
    this.#workFor = options.workFor ?? ((ending) => new Work({ clock, gate, ending }))
  }

  /**
   * Rejects with `namespace_not_found`, and with `invalid_argument` for an invalid pattern. Long
   * searches run one at a time and pause for other requests.
   */
  readonly search = async (
    query: SearchQuery,
    ending: AbortFlag = this.#never,
  ): Promise<SearchPage> => {
    checkQuery(query)
    if (ending.aborted) throw unavailable('The client disconnected before the search began.')
    const { namespaces, resources, search: source } = this.#core.tables
    if (source.behind > SEARCH_LIMITS.behind) {
      throw unavailable('Recent changes are still being indexed; try again in a moment.')
    }
    const { ns, type, and = [], after, limit, among } = query
    const node = namespaces.find(ns)
    if (!node) throw namespaceNotFound(ns)
    const conditions = [query, ...and].map(conditionOf)
    const run = new SearchRun({
      source,
      scope: new Scope({ namespaces, resources, node, type, among }),
      conditions,
      lead: cheapestOf(conditions, source.index, this.#tuning),
      page: new HitCollector(after === undefined ? -1 : parseCursor(after), limit),
      work: this.#workFor(ending),
      tuning: this.#tuning,
    })
    const present = (row: ResourceRow, matched: readonly string[]): SearchHit => {
      const { id, nsId, type, properties, revision } = row
      const holder = namespaces.get(nsId)
      const ns = holder ? namespaces.path(holder) : ''
      return { id, ns, type, properties, revision, matched }
    }
    const { page, next } = await run.run((one) => lookUp(one, limit), present)
    return { ...page, next: next?.toString(36) }
  }
}

function conditionOf({ key, value, mode }: SearchCondition): Condition {
  return { matcher: valueMatcher(mode, value), asked: key === undefined ? undefined : [key] }
}

function checkQuery(query: SearchQuery): void {
  const { limit, and = [] } = query
  const { hits, conditions, valueCharacters } = SEARCH_LIMITS
  if (!Number.isInteger(limit) || limit < 1 || limit > hits) {
    throw invalidArgument(`The limit of a search must be an integer from 1 to ${hits}.`, {
      field: 'limit',
    })
  }
  checkLimit('search conditions', conditions, and.length + 1)
  for (const { value } of [query, ...and]) {
    checkLimit('search value characters', valueCharacters, value.length)
  }
}

/** The cursor is the place of the last row on the previous page. */
function parseCursor(cursor: string): number {
  const place = CURSOR.test(cursor) ? Number.parseInt(cursor, 36) : Number.NaN
  if (Number.isSafeInteger(place)) return place
  const message = 'The cursor is not from a search; start without a cursor.'
  throw invalidArgument(message, { field: 'cursor' })
}
