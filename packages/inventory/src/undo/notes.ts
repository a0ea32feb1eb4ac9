/**
 * Warnings about the edits of a change that its undo does not reverse.
 *
 * @module
 */

import { rightsOf, type Identity, type ResourceChange } from '@rollcall/protocol'

const GAP_NOTE = 'The history lacks some edits of this change, so they stay.'
const HIDDEN_NOTE =
  'If this change also has edits in namespaces that you may not read, they stay. An operator can check that, and finish the undo.'

export function undoNotes(change: ResourceChange, caller: Identity): string[] {
  return [
    ...(change.hasGap ? [GAP_NOTE] : []),
    ...(mayHideEdits(change, caller) ? [HIDDEN_NOTE] : []),
  ]
}

/**
 * A node does not reveal whether a change has edits that the caller may not read. The caller's own
 * change has none, since the right to write includes the right to read.
 */
function mayHideEdits(change: ResourceChange, { principal, subject, rules }: Identity): boolean {
  if (change.principal === principal && change.subject === subject) return false
  return !rightsOf(rules).allows({ area: 'namespaces', may: 'read', name: '', below: 'all' })
}
