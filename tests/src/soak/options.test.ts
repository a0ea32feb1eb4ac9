import { expect, test } from 'vitest'
import { parseOptions } from './options.ts'

test('each suite has defaults', () => {
  expect(parseOptions([])).toEqual({
    suite: 'instances',
    minutes: 30,
    instances: 10_000,
    polls: 50_000,
    rounds: 200,
  })
  expect(parseOptions(['instances', '--minutes', '2', '--instances', '2000'])).toMatchObject({
    minutes: 2,
    instances: 2_000,
  })
  expect(parseOptions(['catalog']).minutes).toBe(30)
  expect(parseOptions(['catalog', '--rounds', '10', '--seed', '7'])).toMatchObject({
    rounds: 10,
    seed: 7,
  })
  expect(parseOptions(['pressure', '--polls', '5000']).polls).toBe(5_000)
})

test.each([
  [['members'], /Name one suite: instances, pressure, catalog/],
  [['catalog', '--rounds', '0'], /--rounds must be a number of at least 1/],
  [['instances', 'pressure'], /Name one suite/],
  [['instances', '--minutes', 'long'], /--minutes must be a number/],
  [['instances', '--instances', '10'], /at least 1000/],
  [['instances', '--hours', '1'], /--hours/],
])('rejects %j with a message', (args, message) => {
  expect(() => parseOptions(args)).toThrow(message)
})
