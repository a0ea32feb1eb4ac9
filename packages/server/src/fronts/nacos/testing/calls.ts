/**
 * Calls of Nacos' HTTP API for tests.
 *
 * @module
 */

import { setUpApp, type Answer, type AppHarness, type AppSetUp } from '../../../testing/index.ts'
import type { NacosHost } from '../naming/host.ts'

type Fields = Readonly<Record<string, string | number | boolean | object>>

export const FORM = { 'content-type': 'application/x-www-form-urlencoded;charset=UTF-8' }
export const ORDERS = { serviceName: 'orders', ip: '10.0.0.5', port: 8080 }

export function formOf(fields: Fields): string {
  const pairs = Object.entries(fields).map(([name, value]): [string, string] => [
    name,
    typeof value === 'object' ? JSON.stringify(value) : String(value),
  ])
  return new URLSearchParams(pairs).toString()
}

export interface NacosHarness extends AppHarness {
  /** The path is below `/nacos`, and the fields go into the query. */
  nacos(line: string, fields?: Fields): Promise<Answer>
  /** Registers `ORDERS` with these fields. */
  enter(fields?: Fields): Promise<Answer>
  /** Lists `orders`, unless the fields name another service. */
  hosts(fields?: Fields): Promise<NacosHost[]>
}

export async function setUpNacos(setUp: AppSetUp = {}): Promise<NacosHarness> {
  const t = await setUpApp({ fronts: ['nacos'], ...setUp })
  t.cluster.hidesOthers = true
  const nacos: NacosHarness['nacos'] = (line, fields = {}) =>
    t.ask(`${line.replace(' ', ' /nacos')}?${formOf(fields)}`)
  return Object.assign(t, {
    nacos,
    enter: (fields?: Fields) => nacos('POST /v1/ns/instance', { ...ORDERS, ...fields }),
    async hosts(fields?: Fields) {
      const { body } = await nacos('GET /v1/ns/instance/list', { serviceName: 'orders', ...fields })
      return body['hosts'] as NacosHost[]
    },
  })
}
