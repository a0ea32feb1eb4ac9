import { countOfFirst } from '@rollcall/runtime'

/** Returns a key that begins with one of the prefixes, if there is one. */
export function firstBelow(
  prefixes: readonly string[],
  keys: readonly string[],
): string | undefined {
  if (prefixes.length === 0 || keys.length === 0) return undefined
  const sorted = keys.toSorted()
  for (const prefix of prefixes) {
    // In sorted text, keys with a prefix follow directly after the prefix.
    const first = sorted[countOfFirst(sorted, (key) => key < prefix)]
    if (first?.startsWith(prefix) === true) return first
  }
  return undefined
}
