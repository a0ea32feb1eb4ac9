/**
 * The operations on namespaces, their resources and the types of resources.
 *
 * @module
 */

import type { Catalog, ResourceOperation } from '../../catalog/index.ts'
import { all, area, below, FACT, itself, OPEN, some, type Rules, type Touched } from '../rules.ts'

const namespaces = area('namespaces')
const operator = area('operator')

const inNs = ({ ns = '' }: { readonly ns?: string | undefined }): Touched => below(ns)

export const tree = {
  namespaces: {
    rootName: FACT,
    onRestart: OPEN,
    create: namespaces.writes(itself),
    change: namespaces.writes(below),
    delete: namespaces.writes(below),
    get: namespaces.reads(itself),
    find: namespaces.reads(itself),
    byId: namespaces.reads(all),
    below: namespaces.reads(below),
    tree: namespaces.reads(below),
    subscribe: namespaces.reads(below),
    changesSince: namespaces.reads(below),
  },
  resources: {
    add: namespaces.writes(inNs),
    replace: namespaces.writes(inNs),
    merge: namespaces.writes(inNs),
    delete: namespaces.writes(inNs),
    batch: namespaces.writes((_type, operations) => operations.map(nsOf)),
    copy: namespaces.writes(({ from, to }) => [from, to]),
    move: namespaces.writes(({ from, to }) => [from, to]),
    list: namespaces.reads(inNs),
    byId: namespaces.reads((_type, _id, place = {}) => inNs(place)),
    byKey: namespaces.reads((_type, ns) => ns),
  },
  // The rules of the namespaces decide where a machine is.
  machines: {
    register: namespaces.writes(all),
    rename: namespaces.writes(all),
    find: namespaces.reads(all),
  },
  search: namespaces.reads(inNs),
  types: {
    put: operator.writes(itself),
    delete: operator.writes(itself),
    get: namespaces.reads(some),
    list: namespaces.reads(some),
  },
} satisfies Rules<Catalog>

function nsOf(operation: ResourceOperation): Touched {
  if ('add' in operation) return operation.add.ns
  return 'update' in operation ? operation.update.ns : operation.delete.ns
}
