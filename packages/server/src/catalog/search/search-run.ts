import type { Resource, ResourceRow } from '../resources/resource-record.ts'
import { namesOf, stepsOf, searchedValueOf, type Condition } from './matcher.ts'
import type { HitCollector } from './page.ts'
import type { PlaceSet } from './place-set.ts'
import type { Scope } from './scope.ts'
import { STEPS_PER_CHANGE, type SearchIndex } from './search-index.ts'
import type { SearchWork } from './work.ts'

/** The relative costs of the ways to answer a search, measured with half a million resources. */
export interface SearchTuning {
  /** Up to this number of candidates, the search tests them all without comparing costs. */
  readonly few: number
  /** The cost of testing a row, in values. */
  readonly rowCost: number
  /** The cost of a row while reading all rows in order, relative to one found by its value. */
  readonly walkCost: number
  /** Rows or values that are read before a pause. */
  readonly batch: number
}

export const SEARCH_TUNING: SearchTuning = { few: 500, rowCost: 8, walkCost: 8, batch: 128 }

export interface SearchHit extends Resource {
  /** The properties that matched. */
  readonly matched: readonly string[]
}

export interface SearchPage {
  readonly hits: readonly SearchHit[]
  readonly next: string | undefined
  /** The number of values that were tested. */
  readonly scanned: number
}

export interface SearchRunOptions {
  readonly source: SearchIndex
  readonly scope: Scope
  /** The conditions, all of which must hold. */
  readonly conditions: readonly Condition[]
  /** The condition that uses the index. */
  readonly lead: Condition
  readonly page: HitCollector
  readonly work: SearchWork
  readonly tuning: SearchTuning
}

/**
 * One running search. It may pause, but its page is correct at the moment it is returned: rows that
 * change in the meantime are tested too, and deleted rows are removed.
 */
export class SearchRun {
  readonly options: SearchRunOptions
  /** Rows to test: those that changed during a pause, or that fulfil one of several conditions. */
  readonly #came: ResourceRow[] = []
  /** The properties that match in every hit, if each condition names one. */
  readonly #asked: readonly string[] | undefined
  readonly #patterns: readonly Condition[]
  readonly #plain: readonly Condition[]
  /**
   * The matching properties of each row on the page, used if `#asked` is undefined. Rows are
   * immutable, so an entry stays valid.
   */
  readonly #matched = new Map<ResourceRow, readonly string[]>()
  #scanned = 0

  constructor(options: SearchRunOptions) {
    const { conditions } = options
    this.options = options
    const isNamed = conditions.every(({ asked }) => asked !== undefined)
    this.#asked = isNamed ? [...new Set(conditions.flatMap(({ asked }) => asked ?? []))] : undefined
    this.#patterns = conditions.filter(({ matcher }) => matcher.mode === 'regex')
    this.#plain = conditions.filter(({ matcher }) => matcher.mode !== 'regex')
  }

