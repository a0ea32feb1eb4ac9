/**
 * The native API, under `/registry/v1`. A handler reads the request, calls a plane once and
 * presents the result; all rules are in the planes.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import type { Logger } from '@rollcall/runtime'
import type { FastifyPluginAsync } from 'fastify'
import type { Readiness } from '../../http/readiness.ts'
import type { AnswerCache } from '../shared/answers/answer-cache.ts'
import type { ServiceBodies } from '../shared/answers/service-bodies.ts'
import type { Waiters } from '../../http/waiters.ts'
import { mustAccept } from './accepts.ts'
import { catalogRoutes } from './catalog-routes.ts'
import { clusterRoutes } from './cluster/cluster-routes.ts'
import { consumerRoutes } from './instances/consumer-routes.ts'
import { principalRoutes, signInRoutes, type SignInOptions } from './cluster/access-routes.ts'
import { explainRoutes } from './instances/explain-routes.ts'
import { heartbeatRoutes } from './instances/heartbeat-routes.ts'
import { instanceRoutes } from './instances/instance-routes.ts'
import type { PollWaits } from '../shared/poll-waits.ts'
import { mustCheck } from './preconditions.ts'
import { prometheusRoutes, type PrometheusOptions } from './prometheus/index.ts'
import { registrationRoutes } from './instances/registration-routes.ts'
import { serviceRoutes } from './instances/service-routes.ts'

export interface NativeOptions extends PrometheusOptions, SignInOptions {
  readonly node: string
  readonly version: string
  readonly answers: AnswerCache
  readonly bodies: ServiceBodies
  readonly readiness: Readiness
  readonly waiters: Waiters
  readonly waits: PollWaits
  readonly log: Logger
  readonly limits: {
    readonly heartbeatsBodyMaxBytes: number
    readonly catalogBodyMaxBytes: number
    readonly restoreBodyMaxBytes: number
    readonly waitMaxMs: number
    readonly pageMax: number
  }
}

export const nativeRoutes: FastifyPluginAsync<NativeOptions> = async (app, options) => {
  const { readiness } = options

  await app.register(
    async (api) => {
      api.addHook('onRequest', (request, _reply, done) => {
        mustAccept(request)
        mustCheck(request)
        done()
      })
      await api.register(clusterRoutes, options)
      await api.register(signInRoutes, options)
      await api.register(async (ready) => {
        ready.addHook('onRequest', (_request, _reply, done) => {
          readiness.check()
          done()
        })
        await ready.register(instanceRoutes, options)
        await ready.register(heartbeatRoutes, options)
        await ready.register(serviceRoutes, options)
        await ready.register(registrationRoutes, options)
        await ready.register(explainRoutes, options)
        await ready.register(consumerRoutes)
        await ready.register(principalRoutes, { limits: options.limits })
        await ready.register(prometheusRoutes, options)
        await ready.register(catalogRoutes, options)
      })
    },
    { prefix: API_BASE },
  )
}
