/**
 * What a client with an instance, a session, a lock and a watch sends in each protocol. In the native
 * one, a lease is the session.
 *
 * @module
 */

import { API_BASE, type ChangeEvent, type SnapshotEvent } from '@rollcall/protocol'
import type { Request } from '../clients/requests.ts'
import { agentRegistration, go, PASS } from '../peers/consul-requests.ts'
import { FIRST_BUILD } from '../peers/duel.ts'
import type { OnAnswer } from '../storm/application.ts'
import type { Caller } from '../storm/caller.ts'
import { watchHealth } from '../storm/consul-application.ts'
import { HEARTBEAT, registration, RENEWED, sdk, watchEvents } from '../storm/native-application.ts'

/** A request, and what a correct answer contains. */
export type Exchange = readonly [request: Request, part: string]

export interface Dialect {
  readonly register: (ttlMs: number) => Exchange
  readonly heartbeat: Exchange
  /** The answer has the id of the session as its first value. */
  readonly openSession: (ttlMs: number) => Exchange
  readonly renew: (session: string) => Exchange
  readonly lock: (session: string) => Exchange
  readonly checkLock: (session: string) => Exchange
  /** The client gives up its session if no renewal is confirmed for this share of the ttl. */
  readonly patienceRatio: number
  readonly watch: (caller: Caller, service: number, onAnswer: OnAnswer) => Promise<void>
  /** Applies an answer of the watch to the ids of the instances that are up. */
  readonly apply: (up: Set<string>, text: string) => void
}

const LOCK = `${API_BASE}/locks/lock-{id}`
const LOCK_KEY = '/v1/kv/locks/lock-{id}'
/** Marks a key as a lock of Consul's client. */
const LOCK_FLAGS = '3304740253564472344'

export const NATIVE: Dialect = {
  register: (ttlMs) => [registration(FIRST_BUILD, ttlMs), '"status":"up"'],
  heartbeat: [HEARTBEAT, RENEWED],
  openSession: (ttlMs) => [sdk('POST', `${API_BASE}/leases`, { ttlMs }), `"ttlMs":${ttlMs}`],
  renew: (lease) => [sdk('POST', `${API_BASE}/leases/${lease}/keepalive`), `"id":${lease}`],
  lock: (lease) => [
    sdk('POST', `${LOCK}/acquire?wait=30000ms&queue=keep`, { owner: lease, lease: Number(lease) }),
    '"held":true',
  ],
  checkLock: (lease) => [sdk('GET', `${LOCK}?consistency=linearizable`), `"owner":"${lease}"`],
  patienceRatio: 0.85,
  watch: watchEvents,
  apply(up, text) {
    const event = JSON.parse(text) as SnapshotEvent | ChangeEvent
    if ('instances' in event) up.clear()
    else for (const { id } of event.removed) up.delete(id)
    for (const { id, status } of 'instances' in event ? event.instances : event.upserted) {
      if (status === 'up') up.add(id)
      else up.delete(id)
    }
  },
}

export const CONSUL: Dialect = {
  register: (ttlMs) => [agentRegistration(FIRST_BUILD, `${ttlMs}ms`), ''],
  heartbeat: [PASS, ''],
  openSession: (ttlMs) => [
    go('PUT', '/v1/session/create', JSON.stringify({ Name: 'Consul API Lock', TTL: `${ttlMs}ms` })),
    '"ID"',
  ],
  renew: (session) => [go('PUT', `/v1/session/renew/${session}`), session],
  lock: (session) => [go('PUT', `${LOCK_KEY}?acquire=${session}&flags=${LOCK_FLAGS}`), 'true'],
  checkLock: (session) => [go('GET', `${LOCK_KEY}?consistent=`), `"Session":"${session}"`],
  patienceRatio: 1,
  watch: watchHealth,
  apply(up, text) {
    up.clear()
    for (const { Service } of JSON.parse(text) as { Service: { ID: string } }[]) up.add(Service.ID)
  },
}
