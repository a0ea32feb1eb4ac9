/**
 * A node that runs its checks against scripted targets, and callers of Consul's API on any address.
 *
 * @module
 */

import { start } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import type { ConsulEntry } from '../../fronts/consul/entry.ts'
import { setUpApp, type AppSetUp } from '../app-harness.ts'
import { scriptedTargets } from '../instances/persistent-harness.ts'
import type { PlanesHarness } from '../planes-harness.ts'

/** What a default Spring application sends. */
export function spring(host: string, more: object = {}): object {
  const Check = { Interval: '10s', HTTP: `http://${host}:8080/actuator/health`, Header: {} }
  const service = { ID: 'orders-8080', Name: 'orders', Address: host, Port: 8080 }
  return { ...service, Tags: [], Meta: { secure: 'false' }, Check, ...more }
}

export async function setUpConsulAgent(more: AppSetUp = {}) {
  const targets = scriptedTargets()
  const addressesOf = (name: string) => Promise.resolve([targets.names.get(name) ?? []].flat())
  const t = await setUpApp({
    fronts: ['consul'],
    ...more,
    persistent: { prober: targets, addressesOf },
  })
  t.cluster.hidesOthers = true
  const running = [start(t.persistent), start(t.plane), start(t.consul)]
  const from = callersOf(t.app)
  const health = async (name = 'orders') =>
    (await from('10.9.9.9').read(`health/service/${name}`)) as ConsulEntry[]
  return {
    ...t,
    targets,
    from,
    health,
    ...timeAndInstancesOf(t),
    async checks(name = 'orders') {
      const checks = (await health(name)).flatMap(({ Checks }) => Checks)
      const own = checks.filter(({ CheckID }) => CheckID !== 'serfHealth')
      return own.map(({ CheckID, Status }) => `${CheckID} ${Status}`).sort()
    },
    async [Symbol.asyncDispose]() {
      for (const part of running) await part[Symbol.asyncDispose]()
      await t[Symbol.asyncDispose]()
    },
  }
}

/** Returns a function that creates a caller of Consul's API with an address and headers. */
export function callersOf(app: FastifyInstance) {
  return (remoteAddress: string, headers: Readonly<Record<string, string>> = {}) => {
    const send = async (method: 'GET' | 'PUT', path: string, body?: unknown) => {
      const payload = typeof body === 'string' ? body : JSON.stringify(body)
      const request = { method, url: `/v1/${path}`, remoteAddress, headers }
      const answer = await app.inject({ ...request, ...(body !== undefined && { payload }) })
      return { status: answer.statusCode, text: answer.payload }
    }
    return {
      put: (path: string, body?: unknown) => send('PUT', path, body),
      get: (path: string) => send('GET', path),
      read: async (path: string): Promise<unknown> => JSON.parse((await send('GET', path)).text),
      register: (body: unknown) => send('PUT', 'agent/service/register', body),
      deregister: (id = 'orders-8080') => send('PUT', `agent/service/deregister/${id}`),
    }
  }
}

export function timeAndInstancesOf(t: PlanesHarness) {
  return {
    /** The stored ids, with their status. */
    stored: (service = 'orders') =>
      [...t.plane.snapshot({ env: 'default', service }).instances]
        .map(({ id, record }) => `${id} ${record.override?.value ?? record.content.status}`)
        .sort(),
    async pass(ms: number) {
      for (let left = ms; left > 0; left -= 1_000) {
        await t.clock.advance(Math.min(left, 1_000))
        await t.catalog.clock.advance(0)
      }
    },
  }
}
