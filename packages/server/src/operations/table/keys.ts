/**
 * The operations on keys and leases.
 *
 * @module
 */

import type { Catalog, Txn, TxnOperation } from '../../catalog/index.ts'
import type { AuditSubject } from '../../security/index.ts'
import { ofPut, ofTxn } from '../costs.ts'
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
import { holders } from './holders.ts'
import { changesView, readableKeys } from './key-views.ts'
import { managed, usable } from './lease-rights.ts'
import { keyedLeases, leases } from './leases.ts'
import { marked, sessions } from './sessions.ts'

const keys = area('keys')
const operator = area('operator')

export const keysAndLeases = {
  txn: keys.writes(keysOf, {
    limited: (scope, txn, options) =>
      scope.planes.catalog.txn(txn, { ...options, among: usable(scope) }),
    audit: ([{ then, otherwise }], answer) => {
      const ran = answer?.succeeded === false ? otherwise : then
      return (answer ? ran : [...then, ...otherwise]).flatMap(subjectOf)
    },
    signs: 1,
    costs: ofTxn,
  }),
  kv: {
    onRestart: OPEN,
    put: keys.writes(itself, {
      limited: (scope, ...[key, value, options]) =>
        scope.planes.catalog.kv.put(key, value, { ...options, among: usable(scope) }),
      signs: 2,
      costs: ofPut,
    }),
    delete: keys.removes(itself, { signs: 1 }),
    deletePrefix: keys.removes(below, { signs: 1 }),
    get: keys.reads(itself),
    peek: keys.reads(itself),
    list: keys.reads(
      ({ prefix }) => someBelow(prefix),
      (scope, query) =>
        scope.planes.catalog.kv.list({
          ...query,
          among: readableKeys(scope),
          sessions: managed(scope, 'read'),
        }),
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
  keyTexts: {
    confirm: OPEN,
    get: keys.reads(itself),
    compare: keys.reads(itself),
    subscribe: keys.reads(itself),
    put: keys.writes(itself, {
      audit: ([name], result) =>
        result === 'unchanged' || result === 'conflict' ? [] : [{ name }],
      signs: 2,
      costs: ofPut,
    }),
  },
  kvHistory: {
    of: keys.reads(itself),
    retention: operator.reads(all),
    keep: operator.writes(all, { audit: ([name]) => [{ name }] }),
    forget: operator.writes(all, { audit: ([name]) => [{ name }] }),
  },
  leases,
  keyedLeases,
  marked,
  sessions,
  holders,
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

function subjectOf(operation: TxnOperation): AuditSubject[] {
  if ('put' in operation) return [{ name: operation.put.key, action: 'put' }]
  if ('delete' in operation) return [{ name: operation.delete.key, action: 'delete' }]
  return 'get' in operation ? [] : [{ name: operation.deletePrefix.prefix, action: 'deletePrefix' }]
}
