/**
 * Plans how an undo restores the namespaces that a change has deleted.
 *
 * @module
 */

import {
  KIND_WORDS,
  present,
  rightsOf,
  type DeletedNamespace,
  type Identity,
  type Namespace,
  type NamespaceKind,
  type ResourceChange,
} from '@rollcall/protocol'
import { parentOf, type UndoClient } from './reads.ts'
import type { UndoConflict } from './reverse.ts'

export interface RestoredNamespace {
  readonly path: string
  readonly kind: NamespaceKind
  readonly match?: string
  readonly comment?: string
  /** Set if somebody has created the namespace again. It then only gets its pattern and comment. */
  readonly ifRevision?: number
}

export interface NamespacesPlan {
  /** Parents come before their children. */
  readonly namespaces: readonly RestoredNamespace[]
  readonly conflicts: readonly UndoConflict[]
}

export async function planNamespaces(
  client: Pick<UndoClient, 'namespaces'>,
  change: ResourceChange,
  { rules }: Identity,
): Promise<NamespacesPlan> {
  const namespaces: RestoredNamespace[] = []
  const conflicts: UndoConflict[] = []
  const rights = rightsOf(rules)
  for (const deleted of (change.deletedNamespaces ?? []).toReversed()) {
    const { path } = deleted
    const parent = parentOf(path)
    const refuse = (reason: string): void =>
      void conflicts.push({ type: 'namespace', name: path, ns: parent, reason })
    const stored = await client.namespaces.get(path, { depth: 0 })
    const wanted = stored ? completed(stored, deleted, refuse) : anew(deleted, change)
    if (!wanted) continue
    const isPlanned = namespaces.some((one) => one.path === parent)
    if (!rights.allows({ area: 'namespaces', may: 'write', name: path }))
      refuse('You may not write it. An operator can finish the undo.')
    else if (!stored && !isPlanned && !(await client.namespaces.get(parent, { depth: 0 })))
      refuse(`Its parent "${parent}" does not exist; undo the deletion of the parent first.`)
    else namespaces.push(wanted)
  }
  return { namespaces, conflicts }
}

/**
 * Plans to create a deleted namespace again. If the history lacks its kind, it is a branch if it
 * had templates, and otherwise a leaf.
 */
function anew({ path, settings }: DeletedNamespace, { edits }: ResourceChange): RestoredNamespace {
  const isBranch = edits.some(({ ns, template }) => ns === path && template === true)
  return { path, kind: isBranch ? 'inner' : 'leaf', ...settings }
}

/**
 * Plans the update of a deleted namespace that somebody has created again. Restores only the
 * settings that are empty now.
 */
function completed(
  stored: Namespace,
  { path, settings }: DeletedNamespace,
  refuse: (reason: string) => void,
): RestoredNamespace | undefined {
  if (!settings) return undefined
  const { kind, revision: ifRevision } = stored
  if (kind !== settings.kind) {
    refuse(`It exists again, as a ${KIND_WORDS[kind]}.`)
    return undefined
  }
  const due = (noun: string, now: string, old: string): string | undefined => {
    if (now === old || old === '') return undefined
    if (now === '') return old
    refuse(`It exists again, with another ${noun}.`)
    return undefined
  }
  const patch = present({
    match: due('pattern', stored.match ?? '', settings.match ?? ''),
    comment: due('comment', stored.comment, settings.comment),
  })
  return Object.keys(patch).length > 0 ? { path, kind, ...patch, ifRevision } : undefined
}
