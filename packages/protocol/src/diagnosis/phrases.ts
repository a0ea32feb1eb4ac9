/**
 * The parts of sentences that several findings share.
 *
 * @module
 */

/** Returns `a`, `a and b`, or `a, b and c`. */
export function listed(items: readonly string[], conjunction: 'and' | 'or' = 'and'): string {
  if (items.length <= 1) return items.join('')
  return `${items.slice(0, -1).join(', ')} ${conjunction} ${items.at(-1)}`
}

/** Returns a list as the subject of a verb: `a is` or `a and b are`. */
export function withVerb(items: readonly string[], singular: string, plural: string): string {
  return `${listed(items)} ${items.length === 1 ? singular : plural}`
}

export function spanText(ms: number): string {
  if (ms < 120_000) return `${Math.round(ms / 1_000)} s`
  return ms < 7_200_000 ? `${Math.round(ms / 60_000)} min` : `${Math.round(ms / 3_600_000)} h`
}

export function sortedSet<Item extends string>(items: Iterable<Item>): Item[] {
  return [...new Set(items)].sort()
}

/** Groups items by a key, in the order in which the keys first appear. */
export function groupsBy<Item>(
  items: Iterable<Item>,
  keyOf: (item: Item) => string,
): [Item, ...Item[]][] {
  const groups = new Map<string, [Item, ...Item[]]>()
  for (const item of items) {
    const group = groups.get(keyOf(item))
    if (group) group.push(item)
    else groups.set(keyOf(item), [item])
  }
  return [...groups.values()]
}
