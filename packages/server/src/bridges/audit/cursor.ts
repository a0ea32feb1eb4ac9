/**
 * The cursor of the joined audit log, which says where each node goes on. One time for all would skip
 * lines after a clock was set back, and those of a node that has missed a page.
 *
 * @module
 */

import { invalidArgument, isName } from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'
import type { AuditPlace } from '../../security/index.ts'

/** By the id of the node. It omits the nodes that have no more lines. */
export type Places = ReadonlyMap<string, AuditPlace>

export function cursorOf(places: Places): string {
  return Buffer.from(JSON.stringify([...places])).toString('base64url')
}

/** Throws `invalid_argument`. */
export function placesIn(cursor: string): Places {
  const entries = tryJson(Buffer.from(cursor, 'base64url').toString())
  if (Array.isArray(entries) && entries.length > 0 && entries.every(isEntry))
    return new Map(entries)
  throw invalidArgument('The cursor is not one of the audit log; start again at the newest lines.')
}

function isEntry(entry: unknown): entry is [string, AuditPlace] {
  const [node, place] = Array.isArray(entry) ? (entry as unknown[]) : []
  if (typeof node !== 'string' || !isName(node) || !Array.isArray(place)) return false
  const areOffsets = place.slice(2).every((one) => Number.isSafeInteger(one) && one >= 0)
  const isTime = !Number.isNaN(new Date(place[0] as number).getTime())
  return place.length === 4 && place.every(Number.isInteger) && areOffsets && isTime
}
