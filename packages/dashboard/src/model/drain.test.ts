import { expect, test } from 'vitest'
import { applyAll, drainOf, emptiedBy, returnOf, type Override } from './drain.ts'
import { group, instance, service } from './testing/rows.ts'

const OUT = { status: 'out_of_service', statusOverride: 'out_of_service' } as const
const BEFORE = [
  instance('plain'),
  instance('forced', { service: 'db', statusOverride: 'up' }),
  instance('earlier', OUT),
  instance('agent', { service: 'infra.machine' }),
]
const AFTER = BEFORE.map((one) => ({ ...one, ...OUT }))
const brief = (all: readonly Override[]) => all.map(({ instance: { id }, to }) => `${id} ${to}`)

test('a drain omits the instances of the registry, and those that are drained', () => {
  expect(brief(drainOf(BEFORE))).toEqual(['plain out_of_service', 'forced out_of_service'])
})

test('a return covers all drained instances, except those of the registry', () => {
  expect(brief(returnOf(AFTER))).toEqual(['plain null', 'forced null', 'earlier null'])
})

test('names the services whose last instance a drain takes', () => {
  const services = [
    service('web', [group('up', 1), group('older', 1)]),
    service('db', [group('up', 1)]),
    service('db', [group('up', 1)], { env: 'test' }),
    service('broken', [group('down', 1)]),
  ]
  expect(emptiedBy(drainOf(BEFORE), services)).toEqual([services[1]])
})

test('a failure stops no other override, and is reported', async () => {
  const drain = drainOf(Array.from({ length: 9 }, (_, at) => instance(`i${at}`)))
  const { done, failed } = await applyAll(drain, async ({ instance: { id } }) => {
    if (id < 'i5') throw new Error(`No ${id}.`)
  })
  expect([done.length, failed.length, failed[0]?.message]).toEqual([4, 5, 'No i0.'])
})
