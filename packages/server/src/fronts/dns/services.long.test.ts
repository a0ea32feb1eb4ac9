import { stepwise } from '@rollcall/runtime'
import { expect, test, vi } from 'vitest'
import type { FactsRequest, ShownInstance } from '../../operations/index.ts'
import { createEndpoints } from './endpoints.ts'
import type { RecordSet } from './records.ts'
import { serviceRecords } from './service-records.ts'
import { dataOf, reverseOf, setUpDns } from './testing/set-up.ts'

const at = (host: string, facts: Partial<FactsRequest> = {}) => ({
  addresses: [`http://${host}:80`],
  ...facts,
})

test('answers the forms of a service in every domain and letter case', async () => {
  await using dns = await setUpDns()
  dns.app.register({ id: 'a' }, at('10.0.0.1', { tags: ['Blue', 'v1.2'] }))
  dns.app.register({ id: 'b' }, { addresses: ['http://10.0.0.2:80', 'grpc://[2001:db8::2]:90'] })
  dns.app.register({ id: 'c', env: 'Prod.EU' }, at('10.0.0.3'))
  dns.app.register({ id: 'd', zone: 'z2', service: 'far' }, at('10.0.0.4'))
  const expected = {
    'web.service.rollcall': '10.0.0.1, 10.0.0.2',
    'wEB.sERvice.SD.example.org': '10.0.0.1, 10.0.0.2',
    '_web._tcp.service.rollcall': '10.0.0.1, 10.0.0.2',
    '_web._tcp.rollcall': '10.0.0.1, 10.0.0.2',
    'blue.web.service.rollcall': '10.0.0.1',
    'v1.2.web.service.rollcall': '10.0.0.1',
    '_web._blue.service.z1.rollcall': '10.0.0.1',
    'web.service.prod-eu.env.rollcall': '10.0.0.3',
    'web.service.prod-eu.env.z1.zone.rollcall': '10.0.0.3',
    'far.service.z2.rollcall': '10.0.0.4',
    'far.service.z2.dc.rollcall': '10.0.0.4',
    'far.service.z1.rollcall': 'NXDOMAIN',
    'web.service.test.env.rollcall': 'NXDOMAIN',
    'web.service.z1.z1.rollcall': 'NXDOMAIN',
    'red.web.service.rollcall': 'NXDOMAIN',
    'x._web._blue.service.rollcall': 'NXDOMAIN',
    'shop.service.rollcall': 'NXDOMAIN',
    'junk.rollcall': 'NXDOMAIN',
    'web.service.consul': 'REFUSED',
  }
  const found = Object.keys(expected).map((name) => [name, dns.look(name)])
  expect(Object.fromEntries(found)).toEqual(expected)
  expect(dns.look('web.service.rollcall', 'AAAA')).toBe('2001:db8::2')
  const grpc = '1 256 90 20010db8000000000000000000000002.addr.rollcall'
  expect(dns.look('_web._grpc.service.rollcall', 'SRV')).toBe(grpc)
  expect(dns.look('_grpc._tcp.web.service.rollcall', 'SRV')).toBe(grpc)
  expect(dns.ask('wEB.service.ROLLcall')).toMatchObject({
    flag_aa: true,
    flag_ra: false,
    questions: [{ name: 'wEB.service.ROLLcall' }],
    answers: [{ name: 'wEB.service.ROLLcall', ttl: 7 }, {}],
  })
})

test('gives each target of an SRV record an address, in the response and by name', async () => {
  await using dns = await setUpDns()
  dns.app.register({ id: 'a' }, { addresses: ['http://10.0.0.1:80', 'grpc://10.0.0.1:90'] })
  dns.app.register({ id: 'b' }, { addresses: ['http://10.0.0.1:81'], weight: 3 })
  dns.app.register({ id: 'c' }, at('[2001:db8::1]'))
  const v4 = '0a000001.addr.sd.example.org'
  const v6 = '20010db8000000000000000000000001.addr.sd.example.org'
  const name = '_web._tcp.service.sd.example.org'
  expect(dns.look(name, 'SRV')).toBe(`1 256 80 ${v4}, 1 256 80 ${v6}, 1 768 81 ${v4}`)
  const glue = dns.ask(name, 'SRV').additionals.map((one) => `${one.name} ${dataOf(one)}`)
  expect(glue.sort()).toEqual([`${v4} 10.0.0.1`, `${v6} 2001:db8::1`])
  expect([dns.look(v4), dns.look(v4, 'AAAA'), dns.look(v6, 'AAAA')]).toEqual([
    '10.0.0.1',
    'NODATA',
    '2001:db8::1',
  ])
  expect(dns.look('0a00.addr.rollcall')).toBe('NXDOMAIN')
})

