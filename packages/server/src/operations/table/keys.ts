/**
 * The operations on keys and leases.
 *
 * @module
 */

import type { Catalog, Txn, TxnOperation } from '../../catalog/index.ts'
import { all, area, below, itself, OPEN, type Rules, type Touched } from '../rules.ts'

const keys = area('keys')
const leases = area('operator')

export const keysAndLeases = {
  txn: keys.writes(keysOf),
  kv: {
    onRestart: OPEN,
    put: keys.writes(itself),
    delete: keys.writes(itself),
    deletePrefix: keys.writes(below),
    get: keys.reads(itself),
    peek: keys.reads(itself),
    list: keys.reads(({ prefix }) => below(prefix)),
    subscribe: keys.reads(below),
    changesSince: keys.reads(below),
  },
  leases: {
    grant: leases.writes(all),
    keepAlive: leases.renews((ids) => ids.map(itself)),
    revoke: leases.writes(itself),
    get: leases.reads(itself),
    list: leases.reads(all),
  },
  keyedLeases: {
    grant: leases.writes(all),
    keepAlive: leases.renews(itself),
    refreshAll: leases.renews(itself),
    revoke: leases.writes(itself),
    get: leases.reads(itself),
    find: leases.reads(all),
  },
} satisfies Rules<Catalog>

function keysOf({ compares, then, otherwise }: Txn): readonly Touched[] {
  const compared = compares.map((one): Touched =>
    'key' in one ? { name: one.key, may: 'read' } : { name: one.prefix, below: 'all', may: 'read' },
  )
  return [...compared, ...[...then, ...otherwise].map(keyOf)]
}

function keyOf(operation: TxnOperation): Touched {
  if ('deletePrefix' in operation) return below(operation.deletePrefix.prefix)
  if ('put' in operation) return operation.put.key
  return 'get' in operation ? { name: operation.get.key, may: 'read' } : operation.delete.key
}
