import type { AppliedUndo } from '@rollcall/inventory'
import { countText, groupedCountText, type ResourceEdit } from '@rollcall/protocol'
import { MACHINE } from '../tree.ts'

type Edit = Pick<ResourceEdit, 'action' | 'type' | 'template'>

/** Deletions come first, since they are what a user must not overlook. */
const VERBS = { delete: 'deletes', add: 'restores', move: 'moves', update: 'changes' } as const

/** Sums up the edits that an undo will make, and the namespaces that it restores. */
export function undoText(edits: readonly Edit[], namespaces: number = 0): string {
  const phrases = Object.entries(VERBS).flatMap(([action, verb]) => {
    const nouns = edits.filter((edit) => edit.action === action).map(nounOf)
    return [...new Set(nouns)].map(
      (noun) => `${verb} ${countText(nouns.filter((one) => one === noun).length, noun)}`,
    )
  })
  if (namespaces > 0) phrases.push(`restores ${countText(namespaces, 'namespace')}`)
  return phrases.length > 0 ? `The undo ${phrases.join(', ')}.` : 'Nothing to undo.'
}

/** Sums up an undo, and names the conflicts that its preview could not show. */
export function undoneText({ namespaces, edits, conflicts, refused }: AppliedUndo): string {
  const kept =
    conflicts.length > 0 ? `, and left ${groupedCountText(conflicts.length, 'conflict')}` : ''
  return [
    `The undo has made ${groupedCountText(namespaces.length + edits.length, 'edit')}${kept}.`,
    ...refused.map(({ name, reason }) => `${name}: ${reason}`),
  ].join(' ')
}

function nounOf({ type, template }: Edit): string {
  if (template === true) return 'template'
  return type === MACHINE ? MACHINE : 'resource'
}
