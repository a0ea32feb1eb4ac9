/**
 * The operations on holders. A caller sees the leases and sessions that it may read, and of their
 * holdings the names that it may read.
 *
 * @module
 */

import type { Holders, HolderView } from '../../catalog/index.ts'
import { area, type Rules, type Scope, type Touched } from '../rules.ts'
import { AREA_OF, managed } from './lease-rights.ts'

const { reads, removes } = area('keys')

const byHolder = (): readonly Touched[] => []
const holdersOf = ({ planes }: Scope): Holders => planes.catalog.holders

export const holders = {
  list: reads(byHolder, (scope, query) => holdersOf(scope).list({ ...query, ...viewOf(scope) })),
  keys: reads(byHolder, (scope, query) => holdersOf(scope).keys({ ...query, ...viewOf(scope) })),
  session: reads(byHolder, (scope, id) => holdersOf(scope).session(id, viewOf(scope))),
  end: removes(byHolder, {
    limited: (scope, query) => holdersOf(scope).end({ ...query, among: managed(scope, 'write') }),
    audit: ([{ owner: name, kind }], ended) =>
      ended?.items.map(({ kind: type, id }) => ({ name, type, id })) ?? [{ name, type: kind }],
  }),
} satisfies Rules<Holders>

function viewOf(scope: Scope): HolderView {
  return {
    among: managed(scope, 'read'),
    mayRead: ({ kind, name }) => scope.may({ area: AREA_OF[kind], name }),
  }
}
