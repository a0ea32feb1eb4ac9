import { inBrackets } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { agentsAt, BRIDGE, type Sent } from '../../testing/instances/agent-harness.ts'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'

/** The machine `box`, whose agent lists a program on all of `addresses`. */
interface Box {
  readonly addresses: readonly string[]
  /** Where the agent's requests come from. Default: the first address. */
  readonly from?: string
  readonly bind?: string
  readonly bridge?: string
}

function setUp(box: Box) {
  const it = setUpPlane()
  const { addMachines, program, discover } = agentsAt(it.plane)
  const { from = box.addresses[0] ?? '', bind = '::', bridge = BRIDGE } = box
  const listen = (hosts = box.addresses): unknown => {
    const metadata = {
      addresses: [...hosts, bridge].join(),
      'rollcall.bridges': `${bridge}/24,10.88.0.1/16`,
    }
    const agent = { hostname: 'box', from, tags: ['agent'] }
    program({ ...agent, service: 'infra.machine', id: 'box', addresses: [], metadata })
    const addresses = (bind === '::' ? hosts : [bind]).map((host) => `tcp://${inBrackets(host)}:80`)
    const ages = { processAgeMs: 60_000, listenerAgeMs: 0 }
    return discover({ ...agent, id: 'box:80', addresses, metadata: { bind }, ages })
  }
  addMachines()
  return { ...it, program, listen }
}

const [MAIN, FLOATING, ELSEWHERE, PROXY] = ['192.0.2.7', '192.0.2.100', '192.0.2.2', '192.0.2.99']
const HOST: Box = { addresses: [MAIN, FLOATING] }
const WITH_NODE: Box = { ...HOST, from: '127.0.0.1' }
const VM_BRIDGE = '192.168.122.1'
const WITH_VMS: Box = { ...HOST, bridge: VM_BRIDGE }
const container = (ip: string, from = '192.0.2.1'): Box => ({ addresses: [ip], from })
const at = (host: string, hostname: string, from: string): Sent => ({
  addresses: [`http://${host}:80`],
  hostname,
  from,
})
const stating = (machine: string, sent: Sent): Sent => ({
  ...sent,
  metadata: { 'rollcall.machine': machine },
})
const [IN_DOCKER, IN_POOL] = ['172.17.0.2', '172.31.0.2']