test('scales weights to 16 bits, and offers weight 0 only if there is no other', async () => {
  await using dns = await setUpDns()
  const weights = () => dns.look('web.service.rollcall', 'SRV').match(/\d+(?= 80)/g)
  dns.app.register({ id: 'a' }, at('10.0.0.1', { weight: 0 }))
  expect(weights()).toEqual(['256'])
  dns.app.register({ id: 'b' }, at('10.0.0.2', { weight: 1_000_000 }))
  dns.app.register({ id: 'c' }, at('10.0.0.3', { weight: 200_000 }))
  dns.app.register({ id: 'd' }, at('10.0.0.4', { weight: 1 }))
  expect(weights()).toEqual(['1', '13107', '65535'])
})

test('follows the status of instances, and has no name while none is usable', async () => {
  await using dns = await setUpDns()
  expect(dns.look('web.service.rollcall')).toBe('NXDOMAIN')
  dns.app.register({ id: 'a' }, at('10.0.0.1'))
  dns.app.register({ id: 'b' }, at('10.0.0.2', { status: 'starting' }))
  expect(dns.look('web.service.rollcall')).toBe('10.0.0.1')
  dns.app.plane.set(dns.app.ref(), { statusOverride: 'out_of_service' })
  expect(dns.ask('web.service.sd.example.org')).toMatchObject({
    rcode: 'NXDOMAIN',
    authorities: [{ name: 'sd.example.org', type: 'SOA', data: { minimum: 7 } }],
  })
  dns.app.register({ id: 'b' }, at('10.0.0.2'))
  expect(dns.look('web.service.rollcall')).toBe('10.0.0.2')
})

test('offers held and unreachable instances only if there is no other', async () => {
  await using dns = await setUpDns()
  const shown = (id: number, more: object): ShownInstance => {
    const { service, zone, record, revision } = dns.app.register(
      { id: `i${id}` },
      at(`10.0.0.${id}`),
    ).instance
    return { service, zone, record, revision, id: `i${id}`, heldSinceMs: 0, ...more }
  }
  const all = [
    shown(1, {}),
    shown(2, { heldSinceMs: 5 }),
    shown(3, { homeZone: { zone: 'z2', state: 'unreachable', unreachableSinceMs: 5 } }),
  ]
  const offeredFrom = (start: number) =>
    (
      stepwise(
        dns.app.clock,
        serviceRecords(all.slice(start), {
          selector: undefined,
          zone: undefined,
          ownZone: 'z1',
          domain: 'd',
          endpointOf: createEndpoints(0),
          offered: ({ record }) => record.content.addresses,
        }),
      ) as RecordSet | undefined
    )?.a
      ?.flat()
      .map(({ bytes }) => bytes.at(-1))
  expect([0, 1, 2].map(offeredFrom)).toEqual([[1], [2], [3]])
})

test('shuffles within a zone, and puts the own zone first until most of it has failed', async () => {
  await using dns = await setUpDns()
  dns.app.register({ id: 'far', zone: 'z2' }, at('10.0.1.1'))
  for (const id of [1, 2, 3]) dns.app.register({ id: `i${id}` }, at(`10.0.0.${id}`))
  const orders = Array.from({ length: 60 }, () =>
    dns.ask('web.service.rollcall').answers.map(dataOf),
  )
  expect(new Set(orders.map((order) => order[3]))).toEqual(new Set(['10.0.1.1']))
  expect(new Set(orders.map(String)).size).toBe(6)
  const priorities = () => dns.look('web.service.rollcall', 'SRV').match(/\d(?= 256)/g)
  expect(priorities()).toEqual(['1', '1', '1', '2'])
  for (const id of [1, 2]) dns.app.register({ id: `i${id}` }, at('10.0.0.9', { status: 'down' }))
  expect(priorities()).toEqual(['1', '1'])
})

