/**
 * Warnings about what an undo does not reverse.
 *
 * @module
 */

import {
  countText,
  rightsOf,
  type Identity,
  type Resource,
  type ResourceChange,
  type ResourceEdit,
} from '@rollcall/protocol'
import { namesText } from '../formats/ansible-secrets.ts'
import { MACHINE } from '../import/properties.ts'
import { secretNames } from '../import/secrets.ts'
import type { RestoredNamespace } from './plan-namespaces.ts'
import type { Reversal } from './reversal.ts'

const ADDRESS_NOTES_MAX = 10
const GAP_NOTE = 'The history lacks some edits of this change, so they stay.'
const HIDDEN_NOTE =
  'If this change also has edits in namespaces that you may not read, they stay. An operator can check that, and finish the undo.'
const LATER_SECRETS_NOTE =
  'Later changes and copies of these resources may have passwords too, so first read "Remove a secret" in the manual.'
export const MOVES_NOTE =
  'The history lacks some later changes, so the undo may miss that a resource has been moved since.'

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

/** Warns if the change has stored secrets. `undo` is the id of its undo, once that is written. */
export function purgeNote({ id, edits }: ResourceChange, undo?: string): string | undefined {
  const names = secretNames(edits.map(({ after }) => after))
  if (names.length === 0) return undefined
  const second =
    undo === undefined
      ? 'the same for the undo, if it makes edits'
      : `"rollcall resource purge ${undo}"`
  return `The history keeps the values of ${namesText(names)}, which look like passwords. To remove them after the undo, an operator runs "rollcall resource purge ${id}" and ${second}. ${LATER_SECRETS_NOTE}`
}

/** Warns a caller with limited rights that the node may refuse a pattern, which no plan can foresee. */
export function patternNotes(
  restored: readonly RestoredNamespace[],
  { rules }: Identity,
): string[] {
  if (rightsOf(rules).allows({ area: 'namespaces', may: 'write', name: '', below: 'all' }))
    return []
  return restored
    .filter(({ match }) => match !== undefined)
    .map(({ path }) => `If you may not set the pattern of ${path}, the undo omits that pattern.`)
}

export function namespaceNotes(
  { deletedNamespaces = [] }: ResourceChange,
  restored: readonly RestoredNamespace[],
): string[] {
  return deletedNamespaces
    .filter(({ path, settings }) => !settings && restored.some((one) => one.path === path))
    .map(({ path }) => `The history lacks the pattern and the comment of ${path}; set them again.`)
}

export function twinNotes(reversals: readonly Reversal[]): string[] {
  const doubled = reversals.filter(({ wanted, twins }) => wanted && twins)
  const [first] = doubled
  if (!first) return []
  const others = doubled.length > 1 ? ` ${sameText(doubled.length - 1)}` : ''
  return [
    `The machine ${first.name} is in ${first.twins?.[0]?.ns} too, and stays there.${others} Delete a row that you do not want.`,
  ]
}

/** Warns that a replaced row takes its `ip` with it, which somebody may have corrected by hand. */
export function addressNotes(reversals: readonly Reversal[]): string[] {
  const losses = reversals.flatMap(({ name, wanted, replaced = [] }) => {
    const isLost = ({ type, properties: { ip } }: Resource): boolean =>
      type === MACHINE && ip !== undefined && ip !== wanted?.properties['ip']
    const lost = wanted && replaced.find(isLost)
    if (!lost) return []
    return [
      `The undo replaces a newer row of the machine ${name}, and does not keep its ip ${lost.properties['ip']}. If the newer ip is right, set it again.`,
    ]
  })
  const more = losses.length - ADDRESS_NOTES_MAX
  if (more <= 0) return losses
  return [...losses.slice(0, ADDRESS_NOTES_MAX), sameText(more)]
}

function sameText(others: number): string {
  return `The same holds for ${countText(others, 'other machine')}.`
}

/** Warns that the node may again remove the dead machines that the undo's `edits` restore. */
export function deadNotes(edits: readonly ResourceEdit[]): string[] {
  const { length } = edits.filter(
    ({ action, type, after }) => action === 'add' && type === MACHINE && after['status'] === 'dead',
  )
  if (length === 0) return []
  return [
    `The undo restores ${countText(length, 'dead machine')}. If machines.removeAfterMs is set, the node removes a dead machine again; to keep it, set its status to offline.`,
  ]
}
