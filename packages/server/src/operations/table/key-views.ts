/**
 * The keys as a caller with limited rights sees them.
 *
 * @module
 */

import { KeySelection, type KvChanges } from '../../catalog/index.ts'
import type { Rights } from '../../security/index.ts'
import type { Scope } from '../rows.ts'

const SELECTIONS = new WeakMap<Rights, KeySelection>()

export function readableKeys({ caller: { rights } }: Scope): KeySelection {
  const known = SELECTIONS.get(rights)
  if (known) return known
  const selection = new KeySelection(
    rights.rules.filter(({ area }) => area === 'keys').map(({ prefix }) => prefix),
    (name) => rights.allows({ area: 'keys', may: 'read', name }),
  )
  SELECTIONS.set(rights, selection)
  return selection
}

/** Filters the changes of a revision. Returns undefined if the caller may see none of them. */
export function changesView(scope: Scope, changes: KvChanges): KvChanges | undefined {
  const { has } = readableKeys(scope)
  const puts = changes.puts.filter(({ key }) => has(key))
  const deletes = changes.deletes.filter((key) => has(key))
  if (puts.length + deletes.length === 0) return undefined
  return { revision: changes.revision, puts, deletes }
}
