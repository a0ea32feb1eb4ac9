/**
 * Routes through which clients ask about Consul's servers and their own agent. Rollcall's nodes
 * appear as the servers.
 *
 * @module
 */

import type { FastifyInstance } from 'fastify'
import { inBrackets } from '@rollcall/protocol'
import { declareFrequent, type PlainRequest } from '../../http/frequent-calls.ts'
import { toReadSome, type Operations } from '../../operations/index.ts'
import { datacentersOf, ownDatacenter, serversOf, type Server } from '../shared/servers.ts'
import { ownNodeName } from './agent.ts'
import { jsonAnswer, unsupported } from './answers.ts'
import { toList } from './lists/list-members.ts'
import type { ConsulOptions } from './options.ts'
import { Query } from './query.ts'

/**
 * The Consul version that Rollcall reports. Clients choose features by version, and Nomad requires
 * this one.
 */
const CONSUL_VERSION = '1.8.0'
/**
 * A placeholder for a leader that cannot be named. Clients take an empty string to mean that the
 * cluster has no leader.
 */
const UNNAMED_LEADER = 'leader.invalid:8300'
const ALIVE = 1
const PROTOCOLS = { ProtocolMin: 1, ProtocolMax: 5, ProtocolCur: 2 }
const DELEGATES = { DelegateMin: 2, DelegateMax: 5, DelegateCur: 4 }

export function addStatusRoutes(api: FastifyInstance, { version }: ConsulOptions): void {
  const add = (url: string, read: (request: PlainRequest, query: Query) => unknown): void => {
    const handle = (request: PlainRequest) => jsonAnswer(read(request, new Query(request)))
    // Load balancers and clients probe a server with this route.
    const config = { isUrgent: url === '/status/leader' }
    declareFrequent(api, { method: 'GET', url, config, handle })
  }
  add('/status/leader', ({ operations }) => {
    const [first] = maySeeNodes(operations) ? serversOf(operations) : []
    return first ? addressOf(first) : UNNAMED_LEADER
  })
  add('/status/peers', ({ operations }) => serversOf(operations).map(addressOf))
  add('/catalog/datacenters', ({ operations }) => {
    operations.demand('catalog.datacenters', [toList(operations)])
    return datacentersOf(operations)
  })
  add('/agent/members', ({ operations }, query) => {
    if (query.text('filter') !== '') throw unsupported('a filter of members', 'omit it')
    const dc = ownDatacenter(operations)
    const suffix = query.flag('wan') ? `.${dc}` : ''
    return serversOf(operations).map((one) => memberOf({ ...one, name: one.name + suffix }, dc))
  })
  add('/agent/self', (request) => selfOf(request, version))
}

function maySeeNodes({ caller: { rights } }: Operations): boolean {
  return rights.isAll || rights.allows(toReadSome('services'))
}

function addressOf({ host, port }: Server): string {
  return `${inBrackets(host)}:${port}`
}

function memberOf({ name, host, port }: Server, dc: string): object {
  const Tags = {
    role: 'consul',
    dc,
    build: `${CONSUL_VERSION}:rollcall`,
    port: String(port),
    vsn: '2',
  }
  return { Name: name, Addr: host, Port: port, Tags, Status: ALIVE, ...PROTOCOLS, ...DELEGATES }
}

/**
 * Returns the answer to `agent/self`. Prometheus requires every top-level value to be an object.
 * Clients look for their services under `NodeName`.
 */
function selfOf(request: PlainRequest, version: string): object {
  const { operations } = request
  const { node } = operations.instances.place
  const servers = serversOf(operations)
  const own = servers.find(({ name }) => name === node)
  const leader = servers[0] ? addressOf(servers[0]) : UNNAMED_LEADER
  const dc = ownDatacenter(operations)
  return {
    Config: {
      Datacenter: dc,
      PrimaryDatacenter: dc,
      NodeName: ownNodeName(request),
      NodeID: '',
      Revision: `rollcall-${version}`,
      Server: true,
      Version: CONSUL_VERSION,
    },
    DebugConfig: {},
    Member: memberOf(own ?? { name: node, host: '', port: 0 }, dc),
    Stats: { consul: { server: 'true', leader: String(own === servers[0]), leader_addr: leader } },
    Meta: {},
  }
}
