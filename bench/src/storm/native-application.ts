/**
 * An application with the SDK, from which the headers, fields and their order were captured. It has one
 * connection, which ends as its watch. The SDK does not watch the list of services.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import { invariant } from '@rollcall/runtime'
import { INSTANCE, SERVICE, TTL_MS } from '../clients/node.ts'
import { filled, JSON_TYPE, type Request } from '../clients/requests.ts'
import { textOf } from '../drivers/connections/response-reader.ts'
import { occurrences } from '../peers/duel.ts'
import {
  SETTING_BASE64,
  SETTING_VALUE,
  SETTINGS,
  type Application,
  type Decode,
  type OnAnswer,
  type Target,
} from './application.ts'
import { Caller } from './caller.ts'

/** All applications have started at this time. */
const session = Date.UTC(2026, 0)
const PREFIX = 'config%2Fapplication%2F'
const READ_SETTINGS = sdk('GET', `${API_BASE}/kv?prefix=${PREFIX}`)
const PUT_SETTING = sdk('PUT', `${API_BASE}/kv/${PREFIX}setting-{service}`, SETTING_VALUE)
const READ = sdk('GET', SERVICE)
const WATCH = sdk('GET', `${API_BASE}/watch?service=orders-{service}`)
const STREAM: Request['headers'] = [
  ['accept', 'text/event-stream'],
  ['x-rollcall-client', 'sdk'],
]

export const RENEWED = '"renewed":1,'
export const HEARTBEAT = sdk('POST', `${API_BASE}/heartbeats`, {
  instances: [
    { env: 'default', zone: 'default', service: 'orders-{service}', id: 'i-{id}', session },
  ],
})

export class NativeApplication implements Application {
  readonly #caller: Caller

  constructor(target: Target, address: string) {
    this.#caller = new Caller(target, address)
  }

  async register(instance: number, build: string): Promise<void> {
    await this.#caller.ask(registration(build, TTL_MS), instance)
  }

  async heartbeat(instance: number): Promise<void> {
    const text = textOf(await this.#caller.ask(HEARTBEAT, instance))
    invariant(text.includes(RENEWED), `A heartbeat has renewed nothing: ${text}`)
  }

  async putSettings(): Promise<void> {
    for (let n = 0; n < SETTINGS; n += 1) await this.#caller.ask(PUT_SETTING, n)
  }

  async readSettings(): Promise<() => number> {
    const answer = await this.#caller.ask(READ_SETTINGS, 0)
    return () => occurrences(textOf(answer), SETTING_BASE64)
  }

  async readService(service: number): Promise<Decode> {
    const answer = await this.#caller.ask(READ, service)
    return () => textOf(answer)
  }

  watchService(service: number, onAnswer: OnAnswer): Promise<void> {
    return watchEvents(this.#caller, service, onAnswer)
  }

  close(): void {
    this.#caller.close()
  }
}

export function registration(build: string, ttlMs: number): Request {
  const addresses = ['http://{ip}:8080']
  return sdk('PUT', INSTANCE, {
    hostname: 'host-{id}',
    ttlMs,
    metadata: { build },
    addresses,
    session,
  })
}

/** Passes on the data of each snapshot and change of a service, until the stream ends. */
export function watchEvents(caller: Caller, service: number, onAnswer: OnAnswer): Promise<void> {
  return caller.follow({ ...WATCH, headers: [...WATCH.headers, ...STREAM] }, service, (event) => {
    const start = /^event: (?:snapshot|change)\ndata: /m.exec(event)
    if (start) onAnswer(() => event.slice(start.index + start[0].length))
  })
}

/** Adds the headers of the SDK to a call. A text is sent as it is, and an object as JSON. */
export function sdk(method: string, path: string, body: string | object = ''): Request {
  const isText = typeof body === 'string'
  const text = isText ? body : JSON.stringify(body)
  const type = isText ? 'application/octet-stream' : JSON_TYPE
  const headers: Request['headers'] = [
    ['host', '127.0.0.1:7070'],
    ['connection', 'keep-alive'],
    ...(text === '' ? [] : [['content-type', type] as const]),
    method === 'GET'
      ? ['x-rollcall-consumer', 'shop-{service}']
      : ['content-length', String(filled(text, 0).length)],
  ]
  return { method, path, headers, body: { type, text } }
}
