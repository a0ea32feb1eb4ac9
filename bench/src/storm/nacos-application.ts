/**
 * An application with Nacos' client 2 for Java, which has one connection for services and one for
 * configurations. The settings are the lines of one configuration. The protocol has no watch of the list
 * of services, so the application polls it.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { systemClock } from '@rollcall/runtime'
import { filled } from '../clients/requests.ts'
import { occurrences } from '../peers/duel.ts'
import { HEALTH_EVERY_MS, payload } from '../peers/nacos-connection.ts'
import { instanceFields, naming, QUERY_FIELDS, serviceOf } from '../peers/nacos-requests.ts'
import {
  LIST_PAUSE_MS,
  SETTING_VALUE,
  SETTINGS,
  type Application,
  type Decode,
  type OnAnswer,
  type Target,
} from './application.ts'
import { NacosSession } from './nacos-session.ts'
import { retried } from './retried.ts'

type Module = 'naming' | 'config'

const CONTENT = Array.from({ length: SETTINGS }, (_, n) => `setting-${n}=${SETTING_VALUE}\n`).join(
  '',
)
const CONFIG = { dataId: 'application.properties', group: 'DEFAULT_GROUP', tenant: '' }
const PUBLISH = payload('ConfigPublishRequest', {
  ...CONFIG,
  content: CONTENT,
  additionMap: {},
  module: 'config',
})
const READ_SETTINGS = payload('ConfigQueryRequest', { ...CONFIG, module: 'config' })
const LISTEN = payload('ConfigBatchListenRequest', {
  listen: true,
  configListenContexts: [{ ...CONFIG, md5: createHash('md5').update(CONTENT).digest('hex') }],
  module: 'config',
})
const LIST = payload('ServiceListRequest', naming('', { pageNo: 1, pageSize: 2 ** 31 - 1 }))

export class NacosApplication implements Application {
  readonly #target: Target
  readonly #address: string
  readonly #sessions: Partial<Record<Module, NacosSession>> = {}
  #stopChecks: (() => void) | undefined
  #onAnswer: OnAnswer | undefined

  constructor(target: Target, address: string) {
    this.#target = target
    this.#address = address
  }

  async register(instance: number, build: string): Promise<void> {
    const fields = instanceFields(this.#address, filled(build, instance))
    await this.#session('naming').keep(
      payload('InstanceRequest', naming(serviceOf(instance), fields)),
    )
  }

  /** An instance lives as long as its connection. */
  heartbeat(): Promise<void> {
    return this.#session('naming').check()
  }

  async putSettings(): Promise<void> {
    await this.#session('config').call(PUBLISH)
  }

  async readSettings(): Promise<() => number> {
    const answer = await this.#session('config').call(READ_SETTINGS)
    void retried(this.#target, () => this.#session('config').keep(LISTEN))
    return () => occurrences(String(answer), SETTING_VALUE)
  }

  async readService(service: number): Promise<Decode> {
    const query = payload('ServiceQueryRequest', naming(serviceOf(service), QUERY_FIELDS))
    const answer = await this.#session('naming').call(query)
    return () => String(answer)
  }

  async watchService(service: number, onAnswer: OnAnswer): Promise<void> {
    this.#onAnswer = onAnswer
    const subscription = naming(serviceOf(service), { subscribe: true, clusters: '' })
    const answer = await this.#session('naming').keep(
      payload('SubscribeServiceRequest', subscription),
    )
    onAnswer(() => String(answer))
  }

  async watchList(): Promise<void> {
    for (; ; await sleep(LIST_PAUSE_MS)) await this.#session('naming').call(LIST)
  }

  close(): void {
    this.#stopChecks?.()
    for (const session of Object.values(this.#sessions)) session.close()
  }

  #keepChecking(): void {
    this.#stopChecks = systemClock.after(HEALTH_EVERY_MS, () => {
      for (const session of Object.values(this.#sessions))
        void retried(this.#target, () => session.check())
      this.#keepChecking()
    })
  }

  #session(module: Module): NacosSession {
    return (this.#sessions[module] ??= new NacosSession({
      target: this.#target,
      address: this.#address,
      module,
      onList: (list) => this.#onAnswer?.(() => String(list)),
      onSetUp: () => {
        if (!this.#stopChecks) this.#keepChecking()
      },
    }))
  }
}
