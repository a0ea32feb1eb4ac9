import { expect, test } from 'vitest'
import {
  agentIn,
  foreignOf,
  hasRegistration,
  hostIn,
  registrationIn,
  secondFamilyOf,
  selfRegistrationOf,
  type Registration,
} from './registration.ts'

const WEB: Registration = { id: 'web', node: '10.0.0.1' }

test.each<[Registration, string]>([
  [{ ...WEB, port: 80, address: undefined }, 'consul {"id":"web","node":"10.0.0.1","port":80}'],
  [{ id: '', via: 'catalog', node: 'ext' }, 'consul {"node":"ext","via":"catalog"}'],
  [{ ...WEB, via: 'proxy' }, 'consul {"id":"web","node":"10.0.0.1","via":"proxy"}'],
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

test.each(['http', 'tcp', 'grpc', 'ttl'] as const)(
  'a record with a check of the type %s is valid',
  (type) => {
    const registration = { ...WEB, checks: [{ id: 'c', type }] }
    expect(registrationIn(foreignOf(registration))).toEqual(registration)
  },
)

test.each([
  [undefined, '10.0.0.1'],
  ['proxy', ''],
  ['catalog', undefined],
] as const)('a registration via %s belongs to the agent %j', (via, agent) => {
  expect(agentIn({ ...WEB, via })).toBe(agent)
})
