/**
 * Under `exactOptionalPropertyTypes`, an absent property and an undefined one are different.
 *
 * @module
 */

type Present<T> = { [K in keyof T]?: Exclude<T[K], undefined> }

/** Omits undefined properties. */
export function present<T extends object>(given: T): Present<T> {
  const entries = Object.entries(given).filter(([, value]) => value !== undefined)
  return Object.fromEntries(entries) as Present<T>
}
