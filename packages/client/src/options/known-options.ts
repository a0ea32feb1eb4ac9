/**
 * The options of each call of the client. The compiler compares them with the types of the calls.
 *
 * @module
 */

import type { Logger } from '@rollcall/runtime'
import type { Backups } from '../backups/backups.ts'
import type { CommonClient } from '../common-client.ts'
import type { Sentinel } from '../sentinel.ts'
import { _, checkCalls, only, VALUE, type Table } from './unknown-options.ts'

type Client = CommonClient & { readonly backups: Backups; readonly sentinel: Sentinel }

const SIGNAL = only('signal')
const READ = only('consistency', 'minRevision', 'signal')
const WRITE = only('idempotencyKey', 'signal')
const COMPARED = only(...WRITE.names, 'ifRevision')
const PAGE = ['limit', 'cursor'] as const
const BY_PREFIX = only(...READ.names, 'prefix')
const PAGE_BY_PREFIX = only(...BY_PREFIX.names, ...PAGE)
const FILTERS = ['env', 'zone', 'status', 'tag', 'version', 'metadata'] as const
const SEARCH = [...READ.names, 'value', 'key', 'mode', 'where', 'type', 'ns'] as const

export const COMMON_CALLS: Table<CommonClient> = {
  register: [_, _],
  registerMany: [_],
  renew: [_, only('session', 'content')],
  renewMany: [_],
  patch: [_, _],
  cancel: [_, only('session')],
  services: [only(...FILTERS, 'prefix', ...PAGE)],
  everyService: [only(...FILTERS, 'prefix')],
  service: [_, only(...FILTERS, 'near', 'after', 'waitMs', 'signal')],
  instance: [_],
  // Programs pass an instance, with all its fields.
  explain: [_],
  timeline: [_, only('env', 'at', 'since')],
  changes: [
    only('since', 'until', 'kind', 'person', 'service', 'env', 'machine', 'key', 'prefix', ...PAGE),
  ],
  consumers: [_, only('env', 'limit')],
  dependencies: [_, only('env')],
  clusterAudit: [
    only(
      'person',
      'principal',
      'name',
      'area',
      'env',
      'since',
      'until',
      'refused',
      'limit',
      'cursor',
    ),
  ],
  protect: [_, _, only('env')],
  txn: [only('compares', 'then', 'otherwise'), WRITE],
  search: [only(...SEARCH, ...PAGE)],
  everyHit: [only(...SEARCH)],
  watch: [only(...FILTERS, 'services', 'after', 'known', 'signal')],
  overview: [SIGNAL],
}

const KEYS = [...BY_PREFIX.names, 'keysOnly', 'contains', 'valueContains', 'details'] as const

const KV: Table<Client['kv']> = {
  get: [_, READ],
  put: [_, VALUE, only(...COMPARED.names, 'lease')],
  delete: [_, COMPARED],
  deletePrefix: [_, WRITE],
  list: [only(...KEYS, ...PAGE, 'separator')],
  every: [only(...KEYS)],
  history: [_, READ],
  watchers: [_, only('limit')],
  version: [_, _, READ],
  rollback: [_, only('to', 'ifRevision', 'signal')],
  watch: [only('key', 'prefix', 'from', 'signal')],
}

const LEASES: Table<Client['leases']> = {
  grant: [only('ttlMs', 'name'), WRITE],
  get: [_, READ],
  list: [only(...READ.names, 'name', ...PAGE)],
  every: [only(...READ.names, 'name')],
  keepAlive: [_, only('timeoutMs', 'signal')],
  keepAliveMany: [_, only('timeoutMs', 'signal')],
  revoke: [_, SIGNAL],
}

const HOLDERS: Table<Client['holders']> = {
  list: [only(...READ.names, 'name', 'kind', 'owner', ...PAGE)],
  every: [only(...READ.names, 'name', 'kind', 'owner')],
  keys: [only(...PAGE_BY_PREFIX.names, 'session')],
  everyKey: [only(...BY_PREFIX.names, 'session')],
  session: [_, READ],
  endSession: [_, SIGNAL],
  endAll: [only('owner', 'kind'), SIGNAL],
}

const ELECTIONS: Table<Client['elections']> = {
  campaign: [_, only('candidate', 'lease', 'value', 'waitMs', 'signal')],
  proclaim: [_, _, WRITE],
  resign: [_, _, WRITE],
  get: [_, READ],
  watch: [_, SIGNAL],
  list: [PAGE_BY_PREFIX],
  every: [BY_PREFIX],
}

const LOCKS: Table<Client['locks']> = {
  acquire: [_, only('owner', 'lease', 'waitMs', 'keepsPlace', 'signal')],
  release: [_, _, WRITE],
  get: [_, READ],
  check: [_, _, SIGNAL],
  list: [PAGE_BY_PREFIX],
  every: [BY_PREFIX],
}

