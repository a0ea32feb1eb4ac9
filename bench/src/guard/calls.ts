/**
 * The frequent calls that the guard measures. The calls of one protocol share a node.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import { INSTANCE, jsonCall, registration, SERVICE } from '../clients/node.ts'
import { requestOf, SERVICES, type Call, type Request } from '../clients/requests.ts'
import { RENEW_BY_SDK } from '../clients/calls.ts'
import { agentRegistration, HEALTH, PASS, VALUE } from '../peers/consul-requests.ts'
import { FIRST_BUILD, occurrences, type Duel } from '../peers/duel.ts'
import * as eureka from '../peers/eureka-requests.ts'
import * as nacos from '../peers/nacos-requests.ts'

type GuardedCall = Pick<Duel, 'name' | 'request' | 'isRight' | 'isNew' | 'connections'>

export interface GuardedProtocol {
  readonly name: string
  /** Default: `INSTANCES`. */
  readonly instances?: number
  /** Registers each instance before the calls. */
  readonly filling: Request
  /** New registrations are last, since they leave the nodes with different instances. */
  readonly calls: readonly GuardedCall[]
}

const INSTANCES_EACH = 5
export const INSTANCES = INSTANCES_EACH * SERVICES

const bySdk = (call: Call): Request => requestOf('SDK', call)
const has =
  (part: string): Duel['isRight'] =>
  ({ text }) =>
    text.includes(part)
const lists =
  (part: string, count: number = INSTANCES_EACH): Duel['isRight'] =>
  ({ text }) =>
    occurrences(text, part) === count
const isOk: Duel['isRight'] = ({ status }) => status === 200

const REGISTER = bySdk(jsonCall('PUT', INSTANCE, registration()))
const READ = bySdk({ method: 'GET', path: `${SERVICE}?status=up&env=default` })
const PUT = requestOf('Go', {
  method: 'PUT',
  path: `${API_BASE}/kv/config/orders-{service}`,
  body: { type: 'application/octet-stream', text: VALUE },
})
const LARGE_SERVICE = `${API_BASE}/services/large`
const LARGE_INSTANCES = 1_000
/** With 10,000 instances, Eureka's whole list has 350 KB with gzip. */
const LISTED_INSTANCES = 10_000
/** More readers of large answers would only wait for the core of wrk. */
const LARGE_READERS = 8
const AT_AGENT = agentRegistration(FIRST_BUILD)

export const GUARDED: readonly GuardedProtocol[] = [
  {
    name: 'native',
    filling: REGISTER,
    calls: [
      { name: 'read', request: READ, isRight: lists('"status":"up"') },
      { name: 'renew', request: bySdk(RENEW_BY_SDK), isRight: has('"renewed":1,') },
      { name: 'put', request: PUT, isRight: has('"modRevision"') },
      { name: 'register', request: REGISTER, isRight: has('"status":"up"'), isNew: true },
    ],
  },
  {
    name: 'consul',
    filling: AT_AGENT,
    calls: [
      { name: 'read', request: HEALTH, isRight: lists(FIRST_BUILD) },
      { name: 'renew', request: PASS, isRight: isOk },
      { name: 'register', request: AT_AGENT, isRight: isOk, isNew: true },
    ],
  },
  {
    name: 'eureka',
    filling: eureka.registration(FIRST_BUILD),
    calls: [
      { name: 'read', request: eureka.ONE_APP, isRight: lists(FIRST_BUILD) },
      { name: 'renew', request: eureka.RENEWAL, isRight: isOk },
    ],
  },
  {
    name: 'nacos',
    filling: nacos.registration(FIRST_BUILD),
    calls: [{ name: 'read', request: nacos.LIST, isRight: lists(FIRST_BUILD) }],
  },
  {
    name: 'large-service',
    instances: LARGE_INSTANCES,
    filling: bySdk(jsonCall('PUT', `${LARGE_SERVICE}/instances/i-{id}`, registration())),
    calls: [
      {
        name: 'read',
        request: bySdk({ method: 'GET', path: LARGE_SERVICE }),
        isRight: lists('"status":"up"', LARGE_INSTANCES),
        connections: LARGE_READERS,
      },
    ],
  },
  {
    name: 'large-list',
    instances: LISTED_INSTANCES,
    filling: eureka.registration(FIRST_BUILD),
    calls: [
      {
        name: 'read',
        request: eureka.WHOLE_LIST,
        isRight: lists(FIRST_BUILD, LISTED_INSTANCES),
        connections: LARGE_READERS,
      },
    ],
  },
]
