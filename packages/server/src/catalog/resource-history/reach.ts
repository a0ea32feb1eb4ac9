/**
 * Says how far back the history reaches for one reader.
 *
 * @module
 */

import type { Steps } from '@rollcall/runtime'
import type { ViewTables } from '../view/tables.ts'
import { isAtOrBelow, lastPathOf, type EditFilter } from './change-reader.ts'
import type { HistoryReach } from './changes.ts'
import { timeOf } from './record-format.ts'
import { cutsOf } from './surplus.ts'

type Scope = Pick<EditFilter, 'ns' | 'among'>

/** Names only the principals that have lost records in the namespaces of the scope. */
export function* reachOf(tables: ViewTables, scope: Scope): Steps<HistoryReach> {
  const [oldest] = tables.resourceHistory.ordered
  if (!oldest) return { since: null, shortened: [] }
  const since = timeOf(oldest.id)
  const shortened: HistoryReach['shortened'] = []
  for (const cut of yield* cutsOf([], [...tables.resourceHistory.cuts.values()])) {
    const { origin, principal, until, namespaces } = cut
    yield namespaces?.length ?? 1
    const paths = namespaces?.map((id) => lastPathOf(tables, id)) ?? [undefined]
    const isSeen = paths.some((path) => path !== undefined && isInScope(path, scope))
    // A namespace that is no longer known may have been the reader's, or that of another team.
    const mayConcern = isSeen || paths.length === 0 || paths.includes(undefined)
    if (until < since || !mayConcern) continue
    const isNamed = principal !== undefined && (isSeen || !scope.among)
    shortened.push({ origin, ...(isNamed && { principal }), since: until + 1 })
  }
  return { since, shortened: shortened.sort((one, other) => other.since - one.since) }
}

function isInScope(path: string, { ns = '', among }: Scope): boolean {
  return isAtOrBelow(path, ns) && among?.(path) !== false
}
