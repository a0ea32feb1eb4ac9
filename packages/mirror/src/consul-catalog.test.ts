import { expect, test } from 'vitest'
import { entryOf } from './consul-catalog.ts'

function entryWith(Passing: number, Status: string) {
  const Service = { Service: 'web', ID: 'w-1', Port: 80, Weights: { Passing, Warning: 1 } }
  return entryOf({ Service, Checks: [{ Status }] })
}

test('warns that the copy of an instance with the weight 0 gets traffic', () => {
  expect(entryWith(0, 'passing')).toMatchObject({
    fields: { Weights: undefined },
    notice: expect.stringContaining('"w-1" of "web" has the weight 0'),
  })
})

test('does not warn of another weight, or of a copy that is critical', () => {
  expect(entryWith(2, 'passing')).toMatchObject({
    fields: { Weights: { Passing: 2 } },
    notice: undefined,
  })
  expect(entryWith(0, 'critical').notice).toBeUndefined()
})
