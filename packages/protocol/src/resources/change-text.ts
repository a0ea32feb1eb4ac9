/**
 * The words for the history of resources, which the command and the dashboard share. This module
 * has no schemas.
 *
 * @module
 */

import { countText } from '../text/words.ts'
import type { ResourceChange, ResourceEdit } from './resource-change.ts'

export const ACTION_WORDS: Readonly<Record<ResourceEdit['action'], string>> = {
  add: 'added',
  update: 'changed',
  move: 'moved',
  delete: 'deleted',
}

/** Returns a phrase such as `deleted 40 machines, added 1 resource of type alarm`. */
export function changeText({ counts, hasGap }: Pick<ResourceChange, 'counts' | 'hasGap'>): string {
  const phrases = counts.map(({ action, type, template = false, count }) => {
    const what =
      type === 'machine' && !template
        ? countText(count, 'machine')
        : `${countText(count, template ? 'template' : 'resource')} of type ${type}`
    return `${ACTION_WORDS[action]} ${what}`
  })
  return [...phrases, ...(hasGap ? ['edits that the history lacks'] : [])].join(', ')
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
