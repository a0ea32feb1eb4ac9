/**
 * Formats the changes in the history of resources, and the preview of an undo.
 *
 * @module
 */

import type { RestoredNamespace, UndoConflict } from '@rollcall/inventory'
import {
  authorText,
  changeText,
  editText,
  KIND_WORDS,
  present,
  type ResourceChange,
  type ResourceEdit,
} from '@rollcall/protocol'
import { plainCell, timeText } from '../../io/output.ts'
import { pathText } from '../../options/namespace-path.ts'
import { propertiesText } from '../../options/properties.ts'
import { changesText } from './import-text.ts'

/** Returns a heading, and an indented line for each edit. */
export function changeLines(change: ResourceChange): string[] {
  const heading = [change.id, timeText(change.at), authorText(change), changeText(change)]
  return [plainCell(heading.join('  ')), ...change.edits.map((edit) => `  ${editLine(edit)}`)]
}

export function editLine(edit: ResourceEdit, tense?: 'done' | 'planned'): string {
  const { ns, from } = edit
  const place = from === undefined ? `in ${nsText(ns)}` : `from ${nsText(from)} to ${nsText(ns)}`
  const values = valuesText(edit)
  return plainCell(`${editText(edit, tense)} ${place}${values === '' ? '' : `: ${values}`}`)
}

export function namespaceLine(namespace: RestoredNamespace, tense: 'done' | 'planned'): string {
  const { path, kind, match, comment } = namespace
  const settings = present({ match, comment: comment || undefined })
  const values = Object.keys(settings).length > 0 ? `: ${propertiesText(settings)}` : ''
  const verb = tense === 'done' ? 'restored' : 'restore'
  return plainCell(`${verb} ${KIND_WORDS[kind]} ${path}${values}`)
}

export function conflictLine({ type, name, ns, reason }: UndoConflict): string {
  return plainCell(`conflict: ${type} ${name} in ${nsText(ns)}: ${reason}`)
}

function nsText(ns: string | null): string {
  return ns === null ? '(hidden)' : pathText(ns)
}

function valuesText({ action, ns, from, before, after }: ResourceEdit): string {
  if (action === 'add' || action === 'delete' || ns === null || from === null) {
    const entries = Object.entries({ ...before, ...after })
    return propertiesText(Object.fromEntries(entries.map(([name, value]) => [name, value ?? ''])))
  }
  const changes = Object.entries(after).map(
    ([name, to]) => [name, { from: before[name] ?? null, to }] as const,
  )
  return changesText(Object.fromEntries(changes))
}
