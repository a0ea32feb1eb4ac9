import { expect, test } from 'vitest'
import { checksIn, definitionOf, type WantedCheck } from './definition.ts'
import { foreignOf, type Registration } from './registration.ts'

const WEB: Registration = { id: 'web', node: '10.0.0.1' }
const called = (target: string): WantedCheck => ({ kept: { id: target }, called: { target } })
const removing = (removeAfterMs?: number): WantedCheck => ({
  kept: { id: `${removeAfterMs}`, removeAfterMs },
  reported: { key: `${removeAfterMs}` },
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

test('the checks of a definition return with their descriptions, except those that it lacks', () => {
  const checks: WantedCheck[] = [
    ...['a', 'b'].map((key) => ({ kept: { id: key }, called: { key, target: `tcp://${key}:1` } })),
    ...['c', 'd'].map((key) => ({ kept: { id: key, notes: key }, reported: { key } })),
  ]
  const registration = { ...WEB, checks: [...checks.map(({ kept }) => kept), { id: 'lost' }] }
  expect(checksIn(definitionOf({}, WEB, checks), registration)).toEqual(checks)
  expect(checksIn({ addresses: [] }, registration)).toEqual([])
  expect(checksIn(undefined, registration)).toEqual([])
})