test.for<[string, unknown, Box, Sent]>([
  ['a container elsewhere', 'listed', container(IN_DOCKER), at(IN_DOCKER, 'b', ELSEWHERE)],
  ['the same without a name', 'listed', container(IN_DOCKER), at(IN_DOCKER, '', ELSEWHERE)],
  ['the same with Podman', 'listed', container('10.88.0.2'), at('10.88.0.2', '', ELSEWHERE)],
  ['the same with Compose', 'listed', container(IN_POOL), at(IN_POOL, 'b', ELSEWHERE)],
  ['the same in 172.18', 'listed', container('172.18.0.2'), at('172.18.0.2', '', ELSEWHERE)],
  ['the same in 172.20', 'listed', container('172.20.0.2'), at('172.20.0.2', '', ELSEWHERE)],
  ['the same beside the node', 'listed', container(IN_DOCKER), at(IN_DOCKER, 'b', IN_DOCKER)],
  ['the same behind one proxy', 'listed', container(IN_DOCKER, PROXY), at(IN_DOCKER, 'b', PROXY)],
  ['the same without a NAT', 'listed', { addresses: [IN_DOCKER] }, at(IN_DOCKER, 'b', ELSEWHERE)],
  ['the same without both', 'listed', { addresses: [IN_DOCKER] }, at(IN_DOCKER, '', ELSEWHERE)],
  ['the container itself', 'final', container(IN_DOCKER), at(IN_DOCKER, 'box', PROXY)],
  ['itself without a name', 'final', container(IN_DOCKER), at(IN_DOCKER, '', '192.0.2.1')],
  [
    'itself with an IP as name',
    'final',
    container(IN_DOCKER),
    at(IN_DOCKER, IN_DOCKER, '192.0.2.1'),
  ],
  ['itself as localhost', 'final', container(IN_DOCKER), at(IN_DOCKER, 'localhost', '192.0.2.1')],
  ['a container for its host', 'final', HOST, at(MAIN, '3f9c', MAIN)],
  ['the same with its own agent', 'final', HOST, stating('web-2', at(MAIN, 'web-2', MAIN))],
  ['the same through a proxy', 'final', container(IN_POOL, PROXY), at(IN_POOL, '3f9c', PROXY)],
  ['the same in 172.17.0.0/16', 'final', { addresses: [IN_DOCKER] }, at(IN_DOCKER, 'c', IN_DOCKER)],
  ['a tool elsewhere', 'final', HOST, at(MAIN, 'web-2', ELSEWHERE)],
  ['the same in 172.16.0.0/12', 'final', { addresses: [IN_POOL] }, at(IN_POOL, 'ci', ELSEWHERE)],
  ['the same beside the node', 'final', container(IN_POOL, '::1'), at(IN_POOL, 'ci', ELSEWHERE)],
  ['a load balancer', 'final', container(IN_POOL, '172.31.9.1'), at(IN_POOL, '', '172.31.9.2')],
  ['the same for the program only', 'final', container(IN_POOL), at(IN_POOL, '', '172.31.9.2')],
  ['the same in another network', 'final', container('172.31.5.2'), at('172.31.5.2', '', PROXY)],
  ['the same for a NAT', 'final', container(MAIN), at(MAIN, 'ci', ELSEWHERE)],
  ['the same for IPv6', 'final', { addresses: [MAIN, 'fd00::7'] }, at('[fd00::7]', 'ci', PROXY)],
  [
    "the same for the agent's source",
    'final',
    { ...HOST, from: FLOATING },
    at(FLOATING, 'ci', PROXY),
  ],
  ['the same for a bound address', 'final', { ...HOST, bind: FLOATING }, at(FLOATING, 'ci', PROXY)],
  ['another stated machine', 'listed', HOST, stating('web-2', at(MAIN, '', ELSEWHERE))],
  ['a floating address of a peer', 'listed', HOST, at(FLOATING, 'b', ELSEWHERE)],
  ['the same behind one proxy', 'listed', { ...HOST, from: PROXY }, at(FLOATING, 'web-2', PROXY)],
  [
    'the same in a real 172.17.0.0/24',
    'listed',
    { addresses: ['172.17.0.11', '172.17.0.100'] },
    at('172.17.0.100', 'b', '172.17.0.12'),
  ],
  ['a floating address without a name', 'provisional', HOST, at(FLOATING, '', ELSEWHERE)],
  ['a floating address of this machine', 'provisional', HOST, at(FLOATING, 'box', MAIN)],
  [
    'the same with the id of the agent',
    'final',
    HOST,
    { ...at(FLOATING, 'box', MAIN), id: 'box:80' },
  ],
  [
    'a floating and a fixed address',
    'final',
    HOST,
    { addresses: [`http://${FLOATING}:80`, `http://${MAIN}:80`] },
  ],
  ['a program at a second bridge', 'final', WITH_VMS, at(VM_BRIDGE, 'box', MAIN)],
  ['that bridge elsewhere', 'listed', WITH_VMS, at(VM_BRIDGE, '', ELSEWHERE)],
  ['a program at the bridge', 'final', HOST, at(BRIDGE, 'box', PROXY)],
  ['a container at the bridge', 'final', HOST, at(BRIDGE, '3f9c', MAIN)],
  ['the same beside the node', 'final', WITH_NODE, at(BRIDGE, '3f9c', IN_DOCKER)],
  ['the bridge of another machine', 'listed', WITH_NODE, at(BRIDGE, 'b', ELSEWHERE)],
  ['a bridge without the listener', 'listed', { ...HOST, bind: MAIN }, at(BRIDGE, 'box', MAIN)],
])('with a registration of %s, the listener is %s', ([, verdict, box, sent]) => {
  const { program, listen, ids } = setUp(box)
  listen()
  program(sent)
  expect(ids().length).toBe(verdict === 'listed' ? 2 : 1)

  const later = setUp(box)
  later.program(sent)
  expect(later.listen()).toBe(verdict)
})

test('a listener returns when the floating address has left its machine', () => {
  const { program, listen, run } = setUp(HOST)
  program(at(FLOATING, '', ELSEWHERE))
  expect([listen([MAIN]), listen()]).toEqual(['listed', 'provisional'])
  run(1_000)
  expect(listen([MAIN])).toBe('listed')
})

test("the listener's first address is fixed before its machine is registered", () => {
  const { program, discover } = agentsAt(setUpPlane().plane)
  program({ hostname: 'ci', from: ELSEWHERE })
  expect(discover({ from: PROXY })).toBe('final')
})

test("a tool's persistent instance at a second address displaces the listener", () => {
  const { program, listen } = setUp(HOST)
  const persistence = { revision: 1, checker: 'none' } as const
  program({ ...at(FLOATING, 'orders.example.org', ELSEWHERE), persistence })

  expect(listen()).toBe('provisional')
})