test('finds names that are no host names, and never mixes two services', async () => {
  await using dns = await setUpDns()
  const long = `${'x'.repeat(63)}yz`
  const names = ['Pay_API', 'team/pay:v1', 'a.b', 'b', long, 'WEB', 'web', 'we.b', 'we-b']
  for (const [n, service] of names.entries())
    dns.app.register({ service }, at(`10.0.0.${n}`, { tags: ['a'] }))
  const found = (name: string) => names[Number(dns.look(`${name}.service.rollcall`).split('.')[3])]
  expect(['pay_api', 'pay-api', '_pay_api._tcp', 'team/pay:v1', 'team-pay-v1'].map(found)).toEqual([
    'Pay_API',
    'Pay_API',
    'Pay_API',
    'team/pay:v1',
    'team/pay:v1',
  ])
  const rest = ['a.b', 'a.a.b', '_a.b._tcp', `${'x'.repeat(63)}.yz`, 'WEB', 'we.b', 'we-b']
  expect(rest.map(found)).toEqual(['a.b', 'a.b', 'a.b', long, 'web', 'we.b', 'we-b'])
  for (const service of ['a.b', 'we-b']) dns.app.register({ service }, { status: 'down' })
  expect(['a.b', 'we-b'].map(found)).toEqual([undefined, undefined])
})

test('answers NODATA for each name on the way to a service, as QNAME minimisation needs', async () => {
  await using dns = await setUpDns()
  dns.app.register({ service: 'api.shop', env: 'prod', zone: 'z2' }, { tags: ['v1.2'] })
  const names = [
    'v1.2.api.shop.service.prod.env.z2.rollcall',
    '_api.shop._tcp.service.prod.env.z2.dc.rollcall',
    '_http._tcp.api.shop.service.z2.zone.prod.env.rollcall',
    '0a000001.addr.z2.rollcall',
  ]
  for (const labels of names.map((name) => name.split('.'))) {
    expect(dns.look(labels.join('.'))).toBe('10.0.0.1')
    for (const name of labels.map((_, start) => labels.slice(start).join('.'))) {
      const reply = { rcode: 'NOERROR', answers: [], authorities: [{ name: 'rollcall' }] }
      expect([name, dns.ask(name, 'TXT')]).toMatchObject([name, reply])
    }
  }
})

test('without a resolver, answers a host name as an alias or a target, and omits what DNS cannot express', async () => {
  await using dns = await setUpDns()
  dns.app.register({ id: 'a' }, at('DB.example.org'))
  dns.app.register({ id: 'b' }, at(`${'x'.repeat(64)}.org`))
  dns.app.register({ id: 'c' }, at('0.0.0.0'))
  expect(dns.ask('web.service.rollcall').answers).toMatchObject([
    { type: 'CNAME', data: 'db.example.org' },
  ])
  expect(dns.look('web.service.rollcall', 'SRV')).toBe('1 256 80 db.example.org')
  expect(dns.look('_web._tcp.service.rollcall')).toBe('NODATA')
  dns.app.register({ id: 'd' }, at('10.0.0.1'))
  expect(dns.look('web.service.rollcall')).toBe('10.0.0.1')
  expect(dns.look('web.service.rollcall', 'AAAA')).toBe('NODATA')
})

test('offers a loopback address only to the machine of its instance', async () => {
  await using dns = await setUpDns()
  const machine = (ip: string) =>
    dns.app.register({ service: 'infra.machine', id: 'm1' }, { metadata: { addresses: ip } })
  machine('198.51.100.1')
  dns.app.register({ id: 'a' }, at('127.0.0.1', { hostname: 'm1' }))
  dns.app.register({ id: 'b' }, at('10.0.0.2'))
  const from = (source: string) => dns.look('web.service.rollcall', 'A', { source })
  const sources = ['198.51.100.1', '198.51.100.2']
  expect(sources.map(from)).toEqual(['10.0.0.2, 127.0.0.1', '10.0.0.2'])
  machine('198.51.100.2')
  dns.app.run(1_000)
  expect(sources.map(from)).toEqual(['10.0.0.2', '10.0.0.2, 127.0.0.1'])
})

