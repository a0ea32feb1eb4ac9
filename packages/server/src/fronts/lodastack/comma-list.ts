/**
 * Comma-separated lists in parameters.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'

const SEPARATOR = ','

/** Returns the items without duplicates and blank ones. */
export function commaItemsOf(text: string): readonly string[] {
  const items = text.split(SEPARATOR).map((item) => item.trim())
  return [...new Set(items)].filter((item) => item !== '')
}

/** Returns the ids of a list. Throws `invalid_argument` if it is empty. */
export function idsOf(text: string): readonly string[] {
  const ids = commaItemsOf(text)
  if (ids.length > 0) return ids
  throw invalidArgument('resourceid is missing.', { field: 'resourceid' })
}
