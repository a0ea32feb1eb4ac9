import { expect, test } from 'vitest'
import { BodyFields } from '../fields.ts'
import { checksIn, serviceIn } from './service-body.ts'

function read(body: object) {
  return serviceIn(new BodyFields({ Name: 'web', ...body }), 'Name')
}

test("the Go client's zero values give a service its name as id, and the weight 1", () => {
  expect(
    read({ ID: '', Port: 0, Tags: [''], Connect: {}, Weights: { Passing: 0, Warning: 0 } }),
  ).toEqual({ service: 'web', kept: { id: 'web' }, facts: { tags: [], metadata: {}, weight: 1 } })
})

test('keeps the id, the address and both weights', () => {
  const { kept, facts } = read({
    ID: 'a',
    Address: '10.0.0.1',
    Port: 65_535,
    Weights: { Passing: 5, Warning: 0 },
  })

  expect(kept).toEqual({ id: 'a', address: '10.0.0.1', port: 65_535, warningWeight: 0 })
  expect(facts.weight).toBe(5)
})

test.each([
  [{ Name: '' }, 'Missing service name'],
  [{ Address: '0.0.0.0' }, 'Invalid service address'],
  [{ Address: '[::]' }, 'Invalid service address'],
  [{ Port: 65_536 }, 'Port must be'],
  [{ Weights: { Warning: 1 } }, 'Invalid Weights'],
  [{ Connect: { SidecarService: {} } }, 'service mesh'],
  [{ Namespace: 'shop' }, 'omit Namespace'],
])('rejects a service with %j', (body, message) => {
  expect(() => read(body)).toThrow(message)
})

test('numbers the default ids of checks only if there are several, and skips empty checks', () => {
  const check = { TTL: '5s' }
  const idsIn = (body: object) =>
    checksIn(new BodyFields(body), 'a').map(({ reported }) => reported?.key)

  expect(idsIn({ Check: {}, Checks: [check] })).toEqual(['service:a'])
  expect(idsIn({ Check: check, Checks: [{ ...check, CheckID: 'own' }, check] })).toEqual([
    'service:a:1',
    'own',
    'service:a:3',
  ])
})
