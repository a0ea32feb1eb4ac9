/**
 * Consul's routes without the rest of the server. Adding them takes longer than most tests, so all
 * tests share them, and each request is served with the parts of the latest test.
 *
 * @module
 */

import { fastify, type FastifyInstance } from 'fastify'
import { consulRoutes } from '../../fronts/consul/index.ts'
import { recordingLog } from '../../testing/observers/recording-log.ts'
import type { ConsulOptions } from '../../fronts/consul/options.ts'
import type { Operations } from '../../operations/index.ts'

export interface FrontParts extends Omit<
  ConsulOptions,
  'version' | 'limits' | 'log' | 'consulInt32Folder'
> {
  /** The token of a request is the name of its principal. */
  readonly operationsAs: (principal: string, address: string) => Operations
}

let latest: FrontParts
let app: Promise<FastifyInstance> | undefined

export function frontOf(parts: FrontParts): Promise<FastifyInstance> {
  latest = parts
  return (app ??= createFront())
}

async function createFront(): Promise<FastifyInstance> {
  const front = fastify()
  front.decorateRequest('operations')
  front.addHook('onRequest', (request, _reply, done) => {
    request.operations = latest.operationsAs(String(request.headers['x-consul-token']), request.ip)
    done()
  })
  await front.register(consulRoutes, {
    version: '0.0.0-test',
    limits: { catalogBodyMaxBytes: 1_024, waitMaxMs: 1_000 },
    consul: ofLatest('consul'),
    readiness: ofLatest('readiness'),
    answers: ofLatest('answers'),
    waits: ofLatest('waits'),
    clock: ofLatest('clock'),
    log: recordingLog().log,
  })
  return front
}

/** Returns an object whose methods are those of a part of the latest test. */
function ofLatest<Name extends keyof FrontParts>(name: Name): FrontParts[Name] {
  const get = (_: object, method: string): unknown =>
    (Reflect.get(latest[name], method) as () => unknown).bind(latest[name])
  return new Proxy({}, { get }) as FrontParts[Name]
}
