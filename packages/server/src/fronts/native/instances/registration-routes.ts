/**
 * Registrations in bulk.
 *
 * @module
 */

import {
  checkLimit,
  LIMITS,
  RegistryError,
  type RegistrationItem,
  type RegistrationResult,
} from '@rollcall/protocol'
import { inSlices } from '@rollcall/runtime'
import { problemOf } from '../../../http/problem.ts'
import { logRefusal } from '../../../http/callers/refusal-log.ts'
import {
  directAddress,
  isDefinition,
  toWrite,
  toWriteSome,
  type RegisteredInstance,
} from '../../../operations/index.ts'
import { route, type RequestTo } from '../../shared/declared-routes.ts'
import { presentInstance } from '../../shared/answers/present-instance.ts'
import type { Routes } from '../../shared/front.ts'

type Request = RequestTo<'PUT /instances'>

export const registrationRoutes: Routes = async (app, { clock, log }) => {
  route(app, 'PUT /instances', async (request) => {
    const items = request.body.instances
    checkLimit('registrations in one request', LIMITS.registrationsMax, items.length)
    const { operations } = request
    const { place } = operations.instances
    const needs = items.map(({ service, env = place.env }) => toWrite({ service, env }))
    operations.demand('instances.register', needs.length > 0 ? needs : [toWriteSome('services')])
    const refusal = (error: unknown): RegistrationResult => {
      if (!(error instanceof RegistryError)) throw error
      logRefusal(log, request.raw, error)
      const problem = problemOf(error)
      return { status: problem.status, problem }
    }
    const results: RegistrationResult[] = []
    const defining: Promise<unknown>[] = []
    await inSlices(clock, items.entries(), ([at, item]) => {
      if (isDefinition(item)) {
        const defined = define(request, item).catch(refusal)
        defining.push(defined.then((result) => (results[at] = result)))
        return
      }
      try {
        results[at] = register(request, item)
      } catch (error) {
        results[at] = refusal(error)
      }
    })
    await Promise.all(defining)
    const refused = results.filter(({ problem }) => problem).length
    if (refused > 0) await operations.ownLimits.delayRefusal()
    return { refused, results }
  })
}

function register(request: Request, item: RegistrationItem): RegistrationResult {
  const { instances } = request.operations
  const { service, id, env = instances.place.env, zone, session, discovery } = item
  const ref = { env, service, zone, id }
  return resultOf(
    request,
    instances.register({ ref, facts: item, session, discovery, protocol: 'native' }),
  )
}

async function define(request: Request, item: RegistrationItem): Promise<RegistrationResult> {
  const { instances, persistent } = request.operations
  const { service, id, env = instances.place.env, zone, ...body } = item
  const from = directAddress(request.socket.remoteAddress, request.headers)
  const ref = { env, service, zone, id }
  return resultOf(request, await persistent.register({ ref, body, from, protocol: 'native' }))
}

function resultOf(request: Request, { created, instance }: RegisteredInstance): RegistrationResult {
  const status = created ? 201 : 200
  const contentVersion = instance.record.content.contentVersion.at
  if (request.query.full !== '1') return { status, contentVersion }
  return { status, contentVersion, instance: presentInstance(instance) }
}
