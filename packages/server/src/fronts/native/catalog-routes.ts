/**
 * The routes of the catalog, and the headers that their answers share.
 *
 * @module
 */

import { HEADERS } from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { areSeparate } from '../shared/separate-catalogs.ts'
import type { NativeOptions } from './options.ts'
import { agentRuleRoutes, resourceRoutes } from './resources/resource-routes.ts'
import { backupRoutes } from './cluster/backup-routes.ts'
import { electionRoutes } from './coordination/election-routes.ts'
import { groupRoutes } from './coordination/group-routes.ts'
import { holderRoutes } from './coordination/holder-routes.ts'
import { kvHistoryRoutes } from './kv/kv-history-routes.ts'
import { kvRoutes } from './kv/kv-routes.ts'
import { leaseRoutes } from './coordination/lease-routes.ts'
import { lockRoutes } from './coordination/lock-routes.ts'
import { namespaceRoutes } from './resources/namespace-routes.ts'
import { resourceBulkRoutes } from './resources/resource-bulk-routes.ts'
import { searchRoutes } from './resources/search-routes.ts'
import { appRoutes } from './sentinel/app-routes.ts'
import { txnRoutes } from './kv/txn-routes.ts'
import { typeRoutes } from './resources/type-routes.ts'
import { machineRoutes } from './sentinel/machine-routes.ts'
import { ruleRoutes } from './sentinel/rule-routes.ts'

const READS: ReadonlySet<string> = new Set(['GET', 'HEAD'])

export const catalogRoutes: FastifyPluginAsync<NativeOptions> = async (app, options) => {
  app.addHook('onSend', async ({ method, operations }, reply) => {
    const isWritten = !READS.has(method) && reply.statusCode < 400
    if (isWritten && areSeparate(operations)) void reply.header(HEADERS.catalog, 'local')
    // Errors carry it too: after a conflict, the client reads again from this revision on.
    if (reply.hasHeader(HEADERS.revision)) return
    void reply.header(HEADERS.revision, operations.catalog.status().viewRevision)
  })
  await app.register(kvRoutes, options)
  await app.register(kvHistoryRoutes)
  await app.register(txnRoutes, options)
  await app.register(leaseRoutes, options)
  await app.register(holderRoutes, options)
  await app.register(lockRoutes, options)
  await app.register(electionRoutes, options)
  await app.register(groupRoutes, options)
  await app.register(backupRoutes, options)
  await app.register(namespaceRoutes, options)
  await app.register(typeRoutes, options)
  await app.register(resourceRoutes, options)
  await app.register(resourceBulkRoutes, options)
  await app.register(searchRoutes, options)
  await app.register(agentRuleRoutes)
  await app.register(appRoutes, options)
  await app.register(ruleRoutes, options)
  await app.register(machineRoutes)
}
