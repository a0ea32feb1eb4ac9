/**
 * A registrar with a fake clock, connected to a scripted node.
 *
 * @module
 */

import type { HeartbeatItem, RegisterBody } from '@rollcall/protocol'
import { silentLog, start, type Logger } from '@rollcall/runtime'
import {
  FakeClock,
  instanceOf,
  StandIn,
  until,
  type Script,
  type Seen,
} from '@rollcall/runtime/testing'
import { Registrar, RollcallClient, type Registration } from '../index.ts'
import { json, pathOf, problem } from './stand-in.ts'

export const SESSION = 1_700_000_000_000
// Fake time runs ahead of the sockets, which must not cause timeouts.
export const PATIENT_MS = 3_600_000
export const PATH = '/registry/v1/services/orders/instances/'
export const HEARTBEATS = '/registry/v1/heartbeats'
export const BULK = '/registry/v1/instances'

/** Answers like a healthy node in env prod and zone z1, without registration in bulk. */
export const healthy: Script = (seen, response) => {
  const { method, body } = seen
  if (method === 'DELETE') response.writeHead(204).end()
  else if (pathOf(seen) === BULK) problem(response, 405, { code: 'method_not_allowed' })
  else if (pathOf(seen) === HEARTBEATS) {
    json(response, 200, { renewed: itemsOf(seen).length, missing: [], superseded: [] })
  } else {
    const { ttlMs = 90_000 } = body as RegisterBody
    json(response, 201, instanceOf({ id: pathOf(seen).slice(PATH.length), ttlMs }))
  }
}

export const itemsOf = (seen: Seen | undefined) =>
  (seen?.body as { instances: HeartbeatItem[] } | undefined)?.instances ?? []

export function registrationOf(id: string, body: Partial<Registration['body']> = {}): Registration {
  return { service: 'orders', id, body: { addresses: ['http://h:80'], ...body } }
}

export async function setUp(script: Script = healthy, log: Logger = silentLog) {
  const far = await StandIn.open(script)
  const clock = new FakeClock(SESSION)
  const client = new RollcallClient({ servers: [far.url], clock, timeoutMs: PATIENT_MS })
  const registered: string[] = []
  const lost: string[] = []
  const registrar = new Registrar({
    client,
    clock,
    log,
    random: () => 0,
    onRegistered: ({ id, body }) => registered.push(`${id} ${body.version ?? ''}`.trim()),
    onLost: ({ id }, { code }) => lost.push(`${id} ${code}`),
  })
  const running = start(registrar)
  running.ended.catch(() => {})
  return {
    far,
    clock,
    registrar,
    running,
    registered,
    lost,
    puts: (id: string) => far.asked('PUT', PATH + id),
    cancels: (id: string) => far.asked('DELETE', PATH + id),
    renewals: () => far.asked('POST', HEARTBEATS),
    /** Polls in real time and advances the fake time by `stepMs` after each failed check. */
    until: (what: string, holds: () => boolean, stepMs = 0) =>
      until(what, async () => {
        if (holds()) return true
        if (stepMs > 0) await clock.advance(stepMs)
        return undefined
      }),
    async [Symbol.asyncDispose]() {
      await client.close()
      await running[Symbol.asyncDispose]()
      await far[Symbol.asyncDispose]()
    },
  }
}
