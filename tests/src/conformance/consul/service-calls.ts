/**
 * Seeded calls for services, the catalog and the health API. Few names make them meet each other.
 *
 * @module
 */

import { sample, type Random } from '@rollcall/runtime'
import { oneOf } from '../../robustness/dice.ts'

export interface Call {
  readonly line: string
  readonly body?: unknown
}

const SERVICES = ['web', 'db', 'pay.v2', '订单']
const IDS = ['a', 'b', 'c/1', 'd e', 'f', 'g']
const NODES = ['ext-1', 'ext-2']
const TAGS = ['v1', 'V2', 'blue', 'traefik.enable=true']
const HOSTS = ['', '10.0.0.1', '10.0.0.2', 'fd00::1', 'db.example']
const PORTS = [0, 80, 81]
const STATES = ['passing', 'warning', 'critical']

const OF_SERVICE = [
  'Port == 81',
  'Port != 80',
  'v1 in Tags',
  '"traefik.enable=true" not in Tags',
  'Tags is empty',
  'Tags contains blue',
  'Meta.team == pay',
  'Meta["team"] != `pay`',
  'team in Meta',
  'Meta is not empty',
  'ID matches "^[a-c]"',
  'Address not matches `\\.2$`',
  '"0.0" in Address',
  'Weights.Passing == 5',
  'EnableTagOverride == false',
]
const OF_CHECK = [
  'Status == passing',
  'Status != critical',
  'Type == ttl',
  'ServiceName == db',
  'Output == slow',
]
const OF_NODE = ['Meta.rack == r1', 'Node == "ext-1"', 'rack not in Meta']

const below = (prefix: string) => (condition: string) =>
  condition.replace(
    /\b(?:Port|Tags|Meta|ID|Address|Weights|EnableTagOverride|Status|Type|Service\w+|Output|Node)\b/,
    `${prefix}$&`,
  )

const CONDITIONS: Readonly<Record<string, readonly string[]>> = {
  'health/service': [
    ...OF_SERVICE.map(below('Service.')),
    ...OF_CHECK.map(below('Checks.')),
    ...OF_NODE.map(below('Node.')),
  ],
  'catalog/service': OF_SERVICE.map(below('Service')),
  'catalog/node': OF_SERVICE,
  'catalog/node-services': OF_SERVICE,
  'catalog/nodes': OF_NODE,
  'health/checks': OF_CHECK,
  'health/node': OF_CHECK,
  'health/state': OF_CHECK,
  // Consul 1.7 ignores a filter here.
  'catalog/services': [],
}

export function writeOf(random: Random): Call {
  const pick = <T>(items: readonly T[]): T => oneOf(items, random)
  const id = pick(IDS)
  const path = id.replaceAll(' ', '%20')
  const node = pick(NODES)
  const described = {
    Node: node,
    Address: pick(['192.0.2.1', '192.0.2.2']),
    NodeMeta: pick([{ rack: 'r1' }, { rack: 'r2' }, null]),
    SkipNodeUpdate: pick([false, false, true]),
  }
  const register = (): Call => ({
    line: 'PUT /v1/agent/service/register',
    body: {
      ID: id,
      Name: nameOf(id),
      ...serviceOf(random),
      // Rollcall takes another address under the same id for another instance.
      Address: HOSTS[IDS.indexOf(id) % HOSTS.length],
      Port: PORTS[IDS.indexOf(id) % PORTS.length],
      Check: { TTL: '10m', Status: pick(STATES) },
    },
  })
  const update = (): Call => ({
    line: `PUT /v1/agent/check/update/service:${path}`,
    body: { Status: pick(STATES), Output: pick(['', 'slow']) },
  })
  return pick<() => Call>([
    register,
    register,
    update,
    update,
    () => ({ line: `PUT /v1/agent/check/${pick(['pass', 'warn', 'fail'])}/service:${path}` }),
    () => ({
      line: `PUT /v1/agent/service/maintenance/${path}?enable=${pick([true, false, false])}&reason=repair`,
    }),
    () => ({ line: `PUT /v1/agent/service/deregister/${path}` }),
    () => ({
      line: 'PUT /v1/catalog/register',
      body: {
        ...described,
        Service: { ID: id, Service: nameOf(id), ...serviceOf(random) },
        Check: { CheckID: `of-${id}`, Name: 'outside', ServiceID: id, Status: pick(STATES) },
      },
    }),
    () => ({ line: 'PUT /v1/catalog/deregister', body: { Node: node, ServiceID: id } }),
    () => ({ line: 'PUT /v1/catalog/register', body: described }),
    () => ({
      line: 'PUT /v1/catalog/deregister',
      body: { Node: node, ...(random() < 0.7 && { CheckID: `of-${id}` }) },
    }),
  ])()
}

/** Rollcall lists the node of an agent only while it has a service or a check. */
export const FIRST_CALL: Call = { line: 'PUT /v1/agent/service/register', body: { Name: 'base' } }

function nameOf(id: string): string {
  return SERVICES[IDS.indexOf(id) % SERVICES.length] ?? ''
}

function serviceOf(random: Random): object {
  return {
    Address: oneOf(HOSTS, random),
    Port: oneOf(PORTS, random),
    Tags: sample(TAGS, Math.floor(random() * 3), random),
    Meta: oneOf([{}, { team: 'pay' }, { team: 'shop', tier: '1' }], random),
    ...(random() < 0.3 && { Weights: { Passing: 5, Warning: 2 } }),
  }
}

export function readOf(random: Random): Call {
  const pick = <T>(items: readonly T[]): T => oneOf(items, random)
  const path = pick([...Object.keys(CONDITIONS), 'health/service', 'health/service'])
  const query = new URLSearchParams()
  const maybe = (name: string, values: readonly string[]): void => {
    if (random() < 0.25) query.append(name, pick(values))
  }
  maybe('tag', [...TAGS, 'v2', 'none'])
  maybe('tag', TAGS)
  maybe('passing', ['', '1', 'true', 'false'])
  maybe('node-meta', ['rack:r1', 'rack:r2', 'rack'])
  maybe('stale', [''])
  maybe('dc', ['dc1'])
  const conditions = CONDITIONS[path] ?? []
  if (conditions.length > 0 && random() < 0.5) {
    const form = pick(['A', 'A', 'not A', 'A and A', 'A or A and A', 'not (A or A) or A'])
    query.set(
      'filter',
      form.replaceAll('A', () => pick(conditions)),
    )
  }
  const names = /\/(service|checks)$/.test(path)
    ? [...SERVICES, 'WEB', 'none']
    : [...NODES, 'EXT-1', 'bench', 'none']
  const name = pick(path === 'health/state' ? ['any', ...STATES] : names)
  const rest = /\/(nodes|services)$/.test(path) ? '' : `/${encodeURIComponent(name)}`
  return { line: `GET /v1/${path}${rest}?${query.toString()}` }
}
