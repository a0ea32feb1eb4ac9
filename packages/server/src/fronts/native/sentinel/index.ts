/**
 * The applications of Alibaba Sentinel, under `/sentinel`.
 *
 * @module
 */

import type { FastifyPluginAsync } from 'fastify'
import { appRoutes, type AppRoutesOptions } from './app-routes.ts'
import { machineRoutes } from './machine-routes.ts'
import { ruleRoutes, type RuleRoutesOptions } from './rule-routes.ts'

export const sentinelRoutes: FastifyPluginAsync<AppRoutesOptions & RuleRoutesOptions> = async (
  app,
  options,
) => {
  await app.register(appRoutes, options)
  await app.register(ruleRoutes, options)
  await app.register(machineRoutes)
}
