/**
 * The words for the history of resources, which the command and the dashboard share. This module
 * has no schemas.
 *
 * @module
 */

import { countText } from '../text/words.ts'
import type {
  DeletedNamespace,
  HistoryReach,
  ResourceChange,
  ResourceEdit,
} from './resource-change.ts'

export const ACTION_WORDS: Readonly<Record<ResourceEdit['action'], string>> = {
  add: 'added',
  update: 'changed',
  move: 'moved',
  delete: 'deleted',
}

/** Returns a phrase such as `deleted 40 machines, added 1 resource of type alarm`. */
export function changeText(
  change: Pick<ResourceChange, 'counts' | 'hasGap' | 'undoes' | 'deletedNamespaces'>,
): string {
  const { counts, hasGap, undoes, deletedNamespaces = [] } = change
  const phrases = counts.map(({ action, type, template = false, count }) => {
    const what =
      type === 'machine' && !template
        ? countText(count, 'machine')
        : `${countText(count, template ? 'template' : 'resource')} of type ${type}`
    return `${ACTION_WORDS[action]} ${what}`
  })
  const gap = hasGap ? ['made edits that the history lacks'] : []
  const text = [...deletionPhrases(deletedNamespaces), ...phrases, ...gap].join(', ')
  return undoes === undefined ? text : `undid the change ${undoes}: ${text}`
}

function deletionPhrases(deleted: readonly DeletedNamespace[]): string[] {
  if (deleted.length > 1) return [`deleted ${countText(deleted.length, 'namespace')}`]
  return deleted.map(({ path }) => `deleted the namespace ${path}`)
}

/** Says in sentences how far back the history reaches. A node of 0.8.0 sends no `reach`. */
export function reachText(
  reach: HistoryReach | undefined,
  timeText: (atMs: number) => string,
): string {
  if (!reach) return 'This node does not say how far back its history reaches.'
  if (reach.since === null) return 'The history is empty, so earlier changes are unknown.'
  const cuts = reach.shortened.map(({ origin, principal, since }) => {
    const author = principal ?? (origin === 'node' ? 'the node' : 'some clients')
    return ` It was full, so it lacks changes by ${author} before ${timeText(since)}.`
  })
  return `The history reaches back to ${timeText(reach.since)}.${cuts.join('')}`
}

/** Returns a phrase such as `deleted machine web-4`, or `delete machine web-4` for a plan. */
export function editText(edit: ResourceEdit, tense: 'done' | 'planned' = 'done'): string {
  const { action, type, template, id, key = id } = edit
  const planned = action === 'update' ? 'change' : action
  const verb = tense === 'done' ? ACTION_WORDS[action] : planned
  return `${verb} ${type}${template === true ? ' template' : ''} ${key}`
}

export function authorText({ origin, principal, subject, user }: ResourceChange): string {
  return user ?? subject ?? principal ?? (origin === 'node' ? 'the node' : 'a client')
}

/** Returns a new id for the transactions of one action. */
export function newChangeId(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(6))
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')
}
