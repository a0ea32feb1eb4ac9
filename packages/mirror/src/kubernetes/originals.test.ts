import { expect, test } from 'vitest'
import { recordedItems } from '../testing/kubernetes/recorded.ts'
import {
  fullNameOf,
  SERVICE_LABEL,
  type KubeNode,
  type Port,
  type Service,
  type Slice,
  type SliceEndpoint,
  type Texts,
} from './objects.ts'
import { choiceOf, originalsOf, type Choice } from './originals.ts'

const MACHINES = new Map(recordedItems<KubeNode>('nodes').map((one) => [fullNameOf(one), one]))

function serviceOf(name: string, more: Texts = {}): Service {
  const service = recordedItems<Service>('services').find(
    (one) => one.metadata.name === name,
  ) as Service
  const annotations = { ...service.metadata.annotations, ...more }
  return { ...service, metadata: { ...service.metadata, annotations } }
}

function slicesOf(name: string): Slice[] {
  return recordedItems<Slice>('slices').filter(
    (one) => one.metadata.labels?.[SERVICE_LABEL] === name,
  )
}

function entriesOf(name: string, annotations: Texts = {}, slices = slicesOf(name)) {
  const service = serviceOf(name, annotations)
  return originalsOf({ service, choice: choiceOf(service) as Choice, slices }, 'east', MACHINES)
}

test('a Service inherits the annotations of its namespace, except for its name and port', () => {
  const ofNamespace = {
    mirror: 'True',
    env: 'prod',
    name: 'x',
    port: 'x',
    tags: String.raw`a,,b , entrypoints=web\,websecure,\d`,
    'meta-k': 'v',
  }
  const all = Object.fromEntries(
    Object.entries(ofNamespace).map(([key, text]) => [`rollcall/${key}`, text]),
  )

  expect(choiceOf(serviceOf('private', { 'rollcall/env': 'test' }), all)).toEqual({
    name: 'private',
    isNamed: false,
    env: 'test',
    tags: ['a', 'b', 'entrypoints=web,websecure', String.raw`\d`],
    metadata: { k: 'v' },
    address: 'pods',
  })
  expect(choiceOf(serviceOf('private'))).toBeUndefined()
  expect(choiceOf(serviceOf('private', { 'rollcall/mirror': 'false' }), all)).toBeUndefined()
})

test.each([
  ['mirror', 'yes', 'Set rollcall/mirror to'],
  ['name', 'a b', 'Use only letters'],
  ['env', '', 'Use only letters'],
  ['port', 'admin', 'Set rollcall/port to'],
  ['address', 'load-balancer', 'Its type has no load-balancer'],
  ['address', 'node-ports', 'Its type has no node-ports'],
])('explains why rollcall/%s cannot be "%s"', (key, text, sentence) => {
  expect(choiceOf(serviceOf('orders', { [`rollcall/${key}`]: text }))).toContain(sentence)
})

test('a pod in two slices is one instance, with IPv4 first and its worse status', () => {
  const [six, four] = slicesOf('dual') as [Slice, Slice]
  const endpoints = four.endpoints?.map((one) => ({ ...one, conditions: { ready: false } })) ?? []

  expect(entriesOf('dual', {}, [six, { ...four, endpoints }, six])).toMatchObject([
    {
      status: 'starting',
      fields: {
        addresses: ['http://198.51.100.10:8080', 'http://[2001:db8::10]:8080'],
        statusReason: 'not ready in Kubernetes',
      },
    },
  ])
})

test('the ports have the order of the Service, unless rollcall/port chooses the first', () => {
  const [http, grpc] = ['http://198.51.100.1:8080', 'grpc://198.51.100.1:9090']
  const reversed = slicesOf('orders').map((one) => ({
    ...one,
    ports: one.ports?.toReversed() ?? [],
  }))

  for (const slices of [slicesOf('orders'), reversed]) {
    const addressesWith = (more: Texts) => entriesOf('orders', more, slices)[0]?.fields['addresses']
    expect(addressesWith({})).toEqual([http, grpc])
    expect(addressesWith({ 'rollcall/port': 'grpc' })).toEqual([grpc, http])
  }
})