test('finds services that appear after the index of names has started over', async () => {
  await using dns = await setUpDns()
  expect(dns.look('s0.service.rollcall')).toBe('NXDOMAIN')
  for (let n = 0; n < 1_100; n += 1) dns.app.register({ service: `S${n}` })
  expect(['s0', 's1099'].map((name) => dns.look(`${name}.service.rollcall`))).toEqual([
    '10.0.0.1',
    '10.0.0.1',
  ])
})

test('keeps records that were slow to build for a moment', async () => {
  await using dns = await setUpDns()
  const { clock, plane } = dns.app
  dns.app.register({ id: 'a' }, at('10.0.0.1'))
  const snapshot = plane.snapshot.bind(plane)
  const slow = vi.spyOn(plane, 'snapshot').mockImplementation((key) => {
    clock.advanceNow(20)
    return snapshot(key)
  })
  expect(dns.look('web.service.rollcall')).toBe('10.0.0.1')
  slow.mockRestore()
  dns.app.register({ id: 'a' }, at('10.0.0.2'))
  expect(dns.look('web.service.rollcall')).toBe('10.0.0.1')
  dns.app.run(200)
  expect(dns.look('web.service.rollcall')).toBe('10.0.0.2')
})

test('does not deny a name while the node is not ready, or may lack instances', async () => {
  await using dns = await setUpDns()
  dns.app.register()
  dns.app.plane.core.completeness.startOver(dns.app.plane.core.time.nowMs())
  expect(dns.look('shop.service.rollcall')).toBe('SERVFAIL')
  expect(dns.look('web.service.rollcall')).toBe('10.0.0.1')
  expect(dns.look('web.service.rollcall', 'AAAA')).toBe('NODATA')
  dns.app.plane.core.completeness.hasBegunEmpty = true
  expect(dns.look('shop.service.rollcall')).toBe('NXDOMAIN')
  dns.app.readiness.block('instances', 'loading')
  expect(dns.look('web.service.rollcall')).toBe('SERVFAIL')
})

test('a name with dots is a service or an alias, then a tag, and then a name with other punctuation', async () => {
  await using dns = await setUpDns()
  const look = () => dns.look('hr.api.service.rollcall')
  dns.app.register({ service: 'hr-api', id: 'a' }, at('10.0.0.1'))
  expect(look()).toBe('10.0.0.1')
  dns.app.register({ service: 'api', id: 'a' }, at('10.0.0.2', { tags: ['hr'] }))
  expect(look()).toBe('10.0.0.2')
  const facts = at('10.0.0.3', { foreign: 'eureka {"vipAddress":"HR.api"}' })
  dns.app.plane.register({
    ref: { env: 'default', service: 'hr', id: 'a' },
    facts,
    protocol: 'eureka',
  })
  expect(look()).toBe('10.0.0.1, 10.0.0.3')
})

test('answers a new subset of a large service each time, the nearest instances first', async () => {
  await using dns = await setUpDns()
  dns.app.register({ id: 'far', zone: 'z2' }, at('10.0.1.1'))
  for (let n = 1; n <= 120; n += 1) dns.app.register({ id: `i${n}` }, at(`10.0.0.${n}`))
  for (const type of ['A', 'SRV'] as const) {
    const responses = Array.from({ length: 10 }, () =>
      dns.ask('web.service.rollcall', type, { transport: 'tcp' }),
    )
    const subsets = responses.map(({ answers }) => new Set(answers.map(dataOf)))
    expect(new Set(subsets.map(({ size }) => size))).toEqual(new Set([100]))
    expect(responses.some(({ flag_tc: isTruncated }) => isTruncated)).toBe(false)
    expect(new Set(subsets.flatMap((subset) => [...subset])).size).toBe(120)
  }
})

test('draws a subset of SRV records from all zones when most of the nearest have failed', async () => {
  await using dns = await setUpDns({ answersMax: 1 })
  dns.app.register({ id: 'far', zone: 'z2' }, at('10.0.1.1'))
  dns.app.register({ id: 'near' }, at('10.0.0.1'))
  const drawn = () =>
    new Set(Array.from({ length: 20 }, () => dns.look('_web._tcp.rollcall', 'SRV')))
  expect(drawn().size).toBe(1)
  for (const id of ['a', 'b']) dns.app.register({ id }, at('10.0.0.9', { status: 'down' }))
  expect(drawn().size).toBe(2)
})