  /** Finds rows with `look`, and returns the page. */
  async run(
    look: (run: SearchRun) => Promise<void>,
    present: (row: ResourceRow, matched: readonly string[]) => SearchHit,
  ): Promise<{ readonly page: Omit<SearchPage, 'next'>; readonly next: number | undefined }> {
    const { source, work } = this.options
    let stop = () => {}
    try {
      await this.#catchUp()
      stop = source.index.observe((row) => this.#came.push(row))
      await look(this)
      do {
        await this.#catchUp()
        await this.#judgeCame()
        await this.#collectMatched()
      } while (this.#came.length > 0 || source.behind > 0)
      const { rows, next } = this.options.page.close((place, row) => this.#isHit(place, row))
      const hits = rows.map((row) => present(row, this.#asked ?? this.#matched.get(row) ?? []))
      return { page: { hits, scanned: this.#scanned }, next }
    } finally {
      stop()
      work.end()
    }
  }

  /** Counts values that match without a test. */
  skim(values: number): void {
    this.#scanned += values
  }

  test(value: string, { matcher }: Condition = this.options.lead): boolean {
    this.#scanned += 1
    return matcher.test(value)
  }

  /** Tests all rows in order until the page is full. */
  async walk(): Promise<void> {
    const { page, scope, source, tuning, work } = this.options
    let { from } = page
    for (;;) {
      const { keys: places, values: rows } = source.index.order.take(from, tuning.batch)
      let at = 0
      for (const row of rows) {
        const place = places[at] as number
        if (!page.takes(place)) return
        at += 1
        if (!scope.has(row)) continue
        const matches = this.#matches(row)
        if (matches === true || (await matches)) page.add(place, row)
      }
      const last = places.at(-1)
      if (last === undefined || places.length < tuning.batch) return
      from = last + 1
      await work.step(tuning.batch)
    }
  }

  /**
   * Adds the rows at these places, in order, until the page is full. Returns how many were read.
   */
  async addAll(places: PlaceSet): Promise<number> {
    const { page, tuning, work } = this.options
    let { from } = page
    let count = 0
    for (;;) {
      const taken = places.take(from, tuning.batch)
      const looked = this.#addPlaces(taken)
      count += looked
      if (this.options.conditions.length > 1) await this.#judgeCame()
      const last = taken.at(-1)
      if (last === undefined || looked < taken.length || looked < tuning.batch) return count
      from = last + 1
      await work.step(tuning.batch)
    }
  }

  /** Tests single rows in any order. */
  async judge(rows: readonly ResourceRow[]): Promise<void> {
    const { page, scope, work } = this.options
    for (const row of rows) {
      const place = this.#placeNow(row)
      if (place !== undefined && page.takes(place) && scope.has(row)) {
        const matches = this.#matches(row)
        if (matches === true || (await matches)) page.add(place, row)
      }
      const wait = work.step()
      if (wait) await wait
    }
  }

  /** Adds the row at a place, if there is one. */
  add(place: number): void {
    const { conditions, page, scope, source } = this.options
    if (!page.takes(place)) return
    const row = source.index.order.rowAt(place)
    if (!row || !scope.has(row)) return
    if (conditions.length === 1) page.add(place, row)
    else this.#came.push(row)
  }

  #judgeCame(): Promise<void> {
    return this.judge(this.#came.splice(0))
  }

  /** Returns how many places the page accepts. They are sorted, so these are the first ones. */
  #addPlaces(places: readonly number[]): number {
    let count = 0
    for (const place of places) {
      if (!this.options.page.takes(place)) return count
      this.add(place)
      count += 1
    }
    return count
  }

  /**
   * Returns a row's current place. Returns undefined if the row is gone, since another row may now
   * have that place.
   */
  #placeNow(row: ResourceRow): number | undefined {
    const { order } = this.options.source.index
    const place = order.placeOf(row)
    return order.rowAt(place) === row ? place : undefined
  }

  /** Only patterns need to be asynchronous, since a test may take long. */
  #matches(row: ResourceRow): boolean | Promise<boolean> {
    for (const condition of this.#plain) if (!this.#fulfils(row, condition)) return false
    return this.#patterns.length === 0 || this.#matchesPatterns(row)
  }

  #fulfils(row: ResourceRow, condition: Condition): boolean {
    for (const name of namesOf(row, condition.asked)) {
      if (this.test(searchedValueOf(row, name), condition)) return true
    }
    return false
  }

  async #matchesPatterns(row: ResourceRow): Promise<boolean> {
    for (const condition of this.#patterns) {
      let isFound = false
      for (const name of namesOf(row, condition.asked)) {
        isFound = this.test(searchedValueOf(row, name), condition)
        await this.options.work.step(stepsOf(condition.matcher))
        if (isFound) break
      }
      if (!isFound) return false
    }
    return true
  }

  /** Applies pending changes to the index. */
  async #catchUp(): Promise<void> {
    const { source, work } = this.options
    while (source.takeOver()) {
      const wait = work.step(STEPS_PER_CHANGE)
      if (wait) await wait
    }
  }

  async #collectMatched(): Promise<void> {
    const { conditions, page, work } = this.options
    if (this.#asked) return
    for (const row of page.rows) {
      if (this.#matched.has(row)) continue
      const names = namesOf(row, undefined)
      let matched: readonly string[] = []
      for (const one of conditions) {
        const found =
          one.asked ?? names.filter((name) => this.test(searchedValueOf(row, name), one))
        matched = matched.length === 0 ? found : [...new Set([...matched, ...found])]
        if (one.matcher.mode === 'regex') await work.step(stepsOf(one.matcher) * names.length)
      }
      this.#matched.set(row, matched)
    }
  }

  #isHit(place: number, row: ResourceRow): boolean {
    const { source, scope } = this.options
    return source.index.order.rowAt(place) === row && scope.has(row)
  }
}
