/**
 * Chooses how a search uses the index. Every strategy returns rows in the same order, so each page
 * continues the previous page. The cheapest strategy depends on how many rows match.
 *
 * In a small scope, the search tests each row. An exact value leads directly to its rows, which are
 * sorted. Values with a common prefix are adjacent in the index. For all other modes, the search
 * tests each distinct value once. If the matching values have very many rows, it reads all rows in
 * order instead, since the page will fill quickly. The thresholds are set where both strategies
 * cost the same.
 *
 * With several conditions, the cheapest condition uses the index, and its rows are tested against
 * the other conditions.
 *
 * @module
 */

import type { InvertedIndex } from './inverted-index.ts'
import { stepsOf, type Condition, type ValueMatcher } from './matcher.ts'
import type { PlaceSet } from './place-set.ts'
import type { SearchRun, SearchTuning } from './search-run.ts'
import type { ValueTable } from './value-table.ts'

/** The number of values with a prefix that are read to estimate how many rows each has. */
const SAMPLE = 64

/**
 * Returns the condition whose rows the index finds with the least work. `conditions` must not be
 * empty.
 */
export function cheapestOf(
  conditions: readonly Condition[],
  index: InvertedIndex,
  { rowCost }: SearchTuning,
): Condition {
  if (conditions.length === 1) return conditions[0] as Condition
  const costOfTable = (table: ValueTable, { mode, value }: ValueMatcher): number => {
    if (mode === 'exact') return table.countOf(value) * rowCost
    // Assumes that one value matches.
    if (mode !== 'prefix') return table.size + (index.order.size / table.size) * rowCost
    const values = table.countOfPrefix(value)
    if (values === 0) return 0
    const { slots } = table.take(value, Math.min(values, SAMPLE))
    const rows = slots.reduce((sum, slot) => sum + (table.sharedAt(slot)?.size ?? 1), 0)
    return (rows / slots.length) * values * rowCost
  }
  const costs = conditions.map((one) =>
    tablesOf(one, index).reduce((sum, table) => sum + costOfTable(table, one.matcher), 0),
  )
  return conditions[costs.indexOf(Math.min(...costs))] as Condition
}

function tablesOf({ asked }: Condition, index: InvertedIndex): readonly ValueTable[] {
  const keys = asked ?? [...index.keys()]
  return keys.map((name) => index.table(name)).filter((table) => table !== undefined)
}

/** Adds all candidates to the page. */
export async function lookUp(run: SearchRun, limit: number): Promise<void> {
  const { lead, scope, source, tuning } = run.options
  const { matcher } = lead
  const { index } = source
  const { few, rowCost, walkCost } = tuning
  const tables = tablesOf(lead, index)
  const many = Math.ceil(Math.sqrt(walkCost * limit * index.order.size)) + few
  const cost = costOf(tables, matcher)
  if (scope.isWithin(Math.min(many, Math.ceil(cost / rowCost)))) {
    await run.judge([...scope.rows()])
  } else if (matcher.mode === 'exact') {
    for (const table of tables) {
      const slot = table.slotOf(matcher.value)
      if (slot !== undefined) await lookAtSlot(run, table, slot)
    }
  } else if (!(await lookAtValues(run, tables, { cost, many }))) {
    if (scope.isWithin(many)) await run.judge([...scope.rows()])
    else await run.walk()
  }
}

/** The cost of using the index, in values. */
function costOf(tables: readonly ValueTable[], { mode, value }: ValueMatcher): number {
  const costOfTable = (table: ValueTable): number => {
    if (mode === 'exact') return table.countOf(value)
    return mode === 'prefix' ? table.countOfPrefix(value) : table.size
  }
  return tables.reduce((sum, table) => sum + costOfTable(table), 0)
}

/**
 * Adds the rows of all matching values. Returns false if there are so many rows that another
 * strategy is cheaper.
 */
async function lookAtValues(
  run: SearchRun,
  tables: readonly ValueTable[],
  { cost, many }: { readonly cost: number; readonly many: number },
): Promise<boolean> {
  const isPrefix = run.options.lead.matcher.mode === 'prefix'
  // Each of these values has at least one row.
  if (isPrefix && cost > many) return false
  let left = many
  for (const table of tables) {
    left = isPrefix ? await lookAtPrefix(run, table, left) : await lookAtAll(run, table, left)
    if (left <= 0) return false
  }
  return true
}

/** Adds the rows of the values with the prefix. Returns how many more rows may be read. */
async function lookAtPrefix(run: SearchRun, table: ValueTable, rowsLeft: number): Promise<number> {
  const { lead, tuning, work } = run.options
  let left = rowsLeft
  for (let from = lead.matcher.value; ;) {
    const { texts, slots } = table.take(from, tuning.batch)
    const last = texts.at(-1) ?? ''
    // The values are sorted: if the last one matches, all do.
    const isAll = run.test(last)
    const count = isAll ? texts.length : texts.findIndex((text) => !run.test(text))
    run.skim(isAll ? slots.length : 0)
    left -= await lookAtSlots(run, table, slots.slice(0, Math.max(0, count)))
    if (!isAll || texts.length < tuning.batch || left <= 0) return left
    // The next possible text.
    from = `${last}\0`
    await work.step(tuning.batch)
  }
}

async function lookAtAll(run: SearchRun, table: ValueTable, rowsLeft: number): Promise<number> {
  const { lead, work } = run.options
  const steps = stepsOf(lead.matcher)
  let left = rowsLeft
  for (let slot = 0; slot < table.slots && left > 0; slot += 1) {
    if (run.test(table.textAt(slot))) {
      const looked = lookAtSlot(run, table, slot)
      left -= typeof looked === 'number' ? looked : await looked
    }
    const wait = work.step(steps)
    if (wait) await wait
  }
  return left
}

/** Adds the rows of matching values, and returns how many were read. */
async function lookAtSlots(
  run: SearchRun,
  table: ValueTable,
  slots: readonly number[],
): Promise<number> {
  const shared: PlaceSet[] = []
  let count = 0
  for (const slot of slots) {
    const places = table.sharedAt(slot)
    if (places) shared.push(places)
    else count += lookAtPlace(run, table.placeAt(slot))
  }
  // These slots are never reused, so the search may pause.
  for (const places of shared) count += await run.addAll(places)
  return count
}

/** Adds the rows of a value if it matches, and returns how many were read. */
function lookAtSlot(run: SearchRun, table: ValueTable, slot: number): number | Promise<number> {
  const places = table.sharedAt(slot)
  return places ? run.addAll(places) : lookAtPlace(run, table.placeAt(slot))
}

function lookAtPlace(run: SearchRun, place: number): number {
  run.add(place)
  return 1
}
