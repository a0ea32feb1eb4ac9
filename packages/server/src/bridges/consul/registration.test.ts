import { expect, test } from 'vitest'
import { definitionOf, type WantedCheck } from './definition.ts'
import { nodeKeyOf, takenOver, withNode } from './node-record.ts'
import { foreignOf, hasRegistration, hostIn, registrationIn } from './registration.ts'
import { secondFamilyOf, selfRegistrationOf, type Registration } from './registration.ts'

const WEB: Registration = { id: 'web', node: '10.0.0.1' }
const called = (target: string): WantedCheck => ({ kept: { id: target }, called: { target } })
const removing = (removeAfterMs?: number): WantedCheck => ({
  kept: { id: `${removeAfterMs}`, removeAfterMs },
  reported: { key: `${removeAfterMs}` },
})

test.each<[Registration, string]>([
  [{ ...WEB, port: 80, address: undefined }, 'consul {"id":"web","node":"10.0.0.1","port":80}'],
  [{ id: '', via: 'catalog', node: 'ext' }, 'consul {"node":"ext","via":"catalog"}'],
  [{ ...WEB, agents: true }, 'consul {"id":"web","node":"10.0.0.1","agents":true}'],
])('the record %j has a stored form, from which it returns', (registration, foreign) => {
  expect(foreignOf(registration)).toBe(foreign)
  expect(registrationIn(foreign)).toEqual(registration)
  expect(hasRegistration({ foreign })).toBe(true)
})

test.each([
  '',
  'eureka {"id":"web","node":"n"}',
  'consul {',
  'consul {"id":"web"}',
  'consul {"node":"n","via":"other"}',
  'consul {"node":"n","checks":[{}]}',
  'consul {"node":"n","checks":[{"id":"c","type":"udp"}]}',
  'consul {"node":"n","tagged":{"lan":{"Address":"a"}}}',
])('the fact %j is no registration', (foreign) => {
  expect(registrationIn(foreign)).toBeUndefined()
})

test('a move replaces all fields of the node, and stores them after the id', () => {
  const old: Registration = { id: 'web', port: 80, node: 'a', nodeId: 'x', via: 'catalog' }
  const node = { nodeMeta: { rack: '4' }, node: 'b' }
  const moved = 'consul {"id":"web","node":"b","nodeMeta":{"rack":"4"},"port":80'
  expect(foreignOf(withNode(old, node))).toBe(`${moved},"via":"catalog"}`)
  expect(foreignOf(takenOver(old, node))).toBe(`${moved}}`)
})

test('the stored id of a node is its name in lower case, or a hash if that is too long', () => {
  const idOf = (name: string) => nodeKeyOf({ env: 'default', zone: 'z1' }, name).id
  expect(idOf('Web-1')).toBe('web-1')
  expect(idOf('Ü'.repeat(200))).toMatch(/^[\w-]{32}$/)
  expect(idOf('Ü'.repeat(200))).toBe(idOf('ü'.repeat(200)))
})

test.each<[Partial<Registration>, string]>([
  [{ address: 'db' }, 'db'],
  [{ address: 'localhost' }, '10.0.0.1'],
  [{ address: 'db', via: 'catalog' }, '10.0.0.1'],
])('a service with %j is told from others with its id by the host %s', (fields, host) => {
  expect(hostIn({ ...WEB, ...fields })).toBe(host)
})

const at = (Address: string) => ({ Address, Port: 80 })

test.each<[Partial<Registration>, string | undefined]>([
  [{ tagged: { lan_ipv6: at('fd00::1') } }, 'fd00::1'],
  [{ address: '[fd00::1]', tagged: { lan_ipv4: at('10.0.0.2') } }, '10.0.0.2'],
  [{ nodeTagged: { lan_ipv6: 'fd00::1' } }, 'fd00::1'],
  [{ address: '10.0.0.2', nodeTagged: { lan_ipv6: 'fd00::1' } }, undefined],
  [{ address: 'db', tagged: { lan_ipv4: at('10.0.0.2') } }, undefined],
  [{ tagged: { lan_ipv4: at('10.0.0.2') } }, undefined],
  [{ tagged: { lan_ipv6: at('10.0.0.2') } }, undefined],
  [{ tagged: { lan_ipv6: at('::1') } }, undefined],
  [{}, undefined],
])('a service with %j has the address %s in the other IP family', (fields, second) => {
  expect(secondFamilyOf({ foreign: foreignOf({ ...WEB, ...fields }) })).toBe(second)
})

test('a restore knows the registrations of agents by their node, id and principal', () => {
  const of = (registration: Registration, more = {}) =>
    selfRegistrationOf({ addresses: [], foreign: foreignOf(registration), ...more })
  expect(of(WEB, { registrant: 'consul shop 10.0.0.1' })).toEqual({
    localId: '["10.0.0.1","web"]',
    principal: 'shop',
    isService: true,
  })
  expect(of({ ...WEB, id: '' })).toMatchObject({ principal: '', isService: false })
  expect(of({ ...WEB, via: 'catalog' })).toBeUndefined()
  expect(selfRegistrationOf({ addresses: [] })).toBeUndefined()
})

test('the definition of a plain service has only the defaults', () => {
  expect(definitionOf({}, { ...WEB, checks: [{ id: 'old' }] }, [])).toStrictEqual({
    persistent: true,
    tags: [],
    metadata: {},
    weight: 1,
    addresses: [],
    hostname: '10.0.0.1',
    checks: [],
    reported: [],
    foreign: foreignOf(WEB),
  })
})

test.each<[Partial<Registration>, string[], string | undefined]>([
  [{ address: 'db.example' }, ['http://db.example:80'], 'db.example'],
  [{ address: '[fd00::1]' }, ['http://[fd00::1]:80'], 'fd00::1'],
  [{ address: 'fe80::1%eth0' }, [], undefined],
  [{ address: 'a[b]' }, [], undefined],
  [{ address: '[a]b' }, [], undefined],
  [{ address: 'a.'.repeat(200) + 'a' }, [], undefined],
  [{ address: '127.0.0.1' }, ['http://127.0.0.1:80'], '10.0.0.1'],
  [{ address: '127.0.0.1', via: 'catalog' }, ['http://127.0.0.1:80'], '127.0.0.1'],
])('the fields %j give the addresses %j', (fields, addresses, hostname) => {
  const body = definitionOf({}, { ...WEB, port: 80, ...fields }, [])
  expect([body.addresses, body.hostname]).toEqual([addresses, hostname])
})

test.each([
  [{ secure: 'true' }, 'tcp://h:80', 'https'],
  [{ secure: 'false' }, 'tcp://h:80', 'http'],
  [{}, 'https://h:80/health', 'https'],
  [{}, 'https://h:8080/health', 'http'],
  [{}, 'grpc://h:80', 'grpc'],
  [{}, 'grpcs://h:80/name', 'grpcs'],
  [{}, 'http://h/?next=https://h:80', 'http'],
])('the metadata %j and a check of %s give the scheme %s', (metadata, target, scheme) => {
  const body = definitionOf({ metadata }, { ...WEB, port: 80 }, [removing(), called(target)])
  expect(body.addresses).toEqual([`${scheme}://10.0.0.1:80`])
})

test('the shortest time of its checks removes a service, but none removes a node', () => {
  const checks = [removing(90_000), removing(), removing(60_000)]
  expect(definitionOf({}, WEB, checks).removeAfterDownMs).toBe(60_000)
  expect(definitionOf({}, { ...WEB, id: '' }, checks)).not.toHaveProperty('removeAfterDownMs')
})
