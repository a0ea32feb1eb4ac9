/**
 * The guard keys `h/<hostname>`. A commit that adds a machine to the tree puts the machine's guard
 * key, and every commit that adds or removes a machine compares that key. A machine's rows may be
 * in different namespaces, so only the guard key prevents two nodes from registering it twice.
 *
 * Such a commit also puts the guard key of the folded (normalised) hostname, and a commit that sets
 * a `match` rule puts one key that stands for all rules. A write compares these keys if its
 * permission depends on other spellings and on the rules.
 *
 * A write that holds the type does not put guard keys, since all other writes compare the hold. If
 * such a write deletes a machine, the machine's guard key remains but has no effect.
 *
 * @module
 */

import type { CatalogCore } from '../catalog-core.ts'
import type { Compare, Operation } from '../engine.ts'
import type { CommitPart } from '../engine/commit-parts.ts'
import { hostKey, MATCH_RULES_KEY } from '../key-schema.ts'
import { MACHINE } from '../resource-types/known-types.ts'
import type { ResourceRow } from '../resources/resource-record.ts'
import type { RowChange } from '../resources/row-draft.ts'
import { hostnameOf } from './host-index.ts'

const EMPTY = new Uint8Array()

/** The guard operation that every commit that sets a `match` rule must include. */
export const PUT_RULES_GUARD: Operation = { kind: 'put', key: MATCH_RULES_KEY, value: EMPTY }

/** Returns a compare that succeeds if no `match` rule has been set after `viewRevision`. */
export function areRulesAsSeen(viewRevision: number): Compare {
  return isUnchanged(MATCH_RULES_KEY, viewRevision)
}

/** Returns the compares and operations that a change of machines needs. */
export function guardHosts(
  { tables: { hosts }, view: { revision } }: CatalogCore,
  changes: Iterable<RowChange>,
  { isClaimChecked }: { readonly isClaimChecked: boolean },
): CommitPart {
  const appears = new Set<string>()
  const gone = new Set<ResourceRow>()
  for (const { at, before, after } of changes) {
    if (at.type !== MACHINE) continue
    if (after && !before) appears.add(hostnameOf(after))
    if (before && !after) gone.add(before)
  }
  const withFolded = (names: Iterable<string>): Set<string> =>
    new Set(Array.from(names).flatMap((name) => [name, hosts.fold(name)]))
  const goes = Array.from(gone, hostnameOf)
  const added = withFolded(appears)
  const rowsOf = (name: string): readonly ResourceRow[] =>
    name === hosts.fold(name) ? hosts.spelled(name) : hosts.rows(name)
  const ends = [...withFolded(goes)].filter(
    (name) => !added.has(name) && rowsOf(name).every((row) => gone.has(row)),
  )
  const compared = new Set([...(isClaimChecked ? added : appears), ...goes])
  return {
    compares: [
      ...Array.from(compared, (name) => isUnchanged(hostKey(name), revision)),
      ...(isClaimChecked && appears.size > 0 ? [areRulesAsSeen(revision)] : []),
    ],
    operations: [
      ...Array.from(added, (name): Operation => ({
        kind: 'put',
        key: hostKey(name),
        value: EMPTY,
      })),
      ...ends.map((name): Operation => ({ kind: 'delete', key: hostKey(name) })),
    ],
  }
}

function isUnchanged(key: string, viewRevision: number): Compare {
  return { kind: 'revision', key, of: 'mod', is: '<', revision: viewRevision + 1 }
}
