import { start, stepwise } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { CALLERS } from '../../security/index.ts'
import { accessText, ChangingAccess, withLimits } from '../../testing/security/access.ts'
import { recordingLog } from '../../testing/index.ts'
import { LinkedShares } from '../../testing/instances/linked-shares.ts'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { Consumers } from './consumers.ts'
import type { ReadingProtocol } from './look-ups.ts'

const DAY_MS = 86_400_000
const key = (service: string) => ({ env: 'default', service })
const ORDERS = key('orders')
const ip = (n: number) => `10.7.${n >> 8}.${n & 255}`

function setUp({
  usesMax = 1_000,
  ids = ['n1'],
  zones = [] as string[],
  access = undefined as ChangingAccess | undefined,
} = {}) {
  const links = new LinkedShares()
  const { log, lines } = recordingLog()
  const members = ids.map((id) => ({ id, state: 'alive' as 'alive' | 'lost' }))
  const harness = setUpPlane()
  const { clock } = harness
  const register = (service: string, host: string, on = harness) =>
    on.register({ service, id: host }, { addresses: [`http://${host}:80`] })
  const nodeOf = (node: string) => {
    const own = node === 'n1' ? harness : setUpPlane({ node })
    const instances = own.plane
    register('orders', '10.0.0.1', own)
    register('shop', '10.0.0.22', own)
    const cluster = { members: () => members, zones: () => zones }
    const consumers = new Consumers({
      instances,
      shares: links.add(node),
      cluster,
      usesMax,
      access,
      clock,
      log,
    })
    const from = (address: string, claim?: string, protocol: ReadingProtocol = 'native') =>
      consumers.lookUpsOf({ caller: { ...CALLERS.anyone, address }, protocol, claim })
    return Object.assign(consumers, { from })
  }
  return { harness, clock, lines, links, members, register, nodeOf, n1: nodeOf('n1') }
}

test('every node gives the answer of all, and counts a caller of several once', async () => {
  const { n1, nodeOf, clock } = setUp({ ids: ['n1', 'n2'] })
  const n2 = nodeOf('n2')
  n1.from('10.0.0.22', undefined, 'dns').service(ORDERS)
  await clock.advance(5_000)
  n2.from('10.0.0.22', undefined, 'dns').service(ORDERS)
  n2.from('10.0.0.9').service(ORDERS)
  using _ = n2.from('10.0.0.3', 'billing@lab').watch({ services: [ORDERS] })
  await clock.advance(2_000)

  const answer = await n1.of(ORDERS)

  expect(await n2.of(ORDERS)).toEqual(answer)
  expect(answer).toMatchObject({ total: 3, unnamed: 1, complete: false })
  expect(answer.consumers).toMatchObject([
    {
      address: '10.0.0.3',
      services: [{ env: 'lab', service: 'billing' }],
      by: 'name',
      watching: true,
    },
    { services: [key('shop')], by: 'address', protocol: 'dns', lastAt: clock.wallMs() - 2_000 },
    { address: '10.0.0.9', services: [], watching: false },
  ])
  expect(answer.caveats.join()).toMatch(/n1 started 7 s ago, n2 .*shared machine.*resolver/)
  expect((await n1.dependenciesOf(key('shop'))).dependencies).toMatchObject([
    { service: 'orders', by: 'address', callers: 1, up: 1, total: 1 },
  ])
})

test('names the nodes that are silent, lost or of an earlier release, and other zones', async () => {
  const { n1, nodeOf, links, members } = setUp({ ids: ['n1', 'n2', 'n3'], zones: ['west'] })
  nodeOf('n2')
  links.silent.add('n2')
  links.add('n3')
  members.push({ id: 'n4', state: 'lost' })
  n1.from('10.0.0.9').service(ORDERS)

  const { total, nodes, caveats } = await n1.of(ORDERS)

  expect(total).toBe(1)
  expect(nodes.map(({ failure }) => failure?.slice(9, 32))).toEqual([
    undefined,
    'n2 is not available.',
    'n3 runs another release',
    'n4 is not reachable.',
  ])
  expect(caveats.at(-1)).toContain('other sites')
})

