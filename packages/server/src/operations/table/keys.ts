/**
 * The operations on keys and leases.
 *
 * @module
 */

import type { Catalog, Txn, TxnOperation } from '../../catalog/index.ts'
import type { AuditSubject } from '../../security/index.ts'
import { costOfPut, costOfTxn } from '../costs.ts'
import {
  allBelow,
  allNames,
  area,
  oneName,
  OPEN_METHOD,
  someBelow,
  someName,
  type RowNeed,
  type Rows,
} from '../rows.ts'
import { smallPut, smallTxn } from '../small-writes.ts'
import { changesView, readableKeys } from './key-views.ts'
import { managedLeases, usableLeases } from './lease-rights.ts'
import { holders, keyedLeases, leases } from './leases.ts'
import { marked, sessions } from './sessions.ts'

const keys = area('keys')
const operator = area('operator')

export const keysAndLeases = {
  txn: keys.writes(needsOfTxn, {
    forLimitedRights: (scope, txn, options) =>
      scope.planes.catalog.txn(txn, { ...options, among: usableLeases(scope) }),
    audit: ([{ then, otherwise }], answer) => {
      const ran = answer?.succeeded === false ? otherwise : then
      return (answer ? ran : [...then, ...otherwise]).flatMap(operationLine)
    },
    signedArgIndex: 1,
    cost: costOfTxn,
    smallWrites: smallTxn,
  }),
  kv: {
    onRestart: OPEN_METHOD,
    put: keys.writes(oneName, {
      forLimitedRights: (scope, ...[key, value, options]) =>
        scope.planes.catalog.kv.put(key, value, { ...options, among: usableLeases(scope) }),
      signedArgIndex: 2,
      cost: costOfPut,
      smallWrites: (planes, ...[key, value, options]) =>
        smallPut(planes, { key, value }, options?.lease),
    }),
    delete: keys.removes(oneName, { signedArgIndex: 1 }),
    deletePrefix: keys.removes(allBelow, { signedArgIndex: 1 }),
    get: keys.reads(oneName),
    peek: keys.reads(oneName),
    list: keys.reads(
      ({ prefix }) => someBelow(prefix),
      (scope, query) =>
        scope.planes.catalog.kv.list({
          ...query,
          among: readableKeys(scope),
          sessions: managedLeases(scope, 'read'),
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
    confirm: OPEN_METHOD,
    onConfirmed: OPEN_METHOD,
    get: keys.reads(oneName),
    compare: keys.reads(oneName),
    subscribe: keys.reads(oneName),
    put: keys.writes(oneName, {
      audit: ([name], result) =>
        result === 'unchanged' || result === 'conflict' ? [] : [{ name }],
      signedArgIndex: 2,
      cost: costOfPut,
      smallWrites: (planes, key, value) => smallPut(planes, { key, value }),
    }),
  },
  kvHistory: {
    of: keys.reads(oneName),
    retention: operator.reads(allNames),
    keep: operator.writes(allNames, { audit: ([name]) => [{ name }] }),
    forget: operator.writes(allNames, { audit: ([name]) => [{ name }] }),
  },
  kvSyntax: {
    prefixes: keys.reads(someName, ({ planes, may }) =>
      planes.catalog.kvSyntax.prefixes().filter((prefix) => may(someBelow(prefix))),
    ),
    strictPrefixes: keys.reads(someName, ({ planes, may }) =>
      planes.catalog.kvSyntax.strictPrefixes().filter((prefix) => may(someBelow(prefix))),
    ),
    set: keys.writes(allBelow),
    delete: keys.removes(allBelow),
  },
  leases,
  keyedLeases,
  marked,
  sessions,
  holders,
} satisfies Rows<Catalog>

/**
 * Returns the rights for both branches, so that a refusal does not reveal the result of a compare.
 */
function needsOfTxn({ compares, then, otherwise }: Txn): readonly RowNeed[] {
  const compared = compares.map((one): RowNeed =>
    'key' in one ? { name: one.key, may: 'read' } : { name: one.prefix, below: 'all', may: 'read' },
  )
  const touched = [...compared, ...[...then, ...otherwise].map(needOfOperation)]
  return touched.length > 0 ? touched : [someName()]
}

function needOfOperation(operation: TxnOperation): RowNeed {
  if ('deletePrefix' in operation) return allBelow(operation.deletePrefix.prefix)
  if ('put' in operation) return operation.put.key
  return 'get' in operation ? { name: operation.get.key, may: 'read' } : operation.delete.key
}

function operationLine(operation: TxnOperation): AuditSubject[] {
  if ('put' in operation) return [{ name: operation.put.key, action: 'put' }]
  if ('delete' in operation) return [{ name: operation.delete.key, action: 'delete' }]
  return 'get' in operation ? [] : [{ name: operation.deletePrefix.prefix, action: 'deletePrefix' }]
}
