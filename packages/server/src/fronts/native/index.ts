/**
 * The native API, under `/registry/v1`. A handler reads the request, calls a plane once and
 * presents the result; all rules are in the planes.
 *
 * @module
 */

import { API_BASE, HEADERS } from '@rollcall/protocol'
import { below, type Routes } from '../shared/front.ts'
import { mustBeReady } from '../shared/answer-failures.ts'
import { areSeparate } from '../shared/separate-catalogs.ts'
import { mustAccept } from './accepts.ts'
import { clusterRoutes } from './cluster/cluster-routes.ts'
import { consumerRoutes, serviceRoutes } from './instances/service-routes.ts'
import { principalRoutes, signInRoutes } from './cluster/access-routes.ts'
import { changeRoutes } from './change-routes.ts'
import { explainRoutes } from './instances/explain-routes.ts'
import { heartbeatRoutes } from './instances/heartbeat-routes.ts'
import { instanceRoutes } from './instances/instance-routes.ts'
import { machineInstanceRoutes } from './instances/machine-instance-routes.ts'
import { mustCheck } from './preconditions.ts'
import { prometheusRoutes } from './prometheus/index.ts'
import { registrationRoutes } from './instances/registration-routes.ts'
import { agentRuleRoutes, resourceRoutes } from './resources/resource-routes.ts'
import { backupRoutes } from './cluster/backup-routes.ts'
import { electionRoutes } from './coordination/election-routes.ts'
import { groupRoutes } from './coordination/group-routes.ts'
import { holderRoutes } from './coordination/holder-routes.ts'
import { kvHistoryRoutes } from './kv/kv-history-routes.ts'
import { kvRoutes } from './kv/kv-routes.ts'
import { leaseRoutes } from './coordination/lease-routes.ts'
import { lockRoutes } from './coordination/lock-routes.ts'
import { historyRoutes } from './resources/history-routes.ts'
import { namespaceRoutes } from './resources/namespace-routes.ts'
import { resourceBulkRoutes } from './resources/resource-bulk-routes.ts'
import { searchRoutes } from './resources/search-routes.ts'
import { appRoutes } from './sentinel/app-routes.ts'
import { txnRoutes } from './kv/txn-routes.ts'
import { typeRoutes } from './resources/type-routes.ts'
import { machineRoutes } from './sentinel/machine-routes.ts'
import { ruleRoutes } from './sentinel/rule-routes.ts'

const READS: ReadonlySet<string> = new Set(['GET', 'HEAD'])

export const nativeRoutes = below(API_BASE, async (api, options) => {
  api.addHook('onRequest', (request, _reply, done) => {
    mustAccept(request)
    mustCheck(request)
    done()
  })
  await api.register(clusterRoutes, options)
  await api.register(signInRoutes, options)
  await api.register(async (ready) => {
    mustBeReady(ready, options.readiness)
    await ready.register(instanceRoutes, options)
    await ready.register(machineInstanceRoutes, options)
    await ready.register(heartbeatRoutes, options)
    await ready.register(serviceRoutes, options)
    await ready.register(registrationRoutes, options)
    await ready.register(explainRoutes, options)
    await ready.register(consumerRoutes)
    await ready.register(changeRoutes, options)
    await ready.register(principalRoutes, options)
    await ready.register(prometheusRoutes, options)
    await ready.register(catalogRoutes, options)
  })
})

/** The routes of the catalog, and the headers that their answers share. */
const catalogRoutes: Routes = async (app, options) => {
  app.addHook('onSend', async ({ method, operations }, reply) => {
    const isWritten = !READS.has(method) && reply.statusCode < 400
    if (isWritten && areSeparate(operations)) void reply.header(HEADERS.catalog, 'local')
    // Errors carry the revision too: after a conflict, the client reads again from this revision
    // on.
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
  await app.register(historyRoutes, options)
  await app.register(searchRoutes, options)
  await app.register(agentRuleRoutes)
  await app.register(appRoutes, options)
  await app.register(ruleRoutes, options)
  await app.register(machineRoutes)
}
