/**
 * For every state of an instance, compares `trafficStateOf` and `sharesOf` with what callers really get.
 * And for every way in, a registration must not undo what an operator has set.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import {
  sharesOf,
  TRAFFIC_STATES,
  trafficStateOf,
  HEADERS,
  type Explanation,
  type Instance,
  type ServiceDependencies,
  type ServiceList,
  type ServiceView,
  type TrafficState,
} from '@rollcall/protocol'
import { afterAll, describe, expect, test } from 'vitest'
import { Balancer } from '../../../packages/client/src/registry/balancer.ts'
import { RemoteEntry } from '../../../packages/server/src/instances/table/entry.ts'
import { showRemotes } from '../../../packages/server/src/instances/zones/remote.ts'
import { startNode } from './node.ts'
import { SHAPES, WAYS_IN } from './ways-in.ts'

const RULES = { anonymous: [{ area: 'services', prefix: '', may: 'read' }] } as const
const node = await startNode(RULES)
afterAll(() => node[Symbol.asyncDispose]())
const root = node.client('root')
const { core } = node.app.plane

const NATIVE = '/registry/v1'
const HOSTS = { a: '10.0.0.1', b: '10.0.0.2' } as const
type Id = keyof typeof HOSTS

async function json<T>(line: string, body?: unknown): Promise<T> {
  const { status, text } = await root(line, { body })
  if (status >= 300) throw new Error(`${line}: ${text}`)
  return (text === '' ? undefined : JSON.parse(text)) as T
}

/** The steps that bring the instance `a` of a service into a state. */
function stepsFor(service: string) {
  const path = (id: Id) => `${NATIVE}/services/${service}/instances/${id}`
  const key = { ...node.app.plane.place, service, id: 'a' }
  const entry = () => core.table.find(key) ?? expect.unreachable()
  return {
    register: (body: object = {}, id: Id = 'a') =>
      json(`PUT ${path(id)}`, { addresses: [`http://${HOSTS[id]}:80`], ...body }),
    patch: (body: object) => json(`PATCH ${path('a')}`, body),
    hold: () => core.markHeld(entry()),
    withCheck: (Status: string) =>
      json('PUT /v1/agent/service/register', {
        ID: `${service}-a`,
        Name: service,
        Address: HOSTS.a,
        Port: 80,
        Check: { TTL: '1h', Status },
      }),
    /** Replaces it with the copy that another site would send. */
    moveAway(state: 'reachable' | 'unreachable'): void {
      const own = entry()
      const homeZone = { zone: 'far', state, unreachableSinceMs: Number(state === 'unreachable') }
      const place = { service: own.service, zone: 'far', id: 'a' }
      const remote = new RemoteEntry(place, { homeZone, shownCount: 0, drop() {} })
      remote.copy = { record: own.record, isListed: true, heldSinceMs: 0 }
      own.service.addRemote(remote)
      showRemotes(core, place)
      node.app.plane.cancel(key)
    },
  }
}

type Step = (steps: ReturnType<typeof stepsFor>) => unknown
const registered =
  (body: object = {}): Step =>
  (it) =>
    it.register(body)
const patched =
  (body: object): Step =>
  (it) =>
    it.patch(body)
const held: Step = (it) => it.hold()
const [up, drained] = [registered(), patched({ statusOverride: 'out_of_service' })]