test('a pod and its successor with the same name are two instances', () => {
  const [slice] = slicesOf('search') as [Slice]
  const endpoints = [
    { uid: 'old', terminating: true },
    { uid: 'new', terminating: false },
  ].map(({ uid, terminating }): SliceEndpoint => ({
    addresses: ['198.51.100.1'],
    conditions: { terminating },
    targetRef: { kind: 'Pod', name: 'db-0', uid },
    zone: 'no name',
  }))

  const [old, next] = entriesOf('search', {}, [{ ...slice, endpoints }])

  expect([old?.status, next?.status]).toEqual(['out_of_service', 'up'])
  expect(old?.place).not.toBe(next?.place)
  expect(next).toMatchObject({
    metadata: { 'kubernetes-pod': 'shop/db-0' },
    fields: { zone: undefined, statusReason: undefined },
  })
})

test('a node is at its internal address, or else its external one', () => {
  const service = serviceOf('search', { 'rollcall/address': 'node-ports' })
  const chosen = { service, choice: choiceOf(service) as Choice, slices: slicesOf('search') }
  const addressesWith = (...types: string[]) => {
    const addresses = types.map((type) => ({ type, address: type }))
    const machines = new Map([['/node-b', { metadata: { name: 'node-b' }, status: { addresses } }]])
    return originalsOf(chosen, 'east', machines).flatMap(({ fields }) => fields['addresses'])
  }

  expect(addressesWith('Hostname', 'ExternalIP', 'InternalIP')).toEqual(['http://InternalIP:30080'])
  expect(addressesWith('Hostname', 'ExternalIP')).toEqual(['http://ExternalIP:30080'])
  expect(addressesWith('Hostname')).toEqual([])
})

test.each<[Port, string]>([
  [{ name: 'https-admin' }, 'https'],
  [{ name: 'httpsx' }, 'http'],
  [{ name: 'my-grpc' }, 'http'],
  [{ name: 'grpc', appProtocol: 'Redis' }, 'redis'],
  [{ appProtocol: 'kubernetes.io/h2c' }, 'http'],
  [{ appProtocol: 'kubernetes.io/ws' }, 'ws'],
  [{ name: 'tcp', appProtocol: 'example.com/own' }, 'tcp'],
  [{ name: 'https', protocol: 'UDP' }, 'udp'],
])('the port %j has the scheme %s', (port, scheme) => {
  const slices = slicesOf('legacy').map((one) => ({ ...one, ports: [{ ...port, port: 1 }, {}] }))

  expect(entriesOf('legacy', {}, slices)[0]?.fields['addresses']).toEqual([
    `${scheme}://198.51.100.200:1`,
  ])
})

test('a pod without ports is at its address, and one with many keeps 16', () => {
  const ports = Array.from({ length: 20 }, (_, at) => ({ name: `p${at}`, port: at + 1 }))
  const withPorts = (given: Port[] | null) =>
    entriesOf(
      'db',
      {},
      slicesOf('db').map((one) => ({ ...one, ports: given })),
    )[0]?.fields

  expect(withPorts(null)).toMatchObject({ addresses: [], hostname: '198.51.100.7' })
  expect(withPorts(ports)?.['addresses']).toHaveLength(16)
})

test('a node has the status of its best pod, and names no pod', () => {
  const entries = entriesOf('search', { 'rollcall/address': 'node-ports' }, slicesOf('db'))

  expect(entries.map(({ id, status, fields }) => [id, status, fields['zone']])).toEqual([
    ['node-a', 'up', 'zone-a'],
    ['node-b', 'starting', 'zone-b'],
  ])
  expect(entries[0]?.metadata).toEqual({
    'kubernetes-cluster': 'east',
    'kubernetes-service': 'shop/search',
  })
})
