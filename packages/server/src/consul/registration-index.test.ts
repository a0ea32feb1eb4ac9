import { expect, test } from 'vitest'
import { setUpPlane } from '../testing/instances/plane-harness.ts'
import { RegistrationIndex, type By } from './registration-index.ts'
import { foreignOf, type Registration } from './registration.ts'

const WEB: Registration = { id: 'web', node: 'Box', address: 'db', checks: [{ id: 'ttl' }] }
const KEY = { env: 'default', service: 'web', zone: 'z1', id: 'a' }

function setUp() {
  const { plane } = setUpPlane()
  const index = new RegistrationIndex(plane)
  const put = (registration: Registration | undefined, key: Partial<typeof KEY> = {}) => {
    const foreign = registration ? foreignOf(registration) : ''
    plane.register({ ref: { ...KEY, ...key }, facts: { addresses: [], foreign } })
  }
  const ids = (by: By, text: string) => [...index.find(by, text)].map(({ key }) => key.id)
  return { plane, index, put, ids }
}

test('finds a service by its id, check and host as they are, and by its node in any case', () => {
  const { put, ids } = setUp()
  put(WEB)
  const found = [ids('id', 'web'), ids('check', 'ttl'), ids('host', 'db'), ids('node', 'BOX')]
  expect(found).toEqual([['a'], ['a'], ['a'], ['a']])
  expect([ids('id', 'WEB'), ids('bare', 'box'), ids('node', '')]).toEqual([[], [], []])
})

test('follows changes and ends, and keeps the order of arrival', () => {
  const { plane, put, ids } = setUp()
  for (const id of ['a', 'b', 'c', 'd']) put(WEB, { id })
  expect(ids('id', 'web')).toEqual(['a', 'b', 'c', 'd'])
  plane.set(KEY, { weight: 2 })
  put({ ...WEB, id: 'renamed' }, { id: 'b' })
  put(undefined, { id: 'c' })
  expect([ids('id', 'web'), ids('id', 'renamed')]).toEqual([['a', 'd'], ['b']])
  for (const id of ['a', 'b']) plane.cancel({ ...KEY, id })
  expect([ids('id', 'web'), ids('id', 'renamed')]).toEqual([['d'], []])
})

test('tells apart the instances with one stored id, and has none of another env', () => {
  const { plane, index, put } = setUp()
  const others = [{}, { service: 'db' }, { zone: 'z2' }]
  for (const [port, key] of others.entries()) put({ ...WEB, port }, key)
  put(WEB, { env: 'test', id: 'b' })
  for (const one of [index, new RegistrationIndex(plane)]) {
    expect(others.map((key) => one.at({ ...KEY, ...key })?.registration.port)).toEqual([0, 1, 2])
    expect(one.find('id', 'web').size).toBe(3)
  }
  plane.cancel(KEY)
  expect(index.at(KEY)).toBeUndefined()
})

test('of a node that several zones have registered, the first zone counts', () => {
  const { index, put } = setUp()
  for (const zone of ['z2', 'z1', 'z3']) put({ id: '', node: 'Box' }, { zone })
  put({ id: '', node: 'other' }, { id: 'b' })
  expect([...index.nodes()].map(({ key }) => key.zone)).toEqual(['z2', 'z1', 'z3', 'z1'])
  expect(index.nodeNamed('BOX')?.key.zone).toBe('z1')
  expect(index.find('id', '').size).toBe(0)
})
