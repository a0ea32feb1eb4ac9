/**
 * The native API, under `/registry/v1`. A handler reads the request, calls a plane once and
 * presents the result; all rules are in the planes.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { mustAccept } from './accepts.ts'
import { catalogRoutes } from './catalog-routes.ts'
import { clusterRoutes } from './cluster/cluster-routes.ts'
import { consumerRoutes, serviceRoutes } from './instances/service-routes.ts'
import { principalRoutes, signInRoutes } from './cluster/access-routes.ts'
import { explainRoutes } from './instances/explain-routes.ts'
import { heartbeatRoutes } from './instances/heartbeat-routes.ts'
import { instanceRoutes } from './instances/instance-routes.ts'
import type { NativeOptions } from './options.ts'
import { mustCheck } from './preconditions.ts'
import { prometheusRoutes } from './prometheus/index.ts'
import { registrationRoutes } from './instances/registration-routes.ts'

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
        await ready.register(principalRoutes, options)
        await ready.register(prometheusRoutes, options)
        await ready.register(catalogRoutes, options)
      })
    },
    { prefix: API_BASE },
  )
}
