/**
 * How each protocol registers an instance of `pay` and writes a key, for the tests of limits.
 * `~` stands for the base of the native API.
 *
 * @module
 */

import { until } from '@rollcall/runtime/testing'
import type { Answer, AppHarness } from '../app-harness.ts'

/** Gives the catalog its turns until the answer is there. */
export function settled(t: AppHarness, asked: Promise<Answer>): Promise<Answer> {
  const later = async () => {
    await t.catalog.clock.advance(10)
    await t.clock.advance(0)
    return undefined
  }
  return until('the answer is there', () => Promise.race([asked, later()]), { everyMs: 1 })
}

export type Line = readonly [line: string, body?: unknown]
export const ADDRESS = { addresses: ['http://h:80'] }
const bilibili = (call: string, id: string): Line => [
  `POST /discovery/${call}?env=default&zone=z1&appid=pay&hostname=${id}&status=1&addrs=http://a:80`,
]
const article = (call: string, hostname: string): Line => [
  `POST /api/${call}`,
  { env: 'default', appid: 'pay', hostname, addrs: ['http://a:80'], status: 1 },
]
export const native = (method: string, id: string) => `${method} ~/services/pay/instances/${id}`

interface Way {
  readonly register: (id: string) => Line
  readonly renew?: (id: string) => Line
  readonly cancel: (id: string) => Line
  /** The status above the rate. */
  readonly later: number
}

export const WAYS: Readonly<Record<string, Way>> = {
  native: {
    register: (id) => [native('PUT', id), ADDRESS],
    renew: (id) => [`${native('POST', id)}/heartbeat`],
    cancel: (id) => [native('DELETE', id)],
    later: 429,
  },
  persistent: {
    register: (id) => [native('PUT', id), { ...ADDRESS, persistent: true }],
    cancel: (id) => [native('DELETE', id)],
    later: 429,
  },
  bilibili: {
    register: (id) => bilibili('register', id),
    renew: (id) => bilibili('renew', id),
    cancel: (id) => bilibili('cancel', id),
    later: 429,
  },
  article: {
    register: (id) => article('register', id),
    renew: (id) => article('renew', id),
    cancel: (id) => article('cancel', id),
    later: 429,
  },
  Eureka: {
    register: (hostName) => [
      'POST /eureka/apps/PAY',
      {
        instance: {
          hostName,
          app: 'PAY',
          ipAddr: '10.0.0.1',
          overriddenStatus: 'OUT_OF_SERVICE',
          dataCenterInfo: { name: 'MyOwn' },
        },
      },
    ],
    renew: (id) => [`PUT /eureka/apps/PAY/${id}`],
    cancel: (id) => [`DELETE /eureka/apps/PAY/${id}`],
    later: 429,
  },
  Nacos: {
    register: (ip) => [`POST /nacos/v1/ns/instance?serviceName=pay&port=80&ip=${ip}`],
    renew: (ip) => [`PUT /nacos/v1/ns/instance/beat?serviceName=pay&port=80&ip=${ip}`],
    cancel: (ip) => [`DELETE /nacos/v1/ns/instance?serviceName=pay&port=80&ip=${ip}`],
    later: 429,
  },
  "Consul's agent": {
    register: (ID) => ['PUT /v1/agent/service/register', { ID, Name: 'pay', Check: { TTL: '1m' } }],
    renew: (id) => [`PUT /v1/agent/check/pass/service:${id}`],
    cancel: (id) => [`PUT /v1/agent/service/deregister/${id}`],
    later: 500,
  },
  "Consul's catalog": {
    register: (ID) => [
      'PUT /v1/catalog/register',
      { Node: 'n', Address: '10.0.0.7', Service: { ID, Service: 'pay' } },
    ],
    // The last one leaves a record of its node, which is a new instance.
    cancel: (ServiceID) => ['PUT /v1/catalog/deregister', { Node: 'n', ServiceID }],
    later: 500,
  },
  Sentinel: {
    register: (id) => [`POST /registry/machine?app=pay&ip=10.0.0.${id}&port=8719`],
    cancel: (id) => [`POST /app/pay/machine/remove.json?ip=10.0.0.${id}&port=8719`],
    later: 429,
  },
  lodastack: {
    register: (id) => ['POST /api/v1/agent/report', { newhostname: `h${id}` }],
    cancel: (id) => [`DELETE ~/services/infra.machine/instances/h${id}`],
    later: 503,
  },
}

export const base64 = (text: string) => Buffer.from(text).toString('base64')
export const PUTS: Readonly<Record<string, [(key: string, value: string) => Line, later: number]>> =
  {
    native: [(key, value) => [`PUT ~/kv/${key}`, value], 429],
    transaction: [
      (key, value) => ['POST ~/txn', { then: [{ put: { key, valueBase64: base64(value) } }] }],
      429,
    ],
    Consul: [(key, value) => [`PUT /v1/kv/${key}`, value], 500],
    "Consul's cas": [(key, value) => [`PUT /v1/kv/${key}?cas=0`, value], 500],
    "Consul's transaction": [
      (Key, value) => ['PUT /v1/txn', [{ KV: { Verb: 'set', Key, Value: base64(value) } }]],
      500,
    ],
    raftd: [(key, value) => [`PUT /key/${key}`, value], 503],
  }
