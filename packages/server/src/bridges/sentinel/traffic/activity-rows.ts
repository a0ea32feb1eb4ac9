/**
 * Gives the rows of a list or call tree keys under which they can be summed across machines, and
 * turns the sums into the sorted rows of an answer.
 *
 * In a list, the key is the resource. In a tree, it is the id of the parent followed by the
 * resource, and an id is the hash of a key. Whole paths as keys would need quadratic memory: an
 * application that never exits its entries has a tree that is thousands of levels deep.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import type { SentinelActivity, SentinelSortField } from '@rollcall/protocol'
import { compareText, getOrAdd } from '@rollcall/runtime'
import type { Statistic } from '@rollcall/sentinel'
import {
  addTally,
  emptyTally,
  figuresOf,
  talliesOf,
  type RecentLog,
  type Tally,
} from './figures.ts'

export type Tallies = ReadonlyMap<string, Tally>
type Row = SentinelActivity['resources'][number]

export interface RowOrder {
  readonly sort?: SentinelSortField | undefined
  readonly order?: 'asc' | 'desc' | undefined
}

interface Branch {
  readonly row: Required<Row>
  readonly parent: Branch | undefined
  /** Whether the row or one of its ancestors matches the search. */
  readonly isFound: boolean
}

const ID_LENGTH = 16
const ROOT_ID = '0'.repeat(ID_LENGTH)

export function sumByKey(tallies: Iterable<readonly [string, Tally]>): Tallies {
  const sums = new Map<string, Tally>()
  for (const [key, tally] of tallies) addTally(getOrAdd(sums, key, emptyTally), tally)
  return sums
}

export function listTallies(rows: readonly Statistic[], log: RecentLog): Tallies {
  return sumByKey(Array.from(talliesOf(rows, log), ([row, tally]) => [row.resource, tally]))
}

/** Omits the root, and entrances without resources. An entrance has the sums of its children. */
export function treeTallies(rows: readonly Statistic[], log: RecentLog): Tallies {
  const keys = new Map<Statistic | undefined, string>()
  const ids = new Map<string, string>()
  const parentKeys = new Map<Statistic, string>()
  for (const row of rows) {
    if (row.parent === undefined) continue
    const parentKey = keys.get(rows[row.parent])
    if (parentKey === undefined) keys.set(row, ROOT_ID + row.resource)
    else {
      keys.set(row, getOrAdd(ids, parentKey, () => idOf(parentKey)) + row.resource)
      parentKeys.set(row, parentKey)
    }
  }
  const keyed: [string, Tally][] = []
  for (const [row, tally] of talliesOf([...parentKeys.keys()], log)) {
    const parentKey = parentKeys.get(row) as string
    keyed.push([keys.get(row) as string, tally])
    if (parentKey.startsWith(ROOT_ID)) keyed.push([parentKey, tally])
  }
  return sumByKey(keyed)
}

export function listRows(sums: Tallies, order: RowOrder): Row[] {
  const rows = Array.from(sums, ([resource, tally]) => ({ resource, ...figuresOf(tally) }))
  return rows.sort(comparatorOf(order))
}

/** Returns the matching rows with their ancestors and descendants, depth first. */
export function treeRows(
  sums: Tallies,
  order: RowOrder,
  matches: (resource: string) => boolean,
): Row[] {
  const children = new Map<string, (Row & { id: string })[]>()
  for (const [key, tally] of sums) {
    const row = { resource: key.slice(ID_LENGTH), id: idOf(key), ...figuresOf(tally) }
    getOrAdd(children, key.slice(0, ID_LENGTH), () => []).push(row)
  }
  const compare = comparatorOf(order)
  const stack: Branch[] = []
  const pushChildren = (parent?: Branch): void => {
    const depth = parent ? parent.row.depth + 1 : 0
    const siblings = children.get(parent?.row.id ?? ROOT_ID) ?? []
    for (const row of siblings.sort(compare).reverse()) {
      const isFound = parent?.isFound === true || matches(row.resource)
      stack.push({ row: { ...row, depth }, parent, isFound })
    }
  }
  const all: Branch[] = []
  const shown = new Set<Branch | undefined>()
  pushChildren()
  for (let branch = stack.pop(); branch; branch = stack.pop()) {
    all.push(branch)
    pushChildren(branch)
  }
  for (const branch of all.toReversed()) {
    if (branch.isFound || shown.has(branch)) shown.add(branch).add(branch.parent)
  }
  return all.filter((branch) => shown.has(branch)).map(({ row }) => row)
}

function comparatorOf({ sort = 'minutePassed', order }: RowOrder): (a: Row, b: Row) => number {
  const byName = (a: Row, b: Row): number => compareText(a.resource, b.resource)
  if (sort === 'resource') return order === 'desc' ? (a, b) => byName(b, a) : byName
  const sign = order === 'asc' ? 1 : -1
  return (a, b) => sign * (a[sort] - b[sort]) || byName(a, b)
}

function idOf(key: string): string {
  // Unlike UTF-8, this encoding distinguishes names that differ only in a lone surrogate.
  return createHash('sha256').update(key, 'utf16le').digest('base64url').slice(0, ID_LENGTH)
}
