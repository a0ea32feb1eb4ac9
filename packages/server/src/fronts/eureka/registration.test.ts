import { expect, test } from 'vitest'
import { readRegistration } from './registration.ts'

const INSTANCE = {
  instanceId: 'a',
  app: 'shop',
  hostName: 'web',
  ipAddr: '10.0.0.1',
  port: { $: 80, '@enabled': 'true' },
  dataCenterInfo: { name: 'MyOwn' },
}

const KRATOS = { hostName: 'SHOP', metadata: { agent: 'go-eureka-client' } }

function read(fields: object) {
  return readRegistration('SHOP', JSON.stringify({ instance: { ...INSTANCE, ...fields } }))
}

test.each([
  [{ securePort: { $: 443, '@enabled': 'true' } }, ['https://web:443', 'http://web:80']],
  [{ securePort: { $: 443, '@enabled': 'false' } }, ['http://web:80']],
  [{ port: { $: 0, '@enabled': 'true' } }, []],
  [{ hostName: 'not a host' }, ['http://10.0.0.1:80']],
  [{ hostName: '2001:db8::1' }, ['http://[2001:db8::1]:80']],
  [KRATOS, ['http://10.0.0.1:80']],
  [{ ...KRATOS, ipAddr: '[2001:db8::1]' }, ['http://[2001:db8::1]:80']],
  [{ ...KRATOS, ipAddr: '0.0.0.0' }, ['http://SHOP:80']],
  [{ ...KRATOS, ipAddr: '[::]' }, ['http://SHOP:80']],
  [{ ...KRATOS, ipAddr: 'not a host' }, ['http://SHOP:80']],
  [{ ...KRATOS, hostName: 'web' }, ['http://web:80']],
  [{ hostName: 'SHOP' }, ['http://SHOP:80']],
  [{ hostName: 'shop' }, ['http://shop:80']],
])('an instance with %j has the addresses %j', (fields, addresses) => {
  expect(read(fields).facts.addresses).toEqual(addresses)
})

test('an instance is up by default, and down if its status is not recognized', () => {
  expect(read({}).facts.status).toBe('up')
  expect(read({ status: 'starting' }).facts.status).toBe('starting')
  expect(read({ status: 'BUSY' }).facts.status).toBe('down')
})

test.each(['overriddenStatus', 'overriddenstatus'])('reads an override from %s', (field) => {
  expect(read({ [field]: 'OUT_OF_SERVICE' }).override).toBe('out_of_service')
  expect(read({ [field]: 'UNKNOWN' }).override).toBeUndefined()
})

test.each([
  [{}, 90_000],
  [{ durationInSecs: 20, renewalIntervalInSecs: 5 }, 20_000],
  [{ durationInSecs: 20, renewalIntervalInSecs: 20 }, 40_000],
])('the ttl of the lease %j covers at least two renewals', (leaseInfo, ttlMs) => {
  expect(read({ leaseInfo }).facts.ttlMs).toBe(ttlMs)
})

test.each([
  [{ app: 'mail' }, 'Mismatched appName, expecting SHOP but was MAIL'],
  [{ hostName: '' }, 'Missing hostname'],
  [{ ipAddr: '' }, 'Missing ip address'],
  [{ dataCenterInfo: {} }, 'Missing dataCenterInfo Name'],
])("rejects %j with Eureka's message", (fields, message) => {
  expect(() => read(fields)).toThrow(message)
})

test('an instance without an id takes its hostname, and is rejected if it has neither', () => {
  expect(read({ instanceId: undefined }).id).toBe('web')
  expect(() => read({ instanceId: undefined, hostName: '' })).toThrow('Missing instanceId')
})
