/**
 * The HTTP API of Consul, under `/v1`, for its existing clients. `docs/reference/consul.md` lists the
 * differences from the original.
 *
 * @module
 */

import type { FastifyInstance } from 'fastify'
import { answerFailures } from '../shared/answer-failures.ts'
import { takeAnyBody } from '../shared/requests/body-parsers.ts'
import { below } from '../shared/front.ts'
import { addAgentReads } from './registrations/agent-reads.ts'
import { addAgentRoutes } from './registrations/agent-routes.ts'
import { sendFailure } from './answers.ts'
import { addCatalogWrites } from './registrations/catalog-writes.ts'
import { keepHeaderSpelling } from './headers.ts'
import { addKvRoutes } from './keys/kv-routes.ts'
import { addListRoutes } from './lists/list-routes.ts'
import type { ConsulOptions } from './options.ts'
import { indentOnRequest, isPretty } from './pretty.ts'
import { hasOddSlashes, redirectOddSlashes, refuseOtherRoutes } from './other-paths.ts'
import { addSessionRoutes } from './keys/session-routes.ts'
import { addStatusRoutes } from './status-routes.ts'
import { addTxnRoute } from './keys/txn-route.ts'

export { sendFailure as sendConsulFailure } from './answers.ts'

export const consulRoutes = below<ConsulOptions>('/v1', (api, options) => {
  takeAnyBody(api, 'bytes')
  addHooks(api, options)
  answerFailures(api, options.readiness, (reply, { failure }) => sendFailure(reply, failure))
  addListRoutes(api, options)
  addStatusRoutes(api, options)
  addAgentRoutes(api, options)
  addAgentReads(api, options)
  addCatalogWrites(api, options)
  addKvRoutes(api, options)
  addTxnRoute(api, options)
  addSessionRoutes(api, options)
  refuseOtherRoutes(api)
})

function addHooks(api: FastifyInstance, { clock }: ConsulOptions): void {
  redirectOddSlashes(api)
  keepHeaderSpelling(api)
  indentOnRequest(api, clock)
  api.addHook('onRoute', ({ config }) => {
    if (config?.frequent) config.frequent.needsHooks = (url) => isPretty(url) || hasOddSlashes(url)
  })
}
