/**
 * Routes for the machines of a Sentinel application: checking whether they have the stored rules,
 * adopting the rules that a machine has, and removing machines.
 *
 * @module
 */

import {
  isGatewayKind,
  RegistryError,
  SENTINEL_RULE_KINDS,
  type SentinelAdoption,
} from '@rollcall/protocol'
import type { FastifyPluginAsync, FastifyReply } from 'fastify'
import { route, type RequestTo } from '../../shared/declared-routes.ts'
import { mustShareRules } from '../../shared/separate-catalogs.ts'
import { readRoute, tellWritten } from '../catalog-reads.ts'

/** These errors concern only one kind of rule, so the other kinds are still adopted. */
const OF_ONE_KIND = ['invalid_argument', 'limit_exceeded', 'revision_conflict']

export const machineRoutes: FastifyPluginAsync = async (app) => {
  readRoute(app, 'GET /sentinel/apps/{app}', ({ operations, params }) =>
    operations.sentinelMachines.show(params.app),
  )

  route(app, 'POST /sentinel/apps/{app}/adopt', { preHandler: mustShareRules, handle: adopt })

  route(app, 'GET /sentinel/apps/{app}/rules/{kind}/held', async ({ operations, params }) => {
    const query = { app: params.app, kinds: [params.kind] }
    const { machine, kinds } = await operations.sentinelMachines.held(query)
    const [found] = kinds
    if (found && 'rules' in found) return { machine, rules: [...found.rules] }
    const message = `The rules of ${machine} cannot be read: ${found?.reason}.`
    throw new RegistryError('unavailable', message)
  })

  route(app, 'DELETE /sentinel/apps/{app}/machines/{machine}', async ({ operations, params }) => ({
    app: params.app,
    removed: await operations.sentinel.removeById(params.app, params.machine),
  }))

  route(app, 'DELETE /sentinel/apps/{app}/unhealthy-machines', async ({ operations, params }) => ({
    app: params.app,
    removed: await operations.sentinel.removeUnhealthy(params.app),
  }))
}

async function adopt(
  request: RequestTo<'POST /sentinel/apps/{app}/adopt'>,
  reply: FastifyReply,
): Promise<SentinelAdoption> {
  const { operations, params, body } = request
  const { app } = params
  operations.demand('catalog.sentinelRules.put', [{ area: 'sentinel', may: 'write', name: app }])
  const kinds = SENTINEL_RULE_KINDS.filter((kind) => body.kinds?.includes(kind) ?? true)
  const held = await operations.sentinelMachines.held({ app, machine: body.machine, kinds })
  const adoption: SentinelAdoption = { machine: held.machine, adopted: [], skipped: [] }
  const options = { ifRevision: body.replace === true ? undefined : 0 }
  for (const found of held.kinds) {
    const { kind } = found
    const isLacking = 'reason' in found && found.lacksModule === true && found.isUnread !== true
    // Most machines are not gateways, so missing gateway rules are not reported when all kinds are
    // adopted.
    if (isLacking && isGatewayKind(kind) && !body.kinds) continue
    const skip = (reason: string, failed = false) => adoption.skipped.push({ kind, reason, failed })
    if ('reason' in found) skip(found.reason, found.lacksModule !== true)
    else if (found.rules.length === 0 && !body.kinds) skip('the machine has none')
    else {
      try {
        const written = await operations.catalog.sentinelRules.put(
          { app, kind },
          found.rules,
          options,
        )
        tellWritten(reply, written)
        const { revision = 0, rules = [] } = written.stored ?? {}
        adoption.adopted.push({ app, kind, revision, rules: [...rules] })
      } catch (error) {
        if (!(error instanceof RegistryError && OF_ONE_KIND.includes(error.code))) throw error
        const isStored = error.code === 'revision_conflict'
        skip(
          isStored ? 'rules are already stored; "replace" overwrites them' : error.message,
          !isStored,
        )
      }
    }
  }
  return adoption
}
