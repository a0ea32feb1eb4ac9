/**
 * Sorts the rows of tables.
 *
 * @module
 */

/** Sorts by rank. Rows of the same rank keep their order. */
export function byRank<Row>(rows: readonly Row[], rankOf: (row: Row) => number): Row[] {
  return rows
    .map((row) => ({ row, rank: rankOf(row) }))
    .sort((left, right) => left.rank - right.rank)
    .map(({ row }) => row)
}

/** Sorts `rows` into the order that they had in `earlier`. New rows come last. */
export function inOrderOf<Row>(
  earlier: readonly Row[],
  rows: readonly Row[],
  keyOf: (row: Row) => string | number,
): readonly Row[] {
  if (earlier === rows) return rows
  const places = new Map(earlier.map((row, at) => [keyOf(row), at]))
  return byRank(rows, (row) => places.get(keyOf(row)) ?? earlier.length)
}
