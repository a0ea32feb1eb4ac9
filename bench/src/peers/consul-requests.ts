/**
 * The requests of Consul's client for Go, `api` 1.34.5. The headers, fields and their order were
 * captured from it.
 *
 * @module
 */

import { filled, type Request } from '../clients/requests.ts'

const TYPE = 'application/json; charset=utf-8'
const ID = 'orders-{service}-{id}'
const NAME = 'orders-{service}'
const KEY = '/v1/kv/config/orders-{service}/data'

export const VALUE = 'x'.repeat(256)
export const HEALTH = go('GET', `/v1/health/service/${NAME}?passing=1`)
export const SERVICE_NAMES = go('GET', '/v1/catalog/services')
export const GET_KEY = go('GET', KEY)
export const PUT_KEY = go('PUT', KEY, VALUE)
export const PASS = go('PUT', `/v1/agent/check/pass/service:${ID}?note=`)
export const DEREGISTER_NODE = go(
  'PUT',
  '/v1/catalog/deregister',
  JSON.stringify({ Node: 'host-{id}', Address: '', Datacenter: '', ServiceID: '', CheckID: '' }),
)

/** `build` is a value in the metadata. The default TTL is longer than any run. */
export function agentRegistration(build: string, ttl: string = '1h'): Request {
  const body = {
    ID,
    Name: NAME,
    Tags: ['v1'],
    Port: 8_080,
    Address: '{ip}',
    Meta: { build },
    Check: { TTL: ttl, Status: 'passing' },
    Checks: null,
  }
  return go('PUT', '/v1/agent/service/register', JSON.stringify(body))
}

/** The same instance on a node of its own. */
export function catalogRegistration(build: string): Request {
  const body = {
    ID: '',
    Node: 'host-{id}',
    Address: '{ip}',
    TaggedAddresses: null,
    NodeMeta: null,
    Datacenter: '',
    Service: {
      ID,
      Service: NAME,
      Tags: ['v1'],
      Meta: { build },
      Port: 8_080,
      Address: '{ip}',
      Weights: { Passing: 0, Warning: 0 },
      EnableTagOverride: false,
    },
    Check: null,
    Checks: [check()],
    SkipNodeUpdate: false,
  }
  return go('PUT', '/v1/catalog/register', JSON.stringify(body))
}

/** Without the empty fields that Consul 1.7.3 does not know yet. */
function check(): object {
  return {
    Node: '',
    CheckID: `service:${ID}`,
    Name: `Service '${NAME}' check`,
    Status: 'passing',
    Notes: '',
    Output: '',
    ServiceID: ID,
    ServiceName: '',
    ServiceTags: null,
    Type: '',
    Definition: {
      Interval: '0s',
      Timeout: '0s',
      DeregisterCriticalServiceAfter: '0s',
      HTTP: '',
      Header: null,
      Method: '',
      Body: '',
      TLSSkipVerify: false,
      TCP: '',
    },
    CreateIndex: 0,
    ModifyIndex: 0,
  }
}

/** Adds the headers of the client to a call. */
export function go(method: string, path: string, text: string = ''): Request {
  const length = String(Buffer.byteLength(filled(text, 0)))
  const headers: Request['headers'] = [
    ['Host', '127.0.0.1:8500'],
    ['User-Agent', 'Go-http-client/1.1'],
    ...(method === 'GET' ? [] : [['Content-Length', length] as const]),
    ['Content-Type', TYPE],
    ['Accept-Encoding', 'gzip'],
  ]
  return { method, path, headers, body: { type: TYPE, text } }
}
