import type { DrainedMachine } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { drainedMachineText } from './drained-machines.ts'

const DRAIN = { name: 'east', sinceMs: 0, instances: 0 }

test.each<[Partial<DrainedMachine>, string]>([
  [{}, ''],
  [{ principal: 'ops' }, ' by ops'],
  [{ reason: 'a "b"\nc' }, ' for "a \\"b\\"\\nc"'],
  [{ instances: 1 }, ' (1 instance)'],
  [
    { principal: 'ops', user: 'ann', reason: 'kernel', instances: 2, holdUntilMs: 60_000 },
    ' by ann (ops) for "kernel" (2 instances), with a hold until 1970-01-01T00:01:00Z',
  ],
])('the sentence for a drain with %j names only those facts', (facts, text) => {
  expect(drainedMachineText({ ...DRAIN, ...facts })).toBe(
    `east is drained since 1970-01-01T00:00:00Z${text}.`,
  )
})

test('a control character in a name is escaped', () => {
  expect(drainedMachineText({ ...DRAIN, name: '\u001B[2J' })).toMatch(/^\\u001b\[2J is drained/i)
})
