import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { Cancels, type Cancellation } from './cancels.ts'

function setUp() {
  const harness = setUpPlane()
  const cancels = new Cancels(harness.plane.core)
  const reported: Cancellation[] = []
  cancels.follow((cancellation) => reported.push(cancellation))
  return { ...harness, cancels, reported }
}

test('a cancel counts only in its own env', () => {
  const { cancels, plane, ref, register } = setUp()
  register()
  register({ env: 'staging' })

  plane.cancel(ref({ env: 'staging' }))

  expect(cancels.has(ref({ env: 'staging' }))).toBe(true)
  expect(cancels.has(ref())).toBe(false)
  expect(cancels.has({ service: 'web', id: 'a' })).toBe(false)
})

test('an id is reported when it has been cancelled in all its zones', () => {
  const { reported, plane, ref, register } = setUp()
  register({ zone: 'z1' })
  register({ zone: 'z2' })

  plane.cancel(ref({ zone: 'z1' }))
  expect(reported).toEqual([])

  plane.cancel(ref({ zone: 'z2' }))
  expect(reported).toMatchObject([ref()])
})

test('an instance that has expired does not count as cancelled', () => {
  const { cancels, reported, ref, register, record, run } = setUp()
  register({}, { ttlMs: 10_000 })

  run(60_000)

  expect(record()?.life?.evicted).toBe(true)
  expect(cancels.has(ref())).toBe(false)
  expect(reported).toEqual([])
})

test('a new registration succeeds a cancelled instance', () => {
  const { cancels, plane, ref, register } = setUp()
  register()
  plane.cancel(ref())
  expect(cancels.successorOf(ref(), 'a')).toBeUndefined()

  register({}, { version: '2' })

  expect(cancels.has(ref())).toBe(false)
  expect(cancels.successorOf(ref(), 'a')?.version).toBe('2')
})