const CASES: Readonly<Record<string, readonly [TrafficState, ...Step[]]>> = {
  up: ['up', up],
  heavy: ['up', registered({ weight: 3 })],
  fraction: ['up', up, patched({ exactWeight: 0.25 })],
  overdue: ['up', registered({ ttlMs: 9_000 }), () => node.pass(7_000)],
  warning: ['up', (it) => it.withCheck('warning')],
  'overridden-up': ['up', registered({ status: 'down' }), patched({ statusOverride: 'up' })],
  'other-site': ['up', up, (it) => it.moveAway('reachable')],
  'weight-0': ['zero_weight', registered({ weight: 0 })],
  'set-to-0': ['zero_weight', up, patched({ weight: 0 })],
  held: ['held', up, held],
  'held-weight-0': ['held', registered({ weight: 0 }), held],
  unreachable: ['unreachable', up, (it) => it.moveAway('unreachable')],
  starting: ['starting', registered({ status: 'starting' })],
  disabled: ['out_of_service', registered({ status: 'out_of_service' })],
  drained: ['out_of_service', up, drained],
  'held-drained': ['out_of_service', up, drained, held],
  down: ['down', registered({ status: 'down' })],
  critical: ['starting', (it) => it.withCheck('critical')],
  'overridden-down': ['down', up, patched({ statusOverride: 'down' })],
  'unreachable-down': ['down', registered({ status: 'down' }), (it) => it.moveAway('unreachable')],
}

interface Listed {
  readonly status?: string | number
  readonly healthy?: boolean
  readonly enabled?: boolean
  readonly weight?: number
}

const isA = (listed: object): boolean => JSON.stringify(listed).includes(HOSTS.a)

/** Whether a client of each protocol would call `a`. */
const FRONTS: Readonly<Record<string, (service: string) => Promise<boolean>>> = {
  Consul: async (service) =>
    (await json<object[]>(`GET /v1/health/service/${service}?passing`)).some(isA),
  async Eureka(service) {
    type Answer = { application: { instance: Listed[] } }
    const { application } = await json<Answer>(`GET /eureka/apps/${service}`)
    return application.instance.some((one) => isA(one) && one.status === 'UP')
  },
  async Nacos(service) {
    const line = `GET /nacos/v1/ns/instance/list?serviceName=${service}`
    const { hosts } = await json<{ hosts: Listed[] }>(line)
    return hosts.some((one) => isA(one) && one.healthy && one.enabled && one.weight !== 0)
  },
  bilibili: async (service) =>
    isA(await root(`GET /discovery/fetch?env=default&appid=${service}&status=1`)),
  article: async (appid) =>
    isA(await root('POST /api/fetch', { body: { env: 'default', appid, status: 1 } })),
}

/** The states in which the manual says that the clients of a protocol call an instance. */
function calledIn(front: string): string[] {
  const manual = readFileSync(
    new URL('../../../docs/reference/services.md', import.meta.url),
    'utf8',
  )
  const row = manual.split('\n').find((line) => line.split('|')[1]?.split(/\W+/).includes(front))
  return [...(row?.split('|')[2] ?? '').matchAll(/`(\w+)`/g)].map(([, state = '']) => state)
}

function pickedShare(instances: readonly Instance[]): number {
  const draws = Array.from({ length: 100 }, (_, at) => (at + 0.5) / 100)
  const picked = draws.map((draw) => new Balancer({ random: () => draw }).choose(instances, 0))
  return picked.filter((one) => one && isA(one.addresses)).length / draws.length
}

/** As a client that uses the records with the best priority by their weight. */
function shareInDns(service: string): number {
  const { answers, additionals } = node.dns.ask(`${service}.service.rollcall`, 'SRV')
  const records = answers.flatMap((one) => (one.type === 'SRV' ? [one.data] : []))
  const best = records.filter(({ priority = 0 }) =>
    records.every((one) => priority <= (one.priority ?? 0)),
  )
  const name = additionals.find(isA)?.name
  const total = best.reduce((sum, { weight = 0 }) => sum + weight, 0)
  return (best.find(({ target }) => target === name)?.weight ?? 0) / (total || 1)
}

test('the cases have every state', () => {
  expect(new Set(Object.values(CASES).map(([state]) => state))).toEqual(new Set(TRAFFIC_STATES))
})

