/**
 * The HTTP API of Nacos' clients, below `/nacos`. `grpc/` has the listener for the other half of the
 * protocol, and `docs/reference/nacos.md` the differences from the original.
 *
 *      request ─▶ parameters ─┬─▶ naming/write-routes ─▶ writes, instance ─▶ the instance plane
 *                             ├─▶ naming/read-routes ─▶ lists ◀── host ◀───────┘
 *                             └─▶ config/ ⇄ the keys of the catalog
 *
 * @module
 */

import type { FastifyInstance } from 'fastify'
import { answerFailures } from '../shared/answer-failures.ts'
import { takeAnyBody } from '../shared/requests/body-parsers.ts'
import type { FrontOptions, Routes } from '../shared/front.ts'
import { addConfigRoutes } from './config/routes.ts'
import { sendNacosError } from './answers.ts'
import { addAdminList } from './naming/admin-list.ts'
import { addPrometheusRoutes } from './naming/prometheus-routes.ts'
import { addReadRoutes } from './naming/read-routes.ts'
import { addServiceRoutes } from './naming/service-routes.ts'
import { addWriteRoutes } from './naming/write-routes.ts'
import { addProbeRoutes } from './probes.ts'
import { refusalAt } from './refusals.ts'
import { addServerRoutes } from './server-routes.ts'

export { sendNacosError } from './answers.ts'

export const nacosRoutes: Routes = async (app, options) => {
  addProbeRoutes(app, options.readiness)
  const addRoutes = async (api: FastifyInstance): Promise<void> => {
    takeForms(api, options)
    answerFailures(api, options.readiness, (reply, { failure }) => sendNacosError(reply, failure))
    addServerRoutes(api)
    addWriteRoutes(api)
    addReadRoutes(api, options)
    addServiceRoutes(api, options.clock)
    addAdminList(api, options.clock)
    addPrometheusRoutes(api, options.clock)
    addConfigRoutes(api, options)
    api.setNotFoundHandler(({ url }) => {
      throw refusalAt(url)
    })
  }
  await app.register(addRoutes, { prefix: '/nacos' })
}

/**
 * Reads every body as a form, and authenticates the request afterwards if its token may be in the
 * form.
 */
function takeForms(api: FastifyInstance, { admit, operationsOf }: FrontOptions): void {
  takeAnyBody(api, 'text')
  api.addHook('preValidation', (request, reply, done) => {
    if (!request.hasAwaitedForm) done()
    else {
      admit(request, reply, (bug, caller) => {
        if (caller) request.operations = operationsOf(caller)
        done(bug)
      })
    }
  })
}
