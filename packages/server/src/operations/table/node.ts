/**
 * What every caller learns about the node. Answers of many routes contain it.
 *
 * @module
 */

import type { Area, CatalogPart } from '@rollcall/protocol'
import type { Catalog } from '../../catalog/index.ts'
import { area, FACT, OPEN, type Rules, type Scope } from '../rules.ts'

const { reads } = area('operator')
const nothing = (): [] => []

const AREAS_OF: Readonly<Record<CatalogPart, readonly Area[]>> = {
  keys: ['keys'],
  leases: ['keys', 'coordination', 'operator'],
  elections: ['coordination'],
  groups: ['coordination'],
  namespaces: ['namespaces'],
}

export const catalogState = {
  readNow: OPEN,
  readable: OPEN,
  isShared: FACT,
  // Sizes are 0 for a caller who may not read all that they count.
  status: reads(nothing, ({ planes, may }) => {
    const status = planes.catalog.status()
    if (may({ name: '', below: 'all' })) return status
    const keys = may({ area: 'keys', name: '', below: 'all' }) ? status.keys : 0
    return { ...status, keys, leases: 0, sessions: 0, sizeBytes: 0 }
  }),
  subscribe: reads(nothing, (scope, listener) =>
    scope.planes.catalog.subscribe((part) => {
      if (mayReadIn(scope, part)) listener(part)
    }),
  ),
} satisfies Rules<Catalog>

function mayReadIn({ may }: Scope, part: CatalogPart): boolean {
  return AREAS_OF[part].some((one) => may({ area: one, name: '', below: 'some' }))
}