test('keeps tags and zones apart that differ only in punctuation', async () => {
  await using dns = await setUpDns()
  const spellings = ['a_b', 'A-b', 'a.b']
  const forms = ['%.web.service', '_web._%.service', 'web.service.%.zone']
  const found = (name: string) =>
    [...new Set(forms.map((form) => dns.look(`${form.replace('%', name)}.rollcall`)))].join()
  for (const [n, name] of spellings.entries()) {
    dns.app.register({ id: `i${n}`, zone: name }, at(`10.0.0.${n}`, { tags: [name, `${name}c`] }))
  }
  expect(['a_b', 'a-b'].map(found)).toEqual(['10.0.0.0', '10.0.0.1'])
  expect(dns.look('a.b.web.service.rollcall')).toBe('10.0.0.2')
  expect(dns.look('a-b.web.service.a_b.zone.rollcall')).toBe('NXDOMAIN')
  dns.app.plane.cancel(dns.app.ref({ id: 'i0', zone: 'a_b' }))
  expect(found('a_b')).toBe('NXDOMAIN')
  dns.app.plane.cancel(dns.app.ref({ id: 'i1', zone: 'A-b' }))
  expect(found('a-b')).toBe('10.0.0.2')
})

test("takes Consul's data centre for all zones, unless a zone has its name", async () => {
  await using dns = await setUpDns()
  dns.app.register({ id: 'a' }, at('10.0.0.1', { tags: ['blue'] }))
  dns.app.register({ id: 'b', zone: 'z2' }, at('10.0.0.2', { tags: ['blue'] }))
  const names = ['web.service.dc1', 'blue.web.service.DC1.dc', '_web._tcp.dc1']
  const found = () => [...new Set(names.map((name) => dns.look(`${name}.rollcall`)))]
  expect(found()).toEqual(['10.0.0.1, 10.0.0.2'])
  const others = ['dc1', 'service.dc1', 'web.service.dc1.zone', 'web.service.dc2']
  expect(others.map((name) => dns.look(`${name}.rollcall`)).join()).toBe(
    'NODATA,NODATA,NXDOMAIN,NXDOMAIN',
  )
  dns.app.register({ id: 'c', zone: 'dc1' }, at('10.0.0.3', { tags: ['blue'] }))
  dns.app.run(1_000)
  expect(found()).toEqual(['10.0.0.3'])
})

test("has the other family of addresses from Consul's tagged addresses", async () => {
  await using dns = await setUpDns({ fronts: ['consul'] })
  dns.app.cluster.hidesOthers = true
  const register = (ID: string, Address: string, tagged: Record<string, string>) => {
    const pairs = Object.entries(tagged).map(([tag, one]) => [tag, { Address: one, Port: 80 }])
    const facts = { ID, Name: 'web', Address, Port: 80, TaggedAddresses: Object.fromEntries(pairs) }
    return dns.app.ask('PUT /v1/agent/service/register', { body: facts })
  }
  await register('a', '10.0.0.1', {
    lan_ipv4: '10.9.0.1',
    lan_ipv6: 'fd00::1',
    wan_ipv6: 'fd09::1',
  })
  await register('b', 'fd00::2', { lan_ipv4: '10.0.0.2' })
  await register('c', '10.0.0.3', { lan_ipv6: 'no address' })
  const node = { Node: 'm', Address: '10.0.0.4', TaggedAddresses: { lan_ipv6: 'fd00::4' } }
  await dns.app.ask('PUT /v1/catalog/register', {
    body: { ...node, Service: { Service: 'web', Port: 80 } },
  })
  expect(dns.look('web.service.rollcall')).toBe('10.0.0.1, 10.0.0.2, 10.0.0.3, 10.0.0.4')
  expect(dns.look('web.service.rollcall', 'AAAA')).toBe('fd00::1, fd00::2, fd00::4')
  expect(dns.ask('web.service.rollcall', 'SRV').answers).toHaveLength(4)
  expect(await dns.find(reverseOf('fd00::1'), 'PTR')).toBe('web.service.rollcall')
})