describe.for([
  ['alone', 0],
  ['beside an instance that is up', 1],
] as const)('%s', ([, others]) => {
  test.for(Object.entries(CASES))('%s', async ([name, [state, ...steps]]) => {
    const service = `${name}-${others}`
    const it = stepsFor(service)
    for (const step of steps) await step(it)
    if (others > 0) await it.register({}, 'b')
    const headers = { [HEADERS.consumer]: `user-of-${service}` }
    const view = await root(`GET ${NATIVE}/services/${service}`, { headers })
    const { instances } = JSON.parse(view.text) as ServiceView
    const at = instances.findIndex(({ addresses }) => isA(addresses))
    const instance = instances[at] ?? expect.unreachable()
    const share = sharesOf(instances)[at]
    expect(trafficStateOf(instance)).toBe(state)
    expect(pickedShare(instances)).toBe(share)
    expect(shareInDns(service)).toBe(share)

    const upCount = others + Number(state === 'up')
    const list = await json<ServiceList>(`GET ${NATIVE}/services?prefix=${service}`)
    expect(list.services[0]).toMatchObject({ service, upCount })
    const uses = `GET ${NATIVE}/services/user-of-${service}/dependencies`
    const [used] = (await json<ServiceDependencies>(uses)).dependencies
    expect([used?.up, used?.notUp]).toEqual([upCount, state === 'up' ? undefined : { [state]: 1 }])
    const { groups } = node.app.plane.roll({ env: 'default', service })
    const group = groups.find(
      ({ ids, zone }) => ids.includes(instance.id) && zone === instance.zone,
    )
    expect(group?.state).toBe(state)
    const asked = `GET ${NATIVE}/explain?service=${service}&id=${instance.id}&zone=${instance.zone}`
    const explained = await json<Explanation>(asked)
    expect(explained.traffic).toEqual({ state, share })
    expect(explained.overdue !== undefined).toBe(name === 'overdue')

    for (const [front, calls] of Object.entries(FRONTS)) {
      const isSkipped =
        (front === 'Nacos' && instance.weight === 0) || (front === 'Consul' && name === 'warning')
      expect([front, await calls(service)]).toEqual([
        front,
        calledIn(front).includes(state) && !isSkipped,
      ])
    }
  })
})

const REGISTRARS = Object.entries(WAYS_IN).filter(([, way]) => !way.env && !way.service)

test.for(REGISTRARS)('what an operator sets holds against a client of %s', async ([, way]) => {
  await using own = await startNode(RULES)
  const client = own.client('root')
  const list = async () => {
    const { text } = await client(`GET ${NATIVE}/services/orders`)
    return (JSON.parse(text) as ServiceView).instances
  }
  await way.register(client, SHAPES.ordinary)
  const path = `${NATIVE}/services/orders/instances/${(await list())[0]?.id}`
  const body = { exactWeight: 0.1, metadata: { canary: 'yes' }, statusOverride: 'out_of_service' }
  await client(`PATCH ${path}`, { body })
  await own.pass(1_000)
  await way.register(client, SHAPES.ordinary)
  await own.pass(1_000)
  expect(await list()).toMatchObject([
    {
      exactWeight: 0.1,
      metadata: { canary: 'yes' },
      status: 'out_of_service',
      clientValues: { weight: 1, metadata: { canary: null }, status: 'up' },
    },
  ])
  await client(`PATCH ${path}`, { body: { resetWeight: true, statusOverride: null } })
  await own.pass(1_000)
  const [reset] = await list()
  expect([reset?.exactWeight, reset?.clientValues]).toEqual([
    undefined,
    { metadata: { canary: null } },
  ])
})

test("clients of Nacos, Consul and bilibili get an operator's weight", async () => {
  const it = stepsFor('weighed')
  await it.register({ weight: 9 })
  await it.patch({ exactWeight: 2.4 })
  const textOf = async (line: string) => (await root(line)).text
  expect(await textOf('GET /nacos/v1/ns/instance/list?serviceName=weighed')).toContain(
    '"weight":2.4',
  )
  expect(await textOf('GET /v1/health/service/weighed')).toContain('"Passing":2,')
  expect(await textOf('GET /discovery/fetch?env=default&appid=weighed&status=1')).toContain(
    '"weight":"2"',
  )
})
