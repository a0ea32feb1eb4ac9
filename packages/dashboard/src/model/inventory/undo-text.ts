import { countText, type ResourceEdit } from '@rollcall/protocol'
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

function nounOf({ type, template }: Edit): string {
  if (template === true) return 'template'
  return type === MACHINE ? MACHINE : 'resource'
}
