/**
 * The operations on keys and leases.
 *
 * @module
 */

import type { Catalog, Txn, TxnOperation } from '../../catalog/index.ts'
import {
  all,
  area,
  below,
  itself,
  OPEN,
  some,
  someBelow,
  type Rules,
  type Touched,
} from '../rules.ts'
import { changesView, readableKeys } from './key-views.ts'
import { usable } from './lease-rights.ts'
import { keyedLeases, leases } from './leases.ts'
import { marked, sessions } from './sessions.ts'

const keys = area('keys')
const operator = area('operator')

export const keysAndLeases = {
  txn: keys.writes(keysOf, (scope, txn, options) =>
    scope.planes.catalog.txn(txn, { ...options, among: usable(scope) }),
  ),
  kv: {
    onRestart: OPEN,
    put: keys.writes(itself, (scope, ...[key, value, options]) =>
      scope.planes.catalog.kv.put(key, value, { ...options, among: usable(scope) }),
    ),
    delete: keys.writes(itself),
    deletePrefix: keys.writes(below),
    get: keys.reads(itself),
    peek: keys.reads(itself),
    list: keys.reads(
      ({ prefix }) => someBelow(prefix),
      (scope, query) => scope.planes.catalog.kv.list({ ...query, among: readableKeys(scope) }),
    ),
    subscribe: keys.reads(someBelow, (scope, prefix, listener) =>
      scope.planes.catalog.kv.subscribe(prefix, (changes) => {
        const seen = changesView(scope, changes)
        if (seen) listener(seen)
      }),
    ),
    changesSince: keys.reads(someBelow, (scope, prefix, revision) =>
      scope.planes.catalog.kv
        .changesSince(prefix, revision)
        ?.flatMap((changes) => changesView(scope, changes) ?? []),
    ),
  },
  kvHistory: {
    of: keys.reads(itself),
    retention: operator.reads(all),
    keep: operator.writes(all),
    forget: operator.writes(all),
  },
  leases,
  keyedLeases,
  marked,
  sessions,
} satisfies Rules<Catalog>

/** Both branches count, so that a refusal does not reveal the result of a compare. */
function keysOf({ compares, then, otherwise }: Txn): readonly Touched[] {
  const compared = compares.map((one): Touched =>
    'key' in one ? { name: one.key, may: 'read' } : { name: one.prefix, below: 'all', may: 'read' },
  )
  const touched = [...compared, ...[...then, ...otherwise].map(keyOf)]
  return touched.length > 0 ? touched : [some()]
}

function keyOf(operation: TxnOperation): Touched {
  if ('deletePrefix' in operation) return below(operation.deletePrefix.prefix)
  if ('put' in operation) return operation.put.key
  return 'get' in operation ? { name: operation.get.key, may: 'read' } : operation.delete.key
}
