/**
 * Creates the servers of a node. All of them call the same operations.
 *
 * @module
 */

import type { FastifyInstance } from 'fastify'
import { SentinelHistories, type WorkingMemory } from '../bridges/index.ts'
import { createApp, type AppOptions } from '../fronts/app.ts'
import type { TrafficPlans } from '../fronts/bilibili/index.ts'
import type { NacosGrpc } from '../fronts/nacos/grpc/index.ts'
import type { AnswerCache } from '../fronts/shared/answers/answer-cache.ts'
import { ConnectionRoom } from '../http/connections/connection-room.ts'
import type { ServiceOrder } from '../http/order/service-order.ts'
import type { Readiness } from '../http/readiness.ts'
import type { Waiters } from '../http/waiters.ts'
import { createOperations, healthOf, type Planes } from '../operations/index.ts'
import { SERVER_VERSION } from '../version.ts'
import { admissionOf, type AccessFile, type AdmissionOptions } from './access/access.ts'
import type { certificateSource } from './cluster.ts'
import { DASHBOARD_FOLDER } from './dashboard-folder.ts'
import type { NodeFiles } from './gauges.ts'
import type { NodeParts } from './parts.ts'
import { openDns, openNacos } from './ports.ts'

/** The state that the servers share with the other parts of the node. Creating it needs no I/O. */
export interface Serving {
  readonly readiness: Readiness
  readonly order: ServiceOrder
  readonly workingMemory: WorkingMemory
  readonly waiters: Waiters
  readonly answers: AnswerCache
  readonly trafficPlans: TrafficPlans
  readonly certificate: ReturnType<typeof certificateSource>
}

export type ServerParts = NodeParts &
  Serving &
  AdmissionOptions &
  Omit<Planes, 'health' | 'metrics' | 'sentinelHistory'> &
  Pick<AppOptions, 'consul' | 'metrics'> &
  Required<Pick<AppOptions, 'peers'>> & {
    readonly access: AccessFile | undefined
    readonly tls: NodeFiles['tls']
  }

export interface Servers {
  /** The HTTP server, which does not listen yet. The other servers close with it. */
  readonly app: FastifyInstance
  readonly nacos: NacosGrpc | undefined
}

/** Creates the HTTP server, and opens the ports for DNS and for Nacos' gRPC. */
export async function createServers(parts: ServerParts): Promise<Servers> {
  const { config, random } = parts
  const sentinelHistory = await SentinelHistories.open(config.sentinel, parts)
  const health: Planes['health'] = () => healthOf(parts.cluster)
  const operationsOf = createOperations({ ...parts, sentinelHistory, health })
  const options = appOptionsOf(parts, operationsOf)
  const app = await createApp(options)
  app.addHook('onClose', async () => sentinelHistory[Symbol.dispose]())
  try {
    const dns = await openDns({ ...parts, operationsOf })
    if (dns) app.addHook('onClose', async () => dns[Symbol.asyncDispose]())
    return { app, nacos: await openNacos(app, { ...options, config, random }) }
  } catch (error) {
    await app.close()
    throw error
  }
}

function appOptionsOf(parts: ServerParts, operationsOf: AppOptions['operationsOf']): AppOptions {
  const { config, clock, log, metrics, workingMemory, instances, tls } = parts
  return {
    node: config.id,
    version: SERVER_VERSION,
    dashboardFolder: DASHBOARD_FOLDER,
    ...admissionOf(config, parts.access, parts),
    tls: tls && { files: tls, allowsPlain: config.tlsAllowPlain },
    audit: parts.audit,
    readiness: parts.readiness,
    waiters: parts.waiters,
    order: parts.order,
    room: new ConnectionRoom({
      max: config.limits.connectionsMax,
      memory: workingMemory.shareOf('connections'),
      metrics,
      clock,
      log,
    }),
    workingMemory,
    answers: parts.answers,
    certificate: parts.certificate,
    limits: config.limits,
    clock,
    log,
    metrics,
    trafficPlans: parts.trafficPlans,
    peers: parts.peers,
    operationsOf,
    consul: parts.consul,
    consulInt32Folder: config.consulInt32Folder,
    sinceStallMs: () => instances.sinceStallMs(),
  }
}