test('forgets a look-up after a day, which makes room, and keeps an open watch', async () => {
  const { n1, clock } = setUp({ usesMax: 10 })
  await using _ = start(n1)
  const watch = n1.from(ip(0)).watch({ services: [ORDERS] })
  for (let n = 1; n < 20; n += 1) n1.from(ip(n), `s${n}`).service(ORDERS)
  await clock.advance(DAY_MS)
  expect(await n1.of(ORDERS)).toMatchObject({ total: 10, complete: false })

  await clock.advance(700_000)
  n1.from(ip(99)).service(ORDERS)
  watch[Symbol.dispose]()

  const { consumers, complete } = await n1.of(ORDERS)
  expect(consumers).toMatchObject([{ address: ip(0), watching: false }, { address: ip(99) }])
  expect(complete).toBe(true)
})

test('a principal with limits leaves room for the consumers of others', async () => {
  const access = new ChangingAccess(withLimits(accessText({ pay: [] }), { pay: { watchers: 1 } }))
  const { n1, register } = setUp({ usesMax: 10, access })
  const caller = { ...CALLERS.anyone, principal: 'pay', address: ip(1) }
  for (let n = 0; n < 10; n += 1) {
    register(`s${n}`, '10.0.0.1')
    n1.lookUpsOf({ caller, protocol: 'native', claim: undefined }).service(key(`s${n}`))
  }
  n1.from('10.0.0.2').service(ORDERS)
  const answers = await Promise.all(['s7', 's8', 'orders'].map((name) => n1.of(key(name))))
  expect(answers.map(({ total }) => total)).toEqual([1, 0, 1])
})

test('floods of callers and of missing names replace no consumer, and leave room for new ones', async () => {
  const { n1, register } = setUp({ usesMax: 5_000 })
  const flooded = ['orders', 'a', 'b', 'c', 'd', 'e'].map(key)
  for (const { service } of [...flooded, key('quiet')]) register(service, '10.0.0.1')
  n1.from('10.0.0.2', 'early').service(ORDERS)
  for (let n = 0; n < 2_000; n += 1) {
    for (const one of flooded) n1.from(ip(n)).service(one)
    n1.from('10.6.6.6').service(key(`typo-${n}`))
    n1.from(ip(n)).watch({ keys: [`k${n}`] })
  }
  n1.from('10.0.0.3', 'late').service(ORDERS)
  n1.from('10.0.0.4').service(key('quiet'))
  n1.from('10.0.0.4').service(key('tax'))

  const orders = await n1.of(ORDERS, { limit: 5 })
  const quiet = await n1.of(key('quiet'))

  expect(orders.services.map(({ service }) => service)).toEqual(['early', 'late'])
  // Six services share the four fifths that are not reserved.
  expect([orders.total, orders.consumers.length]).toEqual([669, 5])
  expect(orders.caveats.join()).toContain('had no room')
  expect([quiet.total, quiet.caveats.join().includes('had no room')]).toEqual([1, false])
  expect(await n1.askingFor(key('tax'))).toMatchObject({ total: 1 })
  expect(await n1.askingFor(key('typo-1999'))).toBeUndefined()
})

test('a look-up in another spelling counts for the service that appears later', async () => {
  const { n1, register } = setUp()
  n1.from('10.0.0.2', 'web', 'eureka').service(key('PAY_API'))
  n1.from('10.0.0.2', 'web', 'dns').service(key('pay-api'))
  n1.from('10.0.0.2', 'web').service(key('pay_api'))
  expect(await n1.askingFor(key('Pay_Api'))).toMatchObject({ total: 2 })

  register('Pay_Api', '10.0.0.5')

  expect(await n1.askingFor(key('Pay_Api'))).toBeUndefined()
  expect((await n1.dependenciesOf(key('web'))).dependencies).toMatchObject([
    { service: 'pay_api', up: 0, total: 0, callers: 1 },
    { service: 'Pay_Api', up: 1, callers: 2 },
  ])
})

test.each([
  ['a, b@lab', ['a', 'b']],
  ['%E8%AE%A2', [':_:rky']],
  [Buffer.from('订').toString('latin1'), [':_:rky']],
  [',@,x@', []],
  ['a'.repeat(200), []],
  ['a,'.repeat(300), []],
])('the claim %j names %j', async (claim, names) => {
  const { n1 } = setUp()
  n1.from('10.0.0.2', claim).service(ORDERS)
  const { services, total } = await n1.of(ORDERS)
  expect([total, services.map(({ service }) => service)]).toEqual([1, names])
})

