import { expect, test } from 'vitest'
import { machineTimeMsOf } from './machine-times.ts'

test.for<[string, string, string, number?]>([
  ['machine', 'deadSince', '1799083682', 1_799_083_682_000],
  ['machine', 'sleep', '1', 1_000],
  ['machine', 'sleep', '0'],
  ['machine', 'sleep', 'at 5'],
  ['machine', 'sleep', '1799083682000'],
  ['machine', 'serial', '1799083682'],
  ['job', 'sleep', '30'],
])('in a %s, %s=%s is the time %s', ([type, name, value, timeMs]) => {
  expect(machineTimeMsOf(type, name, value)).toBe(timeMs)
})
