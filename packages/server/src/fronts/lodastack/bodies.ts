/**
 * Bodies that are lists, and the comma-separated lists in fields and parameters.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import { Body } from '../shared/requests/json-body.ts'

const SEPARATOR = ','

/** Reads a body that is a list of objects. Throws `invalid_argument`. */
export function bodiesOf(json: unknown): readonly Body[] {
  if (Array.isArray(json) && json.length > 0) return json.map((item) => new Body(item))
  throw invalidArgument('The body must be a JSON list with at least one item.')
}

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