test('tools and nodes are no consumers, and the nodes are no dependency', async () => {
  const { n1 } = setUp()
  n1.from('10.0.0.2', '(none)').service(ORDERS)
  n1.lookUpsOf({ caller: CALLERS.node, protocol: 'native', claim: undefined }).service(ORDERS)
  n1.from('10.0.0.2', 'web', 'bilibili').service(key('infra.discovery'))
  expect((await n1.of(ORDERS)).total).toBe(0)
  expect((await n1.dependenciesOf(key('web'))).dependencies).toEqual([])
})

test('a node without a table says so', async () => {
  const { n1 } = setUp({ usesMax: 0 })
  n1.from('10.0.0.2').service(ORDERS)
  expect((await n1.of(ORDERS)).nodes[0]?.failure).toContain('"limits.consumersMax" is 0')
})

test('the usage of a service has its newest use at this node, under any of its names', async () => {
  const { n1, nodeOf, clock, register } = setUp({ ids: ['n1', 'n2'] })
  const idleTimes = async (node = n1) =>
    (await stepwise(clock, node.usage())).map(({ service, idleS }) => [service, idleS])
  register('watched', '10.0.0.3')
  using _ = n1.from(ip(1)).watch({ services: [key('watched')] })
  n1.from(ip(1)).service(ORDERS)
  n1.from(ip(1), undefined, 'consul').service(key('ORDERS'))
  await clock.advance(5_000)
  n1.from(ip(2), undefined, 'consul').service(key('ORDERS'))
  n1.from(ip(3), undefined, 'eureka').all()
  await clock.advance(2_000)
  expect(await idleTimes()).toEqual([
    ['orders', 2],
    ['shop', undefined],
    ['watched', 0],
  ])
  expect(await idleTimes(nodeOf('n2'))).toEqual([
    ['orders', undefined],
    ['shop', undefined],
  ])
  await clock.advance(DAY_MS)
  expect(await idleTimes()).toEqual([
    ['orders', undefined],
    ['shop', undefined],
    ['watched', 0],
  ])
})

test('the usage has an ended service while the plane or a caller that has found it remembers it', async () => {
  const { n1, harness, clock, register } = setUp()
  const among = ({ service }: { service: string }) => service !== 'shop'
  const usage = async () =>
    (await stepwise(clock, n1.usage({ among }))).map(({ service, idleS }) => `${service} ${idleS}`)
  register('Unused', '10.0.0.1')
  register('Upper', '10.0.0.1')
  for (const name of ['orders', 'shop', 'odrers']) n1.from(ip(1)).service(key(name))
  n1.from(ip(1), undefined, 'consul').service(key('UPPER'))
  for (const service of ['orders', 'Unused'])
    harness.plane.cancel(harness.ref({ service, id: '10.0.0.1' }))
  expect(await usage()).toEqual(['Unused undefined', 'Upper 0', 'orders 0'])
  harness.run(3 * 3_600_000)
  n1.from(ip(2)).service(ORDERS)
  expect(await usage()).toEqual(['orders 0', 'upper 10800'])
})

test('the usage warns once that it omits Eureka clients that fetch all services', async () => {
  const { n1, clock, lines } = setUp()
  n1.from(ip(1), undefined, 'eureka').all()
  await clock.advance(DAY_MS + 1_000)
  n1.from(ip(2), undefined, 'eureka').service(ORDERS)
  n1.from(ip(3), undefined, 'consul').all()
  await stepwise(clock, n1.usage())
  n1.from(ip(4), undefined, 'eureka').all()
  expect(lines).toEqual([])
  for (const _ of [1, 2]) await stepwise(clock, n1.usage())
  expect(lines).toEqual([expect.stringMatching(/^warn: the service alerts .*"from":"10.7.0.4"/)])
})

test('a node that notes no callers still has the usage of its services', async () => {
  const { n1, clock } = setUp({ usesMax: 0 })
  n1.from(ip(1)).service(ORDERS)
  const [first] = await stepwise(clock, n1.usage())
  expect(first).toMatchObject({ ...ORDERS, states: { up: 1 }, idleS: undefined })
})
