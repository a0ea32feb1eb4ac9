import { expect, test } from 'vitest'
import { BodyFields } from '../fields.ts'
import { catalogCheckIn, checkIn } from './check-body.ts'

const HTTP = { HTTP: 'http://web/health', Interval: '5s' }

function read(body: object) {
  return checkIn(new BodyFields(body), 'c1')
}

test("an HTTP check gets Consul's defaults", () => {
  expect(read(HTTP)?.called).toEqual({
    key: 'c1',
    target: 'http://web/health',
    intervalMs: 5_000,
    timeoutMs: 10_000,
    failures: 1,
    successes: 1,
    http: { warningStatus: 429, followsRedirects: true },
  })
})

test.each([
  [
    { FailuresBeforeCritical: 3, SuccessBeforePassing: 2 },
    { failures: 3, successes: 2 },
  ],
  [
    { TLSServerName: 'web', TLSSkipVerify: true },
    { host: 'web', skipVerify: true },
  ],
  [{ DisableRedirects: true }, { http: { followsRedirects: false } }],
  [{ Header: { Accept: ['text/plain'] } }, { http: { headers: [['Accept', 'text/plain']] } }],
  [{ HTTP: '', TCP: ':80' }, { target: 'tcp://localhost:80' }],
  [{ HTTP: '', GRPC: 'web:90', GRPCUseTLS: true }, { target: 'grpcs://web:90' }],
])('translates the settings %j', (settings, called) => {
  expect(read({ ...HTTP, ...settings })?.called).toMatchObject(called)
})

test('zero values count as unset', () => {
  expect(read({ HTTP: '', Args: [], TCPUseTLS: false })).toBeUndefined()
  expect(read({ ...HTTP, TLSSkipVerify: false, Timeout: '0s' })).toEqual(read(HTTP))
})

test.each([
  ['0s', undefined],
  ['1s', 60_000],
  ['2m', 120_000],
])('never deregisters a critical service within a minute, given %s', (after, removeAfterMs) => {
  expect(read({ ...HTTP, DeregisterCriticalServiceAfter: after })?.kept.removeAfterMs).toBe(
    removeAfterMs,
  )
})

test.each([
  [{ TTL: '5s' }, 'cannot both be specified'],
  [{ Interval: '0s' }, 'Interval must be > 0'],
  [{ TCP: 'web:80' }, 'set only one'],
  [{ HTTP: 'web/health' }, 'must start with http'],
  [{ Args: ['true'] }, 'script checks'],
  [{ Status: 'fine' }, 'Invalid check status'],
  [{ Header: { Accept: 'text/plain' } }, 'lists of strings'],
])('rejects an HTTP check with %j', (settings, message) => {
  expect(() => read({ ...HTTP, ...settings })).toThrow(message)
})

test('a TTL check is reported by the client', () => {
  expect(read({ TTL: '5s', Status: 'passing' })?.reported).toEqual({
    key: 'c1',
    ttlMs: 5_000,
    firstStatus: 'passing',
  })
})

test('a catalog check without a status is critical', () => {
  expect(catalogCheckIn(new BodyFields({ Name: 'disk' })).result?.status).toBe('critical')
})
