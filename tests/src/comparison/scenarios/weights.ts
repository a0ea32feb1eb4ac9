/**
 * An operator lowers the weight of one of three instances. A share also depends on what the answers
 * say about the other two.
 *
 * @module
 */

import { API_BASE, type ServiceView } from '@rollcall/protocol'
import { portOf, REGISTRARS } from '../../crossing/weight-ways.ts'
import type { Scenario } from '../recording.ts'
import { clientOf } from './crossing.ts'
import { readsOf, recordReads } from './reads.ts'

const PORTS = [8_001, 8_002, 8_003] as const
const APISIX = { accept: 'application/json', 'user-agent': 'lua-resty-http/0.16.1 (Lua)' }

export const WEIGHTS: Scenario = {
  name: 'weights',
  async run(recording) {
    const node = await recording.startNode()
    for (const way of ['native', 'Nacos', 'Consul agent', 'Eureka'] as const) {
      const service = way.toLowerCase().replace(' ', '-')
      const metadata = way === 'Eureka' ? { weight: '10' } : { team: 'shop' }
      for (const port of PORTS) {
        await REGISTRARS[way](clientOf(node, `${way}, ${port}`), {
          service,
          port,
          weight: 10,
          metadata,
        })
      }
      const path = `${API_BASE}/services/${service}`
      const { instances } = (await node.send({ line: `GET ${path}` }))
        .body as unknown as ServiceView
      const id = instances.find(({ addresses }) => portOf(addresses) === PORTS[0])?.id
      await node.recordValid(way, { line: `PATCH ${path}/instances/${id}`, body: { weight: 5 } })
      await recordReads(node, way, readsOf(service))
    }
    for (const port of PORTS) {
      const weight = port === PORTS[0] ? 1 : 10
      const registration = { service: 'canary', port, weight, metadata: { team: 'shop' } }
      await REGISTRARS['Consul agent'](clientOf(node, `canary, ${port}`), registration)
    }
    await recordReads(node, 'canary', readsOf('canary'))
    await node.recordValid('APISIX', { line: 'GET /eureka/apps', headers: APISIX })
  },
}
