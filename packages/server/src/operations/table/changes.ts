/**
 * The list of changes, which has rows from several areas of rights.
 *
 * @module
 */

import { MACHINE_SERVICE, type Area } from '@rollcall/protocol'
import type { ChangeViewer } from '../../bridges/index.ts'
import { SEARCH } from '../costs.ts'
import type { Planes } from '../planes.ts'
import { area, checkedLater, someName, type Rows, type Scope } from '../rows.ts'
import { machineViewerOf } from './machines.ts'

const AREAS: readonly Area[] = ['services', 'keys', 'namespaces', 'sentinel']

export const changes = {
  list: area('services').reads(checkedLater, {
    forLimitedRights: (scope, request) => {
      if (!AREAS.some((one) => readsSome(scope, one))) scope.demand(someName())
      return scope.planes.changes.list({ ...request, viewer: viewerOf(scope) })
    },
    cost: () => SEARCH,
  }),
} satisfies Rows<Planes['changes']>

function readsSome({ may }: Scope, one: Area): boolean {
  return may({ area: one, name: '', below: 'some' })
}

function viewerOf(scope: Scope): ChangeViewer {
  const { may } = scope
  const mayReadPath = (name: string): boolean => may({ area: 'namespaces', name })
  return {
    ...machineViewerOf(scope),
    mayReadKey: (name) => may({ area: 'keys', name }),
    mayReadRules: (name) => may({ area: 'sentinel', name }),
    mayReadPath: readsSome(scope, 'namespaces') ? mayReadPath : undefined,
    mayReadDependencies: ({ env, service }) => may({ name: service, env, may: 'write' }),
    mayReadAudit: may({ area: 'operator', name: '', below: 'all' }),
    seesAgents: may({ name: MACHINE_SERVICE, below: 'all' }),
  }
}
