import { expect, test } from 'vitest'
import {
  agentsAt,
  BRIDGE,
  type Listening,
  type Sent,
} from '../../testing/instances/agent-harness.ts'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'

function setUp() {
  const it = setUpPlane()
  const agents = agentsAt(it.plane)
  agents.addMachines()
  return { ...it, ...agents }
}

const at = (host: string, more: Sent = {}): Sent => ({ addresses: [`http://${host}:80`], ...more })
const on = (machine: string): Sent => ({ metadata: { 'rollcall.machine': machine } })
const LOCAL: Listening = { bind: '127.0.0.1' }
const PROXY = { from: '192.0.2.99' }
const STORAGE: Listening = { metadata: { bind: '::', 'rollcall.unoffered': '10.9.0.1,fd09::1' } }

type Row = [what: string, registration: Sent, listener?: Listening]

const SAME: Row[] = [
  ['an address of the machine', {}],
  [
    'its second address',
    { addresses: ['unix:/run/a', 'http://a.example:1', 'grpc://192.0.2.1:80'] },
  ],
  ['the bound address', {}, { bind: '192.0.2.1' }],
  ['another notation of IPv6', at('[2001:DB8:0::1]'), { addresses: ['tcp://[2001:db8::1]:80'] }],
  ['an address that the agent does not offer', at('10.9.0.1'), STORAGE],
  ['an IPv6 address that the agent does not offer', at('[FD09:0::1]'), STORAGE],
  ['another declared zone', { zone: 'z2' }],
  ['a published port of a container', { hostname: '3f9c01d2', ...on('3f9c01d2') }],
  ['the hostname', at('web-1')],
  ['the hostname with a domain', at('WEB_1.example.org')],
  ['the hostname without its domain', at('web-1'), { hostname: 'web-1.example.org' }],
  ['the hostname with a final dot', at('web-1.example.org.'), { hostname: 'web-1.Example.org' }],
  [
    'a name and the IP address beside it',
    at('shop.example', { foreign: 'eureka {"ipAddr":"192.0.2.1"}' }),
  ],
  ['loopback on the stated machine', at('127.0.0.1', on('web-1')), LOCAL],
  ['loopback of a wildcard listener', at('127.0.0.1', { hostname: 'web-1' })],
  ['loopback of a listener on ::', at('[::1]', on('web-1')), { metadata: { bind: '10.0.0.1,::' } }],
  ['localhost', at('LocalHost', on('web-1')), LOCAL],
  ['a wildcard address', at('0.0.0.0', on('web-1')), { bind: '192.0.2.1' }],
  ['loopback, sent from the machine', at('127.0.0.1', { from: '::ffff:192.0.2.1' }), LOCAL],
  ['loopback, sent beside the node', at('127.0.0.1', { from: '::1' }), { from: '127.0.0.1' }],
  ['the bridge of this machine', at(BRIDGE, { from: '192.0.2.1' })],
  ['a guessed address while it starts', { status: 'starting', hostname: 'web-1' }, LOCAL],
]

const DIFFERENT: Row[] = [
  ['another port', { addresses: ['http://192.0.2.1:81'] }],
  ['an unoffered address at another port', { addresses: ['http://10.9.0.1:81'] }, STORAGE],
  [
    "the agent's metadata, but another address",
    at('192.0.2.2', { metadata: { 'rollcall.unoffered': '192.0.2.1' } }),
  ],
  ['another service', { service: 'api', status: 'down' }],
  ['another env', { env: 'test' }],
  ['no address', { addresses: [], hostname: 'web-1' }],
  [
    'another machine, sent from this one',
    at('192.0.2.2', { hostname: 'web-1', from: '192.0.2.1' }),
  ],
  ['another name, sent from this machine', at('web-2', { hostname: 'web-1', from: '192.0.2.1' })],
  [
    'this machine at another port, and another machine',
    { addresses: ['http://web-1:81', 'http://web-1.b:80'] },
    { hostname: 'web-1.a' },
  ],
  ['another domain', at('web-1.east'), { hostname: 'web-1.west' }],
  ['an address on which it does not listen', { hostname: 'web-1' }, LOCAL],
  ['another loopback address', at('127.0.0.2', on('web-1')), LOCAL],
  ['localhost, on which it does not listen', at('localhost', on('web-1')), { bind: '192.0.2.1' }],
  ['loopback on another machine', at('127.0.0.1', { ...on('web-2'), from: '192.0.2.1' })],
  [
    'loopback in another domain',
    at('127.0.0.1', { ...on('web-1.a'), from: '192.0.2.1' }),
    { hostname: 'web-1.b' },
  ],
  ['loopback, sent from another machine', at('127.0.0.1', { from: '192.0.2.2' })],
  ['loopback, sent through the same proxy', at('127.0.0.1', PROXY), PROXY],
  ['the bridge of another machine', at(BRIDGE, { from: '192.0.2.2' })],
  ["the bridge of the node's machine", at(BRIDGE, { from: '127.0.0.1' })],
]

/** Whether the listener is listed if it comes first, and if the registration comes first. */
function isListedInBothOrders(registration: Sent, listener?: Listening) {
  const [first, second] = [setUp(), setUp()]
  first.discover(listener)
  first.program(registration)
  second.program(registration)
  second.discover(listener)
  return [first, second].map(({ ids }) => ids().includes('web-1:80'))
}

test.for(SAME)('a registration with %s displaces the listener', ([, registration, listener]) => {
  expect(isListedInBothOrders(registration, listener)).toEqual([false, false])
})

test.for(DIFFERENT)('a registration with %s leaves the listener', ([, registration, listener]) => {
  expect(isListedInBothOrders(registration, listener)).toEqual([true, true])
})

test('an address is no longer shared when the other machine is gone', () => {
  const { plane, ref, program, discover } = setUp()
  plane.cancel(ref({ service: 'infra.machine', id: 'web-2' }))
  program(at(BRIDGE))
  expect(discover()).toBe('final')
})
