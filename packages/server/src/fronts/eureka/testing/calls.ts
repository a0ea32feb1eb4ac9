/**
 * The calls of a Eureka client, and its copy of the registry.
 *
 * @module
 */

import type { Answer, AppHarness, Json } from '../../../testing/app-harness.ts'

export interface Listed extends Json {
  readonly app: string
  readonly instanceId: string
  readonly status: string
  readonly actionType: string
}

export interface Listing {
  readonly version: string
  readonly hash: string
  readonly instances: readonly Listed[]
}

type Node = Pick<AppHarness, 'ask'>
type Headers = Readonly<Record<string, string>>

export const AS_JSON = { headers: { accept: 'application/json' } }

/** Returns an instance as Spring sends it. */
function springInstance(more: Json = {}): Json {
  return {
    instanceId: 'a',
    app: 'ORDERS',
    appGroupName: null,
    ipAddr: '10.0.0.1',
    sid: 'na',
    hostName: 'h1',
    status: 'UP',
    overriddenStatus: 'UNKNOWN',
    port: { $: 8080, '@enabled': 'true' },
    securePort: { $: 443, '@enabled': 'false' },
    dataCenterInfo: { '@class': 'com.netflix.appinfo.MyDataCenterInfo', name: 'MyOwn' },
    leaseInfo: { renewalIntervalInSecs: 30, durationInSecs: 90 },
    metadata: { 'management.port': '8080' },
    vipAddress: 'orders',
    lastDirtyTimestamp: 1_000,
    ...more,
  }
}

export function register(t: Node, more: Json = {}, headers: Headers = {}): Promise<Answer> {
  const instance = springInstance(more)
  const app = encodeURIComponent(instance['app'] as string)
  return t.ask(`POST /eureka/apps/${app}`, { body: { instance }, headers })
}

export async function instanceAt(t: Node, path = 'apps/ORDERS/a'): Promise<Listed> {
  return (await t.ask(`GET /eureka/${path}`, AS_JSON)).body['instance'] as Listed
}

export async function listAt(t: Node, path = 'apps/', headers: Headers = {}): Promise<Listing> {
  const { body } = await t.ask(`GET /eureka/${path}`, {
    headers: { ...AS_JSON.headers, ...headers },
  })
  const list = body['applications'] as Json
  return {
    version: list['versions__delta'] as string,
    hash: list['apps__hashcode'] as string,
    instances: (list['application'] as { instance: Listed[] }[]).flatMap((app) => app.instance),
  }
}

/** Returns `APP/id STATUS` for each instance, sorted. */
export function linesOf(instances: Iterable<Listed>): string[] {
  return [...instances]
    .map(({ app, instanceId, status }) => `${app}/${instanceId} ${status}`)
    .sort()
}

/** Follows the registry as the Java client does. */
export class Copy {
  fullFetches = 0
  readonly instances = new Map<string, Listed>()

  async refresh(t: Node): Promise<void> {
    if (this.fullFetches > 0) {
      const delta = await listAt(t, 'apps/delta')
      this.#apply(delta)
      if (delta.hash === this.#hash()) return
    }
    this.fullFetches += 1
    this.instances.clear()
    this.#apply(await listAt(t))
  }

  #apply({ instances }: Listing): void {
    for (const one of instances) {
      const key = `${one.app} ${one.instanceId}`
      if (one.actionType === 'DELETED') this.instances.delete(key)
      else this.instances.set(key, one)
    }
  }

  #hash(): string {
    const statuses = [...this.instances.values()].map(({ status }) => status).sort()
    const count = (status: string): number => statuses.filter((other) => other === status).length
    return [...new Set(statuses)].map((status) => `${status}_${count(status)}_`).join('')
  }
}
