/**
 * An application with Consul's client for Go. Its first connection goes on with the blocking query for a
 * service, so the list of services needs a second one.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { invariant } from '@rollcall/runtime'
import type { Request } from '../clients/requests.ts'
import { headerIn, textOf, type HttpAnswer } from '../drivers/connections/response-reader.ts'
import {
  agentRegistration,
  catalogRegistration,
  go,
  HEALTH,
  PASS,
  SERVICE_NAMES,
} from '../peers/consul-requests.ts'
import { occurrences } from '../peers/duel.ts'
import {
  LIST_PAUSE_MS,
  SETTING_BASE64,
  SETTING_VALUE,
  SETTINGS,
  type Application,
  type Decode,
  type OnAnswer,
  type Target,
} from './application.ts'
import { Caller } from './caller.ts'

const PREFIX = '/v1/kv/config/application/'
const READ_SETTINGS = go('GET', `${PREFIX}?recurse=`)
const PUT_SETTING = go('PUT', `${PREFIX}setting-{service}`, SETTING_VALUE)

export class ConsulApplication implements Application {
  readonly #first: Caller
  readonly #second: Caller
  readonly #registration: (build: string) => Request

  constructor(target: Target, address: string) {
    this.#first = new Caller(target, address)
    this.#second = new Caller(target, address)
    this.#registration = target.registersInCatalog ? catalogRegistration : agentRegistration
  }

  async register(instance: number, build: string): Promise<void> {
    await this.#first.ask(this.#registration(build), instance)
  }

  async heartbeat(instance: number): Promise<void> {
    await this.#first.ask(PASS, instance)
  }

  async putSettings(): Promise<void> {
    for (let n = 0; n < SETTINGS; n += 1) await this.#first.ask(PUT_SETTING, n)
  }

  async readSettings(): Promise<() => number> {
    const answer = await this.#first.ask(READ_SETTINGS, 0)
    return () => occurrences(textOf(answer), SETTING_BASE64)
  }

  async readService(service: number): Promise<Decode> {
    const answer = await this.#first.ask(HEALTH, service)
    return () => textOf(answer)
  }

  watchService(service: number, onAnswer: OnAnswer): Promise<void> {
    return watchHealth(this.#first, service, onAnswer)
  }

  async watchList(): Promise<void> {
    for (let request = SERVICE_NAMES; ; await sleep(LIST_PAUSE_MS)) {
      request = blocking(SERVICE_NAMES, await this.#second.ask(request, 0))
    }
  }

  close(): void {
    this.#first.close()
    this.#second.close()
  }
}

/** Reads a service, and then waits for each change, until a request fails. */
export async function watchHealth(
  caller: Caller,
  service: number,
  onAnswer: OnAnswer,
): Promise<void> {
  for (let request = HEALTH; ;) {
    const answer = await caller.ask(request, service)
    onAnswer(() => textOf(answer))
    request = blocking(HEALTH, answer)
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
