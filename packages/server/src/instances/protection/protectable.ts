import { PORT_SERVICE } from '../duplicates/auxiliary-ports.ts'
import type { Entry } from '../table/entry.ts'

/** Whether protection counts an entry. The record of an auxiliary port always ends by expiring. */
export function isCountable(entry: Entry): boolean {
  return entry.service.name !== PORT_SERVICE
}

/**
 * Whether protection may hold an entry. It guards against a network failure of clients, and a
 * persistent instance is renewed by a node.
 */
export function isProtectable(entry: Entry): boolean {
  return isCountable(entry) && !entry.record.content?.persistence
}
