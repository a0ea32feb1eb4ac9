/**
 * An application with Consul's client for Go. Its first connection goes on with the blocking query for a
 * service, so the list of services needs a second one.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { invariant } from '@rollcall/runtime'
import { filled, templateOf, type Request } from '../clients/requests.ts'
import { Connection } from '../drivers/connection.ts'
import { headerIn, textOf, type HttpAnswer } from '../drivers/response-reader.ts'
import { agentRegistration, go, HEALTH, PASS, SERVICE_NAMES } from '../peers/consul-requests.ts'
import { LIST_PAUSE_MS, SETTING_VALUE, SETTINGS } from './application.ts'
import type { Application, Decode, Target } from './application.ts'

const PREFIX = '/v1/kv/config/application/'
const READ_SETTINGS = go('GET', `${PREFIX}?recurse=`)
const PUT_SETTING = go('PUT', `${PREFIX}setting-{service}`, SETTING_VALUE)
const STORED_VALUE = Buffer.from(SETTING_VALUE).toString('base64')

export class ConsulApplication implements Application {
  readonly #target: Target
  readonly #first: Connection
  readonly #second: Connection

  constructor(target: Target, address: string) {
    this.#target = target
    this.#first = new Connection(target.url, address)
    this.#second = new Connection(target.url, address)
  }

  async register(instance: number, build: string): Promise<void> {
    await this.#ask(this.#first, agentRegistration(build), instance)
  }

  async heartbeat(instance: number): Promise<void> {
    await this.#ask(this.#first, PASS, instance)
  }

  async putSettings(): Promise<void> {
    for (let n = 0; n < SETTINGS; n += 1) await this.#ask(this.#first, PUT_SETTING, n)
  }

  async readSettings(): Promise<() => number> {
    const answer = await this.#ask(this.#first, READ_SETTINGS, 0)
    return () => textOf(answer).split(STORED_VALUE).length - 1
  }

  async readService(service: number): Promise<Decode> {
    const answer = await this.#ask(this.#first, HEALTH, service)
    return () => textOf(answer)
  }

  watchService(service: number, onAnswer: (answer: Decode) => void): void {
    void (async (): Promise<never> => {
      for (let request = HEALTH; ;) {
        const answer = await this.#ask(this.#first, request, service)
        onAnswer(() => textOf(answer))
        request = blocking(HEALTH, answer)
      }
    })()
  }

  watchList(): void {
    void (async (): Promise<never> => {
      for (let request = SERVICE_NAMES; ; await sleep(LIST_PAUSE_MS)) {
        request = blocking(SERVICE_NAMES, await this.#ask(this.#second, request, 0))
      }
    })()
  }

  close(): void {
    this.#first.close()
    this.#second.close()
  }

  async #ask(connection: Connection, request: Request, n: number): Promise<HttpAnswer> {
    this.#target.requests += 1
    const answer = await connection.write(filled(templateOf(request), n))
    if (answer.status === 200) return answer
    throw new Error(`${request.path} was answered with ${answer.status}: ${textOf(answer)}`)
  }
}

/** Returns the query that waits for a change of an answer. The client sorts its parameters. */
function blocking(request: Request, { head }: HttpAnswer): Request {
  const index = headerIn(head, 'x-consul-index')
  invariant(index !== undefined, 'An answer has no index.')
  const [path, query] = request.path.split('?')
  const parameters = [`index=${index}`, ...(query === undefined ? [] : [query]), 'wait=300000ms']
  return { ...request, path: `${path}?${parameters.join('&')}` }
}
