/**
 * The applications of Alibaba Sentinel, under `/sentinel`.
 *
 * @module
 */

import type { FastifyPluginAsync } from 'fastify'
import { appListRoutes, type AppListOptions } from './app-list-routes.ts'
import { machineRoutes } from './machine-routes.ts'
import { ruleRoutes, type RuleRoutesOptions } from './rule-routes.ts'
import { trafficRoutes } from './traffic-routes.ts'

/** Each file declares its whole paths, which start with `/sentinel`. */
export const sentinelRoutes: FastifyPluginAsync<AppListOptions & RuleRoutesOptions> = async (
  app,
  options,
) => {
  await app.register(appListRoutes, options)
  await app.register(trafficRoutes)
  await app.register(ruleRoutes, options)
  await app.register(machineRoutes)
}
