import { expect, test } from 'vitest'
import { recordedItems } from '../../testing/kubernetes/api-server.ts'
import { fullNameOf, SERVICE_LABEL } from './objects.ts'
import type { Machine, Port, Service, Slice, Texts } from './objects.ts'
import { choiceOf, originalsOf, type Choice } from './originals.ts'

const MACHINES = new Map(recordedItems<Machine>('nodes').map((one) => [fullNameOf(one), one]))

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
    tags: 'a,,b ',
    'meta-k': 'v',
  }
  const all = Object.fromEntries(
    Object.entries(ofNamespace).map(([key, text]) => [`rollcall/${key}`, text]),
  )

  expect(choiceOf(serviceOf('private', { 'rollcall/env': 'test' }), all)).toEqual({
    name: 'private',
    isNamed: false,
    env: 'test',
    tags: ['a', 'b'],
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

test('rollcall/port chooses the first port', () => {
  const [pod] = entriesOf('orders', { 'rollcall/port': 'grpc' })

  expect(pod?.fields['addresses']).toEqual(['grpc://198.51.100.1:9090', 'http://198.51.100.1:8080'])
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
