import { storedName, type ServiceConsumers } from '@rollcall/protocol'
import { as } from '@rollcall/server/testing'
import { expect, test } from 'vitest'
import { startNode } from './node.ts'
import { WAYS_IN } from './ways-in.ts'
import { WAYS_OUT } from './ways-out.ts'

/** How each way out must show its caller: by protocol, as a watcher, or as a reader of all services. */
const EXPECTED: Readonly<Record<string, string>> = {
  'native service': 'native',
  'native long poll': 'native watching',
  'native watch': 'native watching',
  Prometheus: 'prometheus',
  'Prometheus with a port': 'prometheus',
  'bilibili fetch': 'bilibili',
  'bilibili fetchs': 'bilibili',
  'bilibili poll': 'bilibili',
  'bilibili polls': 'bilibili watching',
  'bilibili all': 'all by bilibili',
  'article fetch': 'article',
  'Eureka apps': 'all by eureka',
  'Eureka delta': 'all by eureka',
  'Eureka app': 'eureka',
  'Eureka vip': 'eureka',
  'Eureka secure vip': 'eureka',
  'Consul health': 'consul',
  'Consul blocking health': 'consul watching',
  'Consul catalog': 'consul',
  'Nacos list': 'nacos',
  'Nacos list of v3': 'nacos',
  'Nacos query by gRPC': 'nacos',
  'Nacos subscription': 'nacos watching',
  'Nacos targets': 'all by prometheus',
  'DNS address': 'dns',
  'DNS SRV': 'dns',
  // These are for people.
  explain: '',
  dashboard: '',
  audit: '',
  'audit of the cluster': '',
  backup: '',
  'Sentinel machines': '',
  // These have no address of an instance.
  'native list': '',
  'Prometheus machines': '',
  'Consul blocking services': '',
  'Nacos services': '',
  'Consul nodes': '',
  'Consul checks': '',
  'lodastack agents': '',
}

const RULES = { anonymous: [{ area: 'services', prefix: '', may: 'read' }] } as const

test.each(['Orders', '订单'])(
  'every way out counts its caller as a consumer of %s, before and after that is registered',
  async (base) => {
    await using node = await startNode(RULES)
    const ways = Object.entries(WAYS_OUT).map(([out, { begin }], at) => ({
      out,
      begin,
      name: `${base}${at}`,
      address: `10.0.1.${at}`,
    }))
    const looks = []
    for (const { begin, name, address } of ways) {
      looks.push(await begin({ node, client: node.client('root', address), env: 'default', name }))
    }
    const seen = async () => {
      const found: Record<string, string> = {}
      for (const { out, name, address } of ways) {
        const { body } = await node.app.api(
          `GET /services/${storedName(name)}/consumers`,
          as('root'),
        )
        const { consumers, readAll } = body as ServiceConsumers
        found[out] = [
          ...consumers.map(({ protocol, watching }) => protocol + (watching ? ' watching' : '')),
          ...readAll
            .filter((one) => one.address === address)
            .map((one) => `all by ${one.protocol}`),
        ].join()
      }
      return found
    }
    expect(await seen()).toEqual(EXPECTED)

    for (const { name } of ways) node.app.register({ service: storedName(name) })
    node.app.waiters.drain()
    for (const look of looks) await node.app.withTurns(look())
    const ended = Object.entries(EXPECTED).map(([out, text]) => [
      out,
      text.replace(' watching', ''),
    ])
    expect(await seen()).toEqual(Object.fromEntries(ended))
  },
)

test('an instance with only a host name is known by the address of its registration', async () => {
  for (const [into, way] of Object.entries(WAYS_IN)) {
    if (!['native', 'Eureka', "Consul's agent", 'persistent'].includes(into)) continue
    await using node = await startNode(RULES)
    const client = node.client('root', '10.0.0.77')
    await way.register(client, { name: 'web', host: 'web-5.example.org', port: 80 })
    await client('GET /v1/health/service/orders')
    const { body } = await node.app.api('GET /services/orders/consumers', as('root'))
    // An operator defines a persistent instance from another machine.
    expect([into, body['unnamed']]).toEqual([into, Number(into === 'persistent')])
  }
})
