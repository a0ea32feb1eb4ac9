import { expect, test } from 'vitest'
import { beside, perSecond } from '../suite/scenario.ts'
import { resultOf } from './results.ts'

const report = (ours: number, theirs: number) => ({
  machine: 'a machine',
  rows: [{ measure: 'read', ...beside(perSecond(ours), 'Consul', theirs), details: {} }],
})

test('collects the rounded values of each server, and omits those that were not measured', () => {
  expect(resultOf('dns', [report(12_345.6, 1), report(2, Number.NaN)])).toEqual({
    args: 'dns',
    machine: 'a machine',
    measures: { read: { unit: '/s', runs: { Rollcall: [12_350, 2], Consul: [1] } } },
  })
})
