/**
 * A replacement is one transaction, whose limit counts the deleted resources too. Pure.
 *
 * @module
 */

import { LIMITS, type Resource } from '@rollcall/protocol'
import type { Row } from '../row.ts'
import type { ImportProblem } from './plan.ts'
import { propertyOf, valueIn } from './properties.ts'

type Item = Pick<Row, 'id' | 'properties'>

export interface Replacement {
  readonly rows: readonly Item[]
  readonly existing: readonly Pick<Resource, 'id' | 'properties'>[]
  readonly primaryKey: string | undefined
}

const LIMIT = LIMITS.resourcesPerRequestMax

/** Returns the problem of a replacement that the node would refuse for its number of writes. */
export function replaceLimitProblems(replacement: Replacement): ImportProblem[] {
  const { rows, primaryKey } = replacement
  const advice = adviceFor(primaryKey)
  const writes = writesOf(replacement)
  if (Math.max(rows.length, writes) <= LIMIT) return []
  const message =
    rows.length > LIMIT
      ? `--replace takes at most ${LIMIT} rows, and the file has ${rows.length}; ${advice}.`
      : `--replace adds, changes and deletes at most ${LIMIT} resources in total, and this import needs ${writes}; ${advice}.`
  return [{ rows: [], code: 'limit_exceeded', message }]
}

/** Warns if a replacement is within the limit now, but the same file will exceed it next time. */
export function replaceLimitNotes(replacement: Replacement): string[] {
  const { rows, primaryKey } = replacement
  const unnamed = primaryKey === undefined ? rows.filter(({ id }) => id === undefined).length : 0
  if (2 * unnamed <= LIMIT || replaceLimitProblems(replacement).length > 0) return []
  return [
    `This import cannot be repeated: it would delete ${unnamed} resources and add them again, and --replace writes at most ${LIMIT} in total. Next time, ${adviceFor(primaryKey)}.`,
  ]
}

/**
 * Counts the adds, updates and deletes of a replacement. A row is matched to a stored resource by
 * its primary key, or by its id if the type has no primary key.
 */
function writesOf({ rows, existing, primaryKey }: Replacement): number {
  const placeOf = ({ id, properties }: Item): string | undefined =>
    primaryKey === undefined ? id : propertyOf(properties, primaryKey)
  const left = new Map(existing.map((resource) => [placeOf(resource), resource]))
  let writes = 0
  for (const row of rows) {
    const stored = left.get(placeOf(row))
    left.delete(placeOf(row))
    if (!stored || !isSame(stored, row)) writes += 1
  }
  return writes + left.size
}

function isSame(one: Item, other: Item): boolean {
  const names = Object.keys({ ...one.properties, ...other.properties })
  return (
    one.id === other.id &&
    names.every((name) => valueIn(one.properties, name) === valueIn(other.properties, name))
  )
}

function adviceFor(primaryKey: string | undefined): string {
  return `use --update --prune${primaryKey === undefined ? ' --key PROPERTY' : ''}`
}
