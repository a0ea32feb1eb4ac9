/**
 * What clients ask about the servers and their agent. The nodes of Rollcall are the servers.
 *
 * @module
 */

import { DISCOVERY_SERVICE, originalName } from '@rollcall/protocol'
import type { FastifyInstance } from 'fastify'
import { declareFrequent, type PlainRequest } from '../../http/frequent-calls.ts'
import { hostAndPortOf, toReadSome, type Operations } from '../../operations/index.ts'
import { jsonAnswer } from '../shared/json-type.ts'
import { agentOf } from './agent.ts'
import { unsupported } from './answers.ts'
import { toList } from './lists.ts'
import { HIDDEN, type ConsulOptions } from './options.ts'
import { DATACENTER, Query } from './query.ts'

/** The release of Consul whose API this is. Clients choose features by it. */
const CONSUL_VERSION = '1.7.3'
/** Clients take an empty text for a cluster without a leader. */
const UNNAMED_LEADER = 'leader.invalid:8300'
const ALIVE = 1
const PROTOCOLS = { ProtocolMin: 1, ProtocolMax: 5, ProtocolCur: 2 }
const DELEGATES = { DelegateMin: 2, DelegateMax: 5, DelegateCur: 4 }

interface Server {
  readonly name: string
  readonly host: string
  readonly port: number
}

export function addStatusRoutes(api: FastifyInstance, { version }: ConsulOptions): void {
  const add = (url: string, read: (request: PlainRequest, query: Query) => unknown): void => {
    const handle = (request: PlainRequest) => jsonAnswer(read(request, new Query(request)))
    declareFrequent(api, { method: 'GET', url, schema: HIDDEN, handle })
  }
  add('/status/leader', ({ operations }) => {
    const [first] = maySeeNodes(operations) ? serversOf(operations) : []
    return first ? addressOf(first) : UNNAMED_LEADER
  })
  add('/status/peers', ({ operations }) => serversOf(operations).map(addressOf))
  add('/catalog/datacenters', ({ operations }) => {
    operations.demand('catalog.datacenters', [toList(operations)])
    return [DATACENTER]
  })
  add('/agent/members', ({ operations }, query) => {
    if (query.text('filter') !== '') throw unsupported('a filter of members', 'omit it')
    return serversOf(operations).map(memberOf)
  })
  add('/agent/self', (request) => selfOf(request, version))
}

function maySeeNodes({ caller: { rights } }: Operations): boolean {
  return rights.isAll || rights.allows(toReadSome('services'))
}

/** In the order of their names, so that all nodes name the same leader. */
function serversOf({ instances }: Operations): Server[] {
  const { own } = instances.snapshot({ env: instances.place.env, service: DISCOVERY_SERVICE })
  return [...own]
    .flatMap(({ id, record }) => {
      const at = hostAndPortOf(record.content.addresses)
      return at ? { name: originalName(id), host: at.host, port: at.port } : []
    })
    .sort((a, b) => (a.name < b.name ? -1 : 1))
}

function addressOf({ host, port }: Server): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`
}

function memberOf({ name, host, port }: Server): object {
  const Tags = {
    role: 'consul',
    dc: DATACENTER,
    build: `${CONSUL_VERSION}:rollcall`,
    port: String(port),
    vsn: '2',
  }
  return { Name: name, Addr: host, Port: port, Tags, Status: ALIVE, ...PROTOCOLS, ...DELEGATES }
}

/** Prometheus needs every value to be an object. Clients look for their services under `NodeName`. */
function selfOf(request: PlainRequest, version: string): object {
  const { operations } = request
  const { node } = operations.instances.place
  const own = serversOf(operations).find(({ name }) => name === node)
  return {
    Config: {
      Datacenter: DATACENTER,
      PrimaryDatacenter: DATACENTER,
      NodeName: agentOf(request).name || node,
      NodeID: '',
      Revision: `rollcall-${version}`,
      Server: true,
      Version: CONSUL_VERSION,
    },
    DebugConfig: {},
    Member: memberOf(own ?? { name: node, host: '', port: 0 }),
    Stats: {},
    Meta: {},
  }
}
