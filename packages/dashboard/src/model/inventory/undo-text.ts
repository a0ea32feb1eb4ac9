import { countText, type ResourceEdit } from '@rollcall/protocol'
import { MACHINE } from '../tree.ts'

type Edit = Pick<ResourceEdit, 'action' | 'type' | 'template'>

/** Deletions come first, since they are what a user must not overlook. */
const VERBS = { delete: 'deletes', add: 'restores', move: 'moves', update: 'changes' } as const

/** Sums up the edits that an undo will make. */
export function undoText(edits: readonly Edit[]): string {
  const phrases = Object.entries(VERBS).flatMap(([action, verb]) => {
    const ofAction = edits.filter((edit) => edit.action === action)
    return Array.from(
      Map.groupBy(ofAction, nounOf),
      ([noun, { length }]) => `${verb} ${countText(length, noun)}`,
    )
  })
  return phrases.length > 0 ? `The undo ${phrases.join(', ')}.` : 'Nothing to undo.'
}

function nounOf({ type, template }: Edit): string {
  if (template === true) return 'template'
  return type === MACHINE ? MACHINE : 'resource'
}
