/**
 * All that a caller can do. Each row names a method of a plane, its area, whether it writes, and the
 * names that it touches. Arguments and results are those of the method.
 *
 * @module
 */

import type { Diagnosis } from '@rollcall/protocol'
import type { GroupCoordinator, SentinelDirectory } from '../bridges/index.ts'
import type { Catalog, Queues, ResourceOperation, Txn, TxnOperation } from '../catalog/index.ts'
import type { InstancePlane } from '../instances/index.ts'
import type { Metrics } from '../telemetry/index.ts'
import type { CatalogMembers } from './catalog-members.ts'
import type { ClusterView } from './cluster-view.ts'
import { ALL, FACT, OPEN, area, type Rules, type Touched } from './rules.ts'

/** The parts of a node that operations call. */
export interface Planes {
  readonly instances: InstancePlane
  readonly catalog: Catalog
  readonly sentinel: SentinelDirectory
  readonly coordinator: Pick<GroupCoordinator, 'node' | 'planOf' | 'countsOf'>
  readonly cluster: ClusterView
  /** Undefined unless the nodes run the members of the catalog. */
  readonly catalogMembers: CatalogMembers | undefined
  /** Checks the node and its cluster for risks. */
  readonly diagnose: () => Promise<Diagnosis>
  readonly metrics: Pick<Metrics, 'text'>
}

const services = area('services')
const keys = area('keys')
const leases = area('leases')
const namespaces = area('namespaces')
const coordination = area('coordination')
const sentinel = area('sentinel')
const operator = area('operator')

const all = (): Touched => ALL
const itself = (name: string | number): Touched => String(name)
const below = (prefix: string): Touched => ({ prefix })
const service = (key: { readonly service: string }): Touched => key.service
const named = ({ name }: { readonly name: string }): Touched => name
const group = (place: { readonly group: string }): Touched => place.group
const inNs = ({ ns = '' }: { readonly ns?: string | undefined }): Touched => below(ns)

const instances = {
  place: FACT,
  gap: FACT,
  token: OPEN,
  deliveredToken: OPEN,
  register: services.writes(({ ref }) => ref.service),
  renew: services.writes(service),
  renewLive: services.writes(service),
  renewMany: services.writes((items) => items.map(service)),
  set: services.writes(service),
  setAnywhere: services.writes(service),
  cancel: services.writes(service),
  cancelAnywhere: services.writes(service),
  protect: services.writes(service),
  instance: services.reads(service),
  resolve: services.reads(service),
  shipped: services.reads(service),
  snapshot: services.reads(service),
  revisionOf: services.reads(service),
  roll: services.reads(service),
  resume: services.reads(service),
  subscribe: services.reads(service),
  flush: services.reads(service),
  explain: services.reads(service),
  lookBack: services.reads(service),
  elsewhere: services.reads(service),
  zonesWith: services.reads(service),
  list: services.reads(({ prefix = '' }) => below(prefix)),
  serviceKeys: services.reads(all),
  subscribeAll: services.reads(all),
} satisfies Rules<InstancePlane>

const queues = {
  enter: coordination.writes(named),
  leave: coordination.writes(named),
  first: coordination.reads(itself),
  queue: coordination.reads(itself),
  subscribe: coordination.reads(itself),
  position: coordination.reads(named),
  isWaiting: coordination.reads(named),
  list: coordination.reads(({ namePrefix }) => below(namePrefix)),
} satisfies Rules<Queues>

const catalog = {
  status: OPEN,
  readNow: OPEN,
  readable: OPEN,
  subscribe: OPEN,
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
    grant: leases.writes(() => []),
    keepAlive: leases.writes((ids) => ids.map(itself)),
    revoke: leases.writes(itself),
    get: leases.reads(itself),
    list: leases.reads(all),
  },
  keyedLeases: {
    grant: leases.writes(() => []),
    keepAlive: leases.writes(itself),
    refreshAll: leases.writes(itself),
    revoke: leases.writes(itself),
    get: leases.reads(itself),
    find: leases.reads(all),
  },
  leaders: { ...queues, proclaim: coordination.writes(named) },
  locks: { ...queues, enterIfFree: coordination.writes(named), held: coordination.reads(itself) },
  groups: {
    put: coordination.writes(itself),
    delete: coordination.writes(itself),
    saveCheckpoint: coordination.writes(group),
    get: coordination.reads(itself),
    drainsOf: coordination.reads(itself),
    subscribe: coordination.reads(itself),
    from: coordination.reads(all),
    members: {
      join: coordination.writes(group),
      edit: coordination.writes(group),
      leave: coordination.writes(group),
      assignmentAfter: coordination.reads(group),
    },
    reports: { acknowledge: coordination.writes(group), report: coordination.writes(group) },
  },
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
    get: namespaces.reads(() => []),
    list: namespaces.reads(() => []),
  },
  backups: {
    restore: operator.writes(all),
    open: operator.reads(all),
    status: operator.reads(all),
  },
} satisfies Rules<Catalog>

export const TABLE = {
  instances,
  catalog,
  sentinel: {
    beat: sentinel.writes(({ app }) => app),
    remove: sentinel.writes(itself),
    find: sentinel.reads(itself),
    names: sentinel.reads(all),
  },
  // These only compute from a group that the caller has read.
  coordinator: { node: FACT, planOf: OPEN, countsOf: OPEN },
  cluster: {
    hasOthers: FACT,
    removeMember: operator.writes(itself),
    removeZone: operator.writes(itself),
    status: operator.reads(all),
    members: operator.reads(all),
    zones: operator.reads(all),
  },
  catalogMembers: {
    mark: FACT,
    own: FACT,
    isSecretRequired: FACT,
    add: operator.writes(({ id }) => id),
    promote: operator.writes(itself),
    remove: operator.writes(itself),
    transfer: operator.writes(all),
    recover: operator.writes(all),
  },
  diagnose: operator.reads(all),
  metrics: { text: area('metrics').reads(all) },
} satisfies Rules<Planes>

function keysOf({ compares, then, otherwise }: Txn): readonly Touched[] {
  const compared = compares.map((one) => ('key' in one ? one.key : below(one.prefix)))
  return [...compared, ...[...then, ...otherwise].map(keyOf)]
}

function keyOf(operation: TxnOperation): Touched {
  if ('deletePrefix' in operation) return below(operation.deletePrefix.prefix)
  if ('put' in operation) return operation.put.key
  return 'get' in operation ? operation.get.key : operation.delete.key
}

function nsOf(operation: ResourceOperation): Touched {
  if ('add' in operation) return operation.add.ns
  return 'update' in operation ? operation.update.ns : operation.delete.ns
}