const GROUPS: Table<Client['groups']> = {
  put: [_, _, COMPARED],
  get: [_, READ],
  list: [PAGE_BY_PREFIX],
  every: [BY_PREFIX],
  delete: [_, only(...WRITE.names, 'force')],
  shards: [_, only(...READ.names, 'unassigned', ...PAGE)],
  everyShard: [_, only(...READ.names, 'unassigned')],
  join: [_, _, WRITE],
  edit: [_, _, WRITE],
  leave: [_, only('returns', 'signal')],
  assignment: [_, only('after', 'waitMs', 'signal')],
  acknowledge: [_, _, SIGNAL],
  report: [_, _, SIGNAL],
  saveCheckpoint: [_, only('shard', 'token', 'data', 'sequence'), SIGNAL],
  checkpoint: [_, _, READ],
  deleteCheckpoint: [_, _, WRITE],
}

const NAMESPACES: Table<Client['namespaces']> = {
  get: [_, only(...READ.names, 'depth')],
  create: [_, _, WRITE],
  change: [_, _, WRITE],
  delete: [_, WRITE],
  watch: [only('path', 'from', 'signal')],
}

const CHANGE = only(...WRITE.names, 'change', 'undoes')

const RESOURCES: Table<Client['resources']> = {
  list: [only(...READ.names, 'type', 'ns', 'template', ...PAGE)],
  every: [only(...READ.names, 'type', 'ns', 'template')],
  rows: [_, READ],
  agentRules: [_, only(...READ.names, 'after')],
  add: [_, _, CHANGE],
  replace: [_, _, only(...CHANGE.names, 'ifRevision')],
  merge: [_, _, only(...CHANGE.names, 'ifRevision')],
  delete: [_, CHANGE],
  batch: [_, _, only(...CHANGE.names, 'template')],
  check: [_, _, SIGNAL],
  placements: [_, SIGNAL],
  move: [_, _, CHANGE],
  copy: [_, _, CHANGE],
  history: [only(...READ.names, ...PAGE, 'type', 'name', 'ns')],
  change: [_, only(...READ.names, ...PAGE)],
  purge: [_, SIGNAL],
}

const TYPES: Table<Client['types']> = {
  list: [only(...READ.names, ...PAGE)],
  every: [READ],
  get: [_, READ],
  put: [_, _, WRITE],
  delete: [_, WRITE],
}

const BACKUPS: Table<Client['backups']> = {
  read: [only('mayBeStale', 'signal')],
  restore: [_, only('ns', 'dryRun', 'consulServices', 'signal')],
}

const SENTINEL: Table<Client['sentinel']> = {
  list: [only('search', 'signal', ...PAGE)],
  every: [only('search', 'signal')],
  get: [_, READ],
  rules: [_, READ],
  putRules: [_, _, COMPARED],
  deleteRules: [_, COMPARED],
  history: [_, READ],
  rollback: [_, only(...COMPARED.names, 'to')],
  adopt: [_, _, WRITE],
  removeMachine: [_, _, only('signal')],
  removeUnhealthy: [_, only('signal')],
  heldRules: [_, only('signal')],
  resources: [_, only('search', 'limit', 'signal')],
  activity: [_, only('view', 'machine', 'search', 'resource', 'sort', 'order', 'limit', 'signal')],
  metrics: [_, only('search', 'limit', 'resource', 'signal')],
  metricsHistory: [_, only('sinceMs', 'search', 'limit', 'resource', 'signal')],
}

const MACHINES: Table<Client['machines']> = {
  // Programs pass an instance, with all its fields.
  of: [_],
  drain: [_, only('holdMs', 'reason', 'onlyWritable')],
  undrain: [_, only('onlyWritable', 'allHolds', 'reason')],
}

/** Makes the calls of `client.kv` and of the other groups check their options. */
export function checkGroupsOfCalls(client: Client, log: Logger | undefined): void {
  checkCalls(client.kv, KV, { path: 'kv.', log })
  checkCalls(client.kv.retention, { list: [READ] }, { path: 'kv.retention.', log })
  checkCalls(
    client.kv.syntax,
    { list: [READ], set: [_, only('strict')] },
    { path: 'kv.syntax.', log },
  )
  checkCalls(client.leases, LEASES, { path: 'leases.', log })
  checkCalls(client.holders, HOLDERS, { path: 'holders.', log })
  checkCalls(client.elections, ELECTIONS, { path: 'elections.', log })
  checkCalls(client.locks, LOCKS, { path: 'locks.', log })
  checkCalls(client.groups, GROUPS, { path: 'groups.', log })
  checkCalls(client.namespaces, NAMESPACES, { path: 'namespaces.', log })
  checkCalls(client.resources, RESOURCES, { path: 'resources.', log })
  checkCalls(client.types, TYPES, { path: 'types.', log })
  checkCalls(client.machines, MACHINES, { path: 'machines.', log })
  checkCalls(client.backups, BACKUPS, { path: 'backups.', log })
  checkCalls(client.sentinel, SENTINEL, { path: 'sentinel.', log })
}
