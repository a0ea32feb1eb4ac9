import { expect, test } from 'vitest'
import { parseOptions } from './options.ts'
import { COMMAND } from '../../scripts/programs/paths.ts'

const suites = { instances: ['fetch-10', 'renew'] }

test('by default, runs everything at full length from a fresh build', () => {
  expect(parseOptions(['instances'], suites)).toEqual({
    suite: 'instances',
    only: [],
    quick: false,
    rounds: 3,
    seconds: 1,
    command: COMMAND,
    alone: false,
    build: true,
  })
})

test('accepts scenarios as a list or as separate arguments', () => {
  const args = ['instances', '--only', 'fetch-10,renew', '--quick', '--no-build']
  expect(parseOptions(args, suites)).toMatchObject({
    only: ['fetch-10', 'renew'],
    quick: true,
    rounds: 1,
    build: false,
  })
  const { only } = parseOptions(['instances', '--only=renew', '--only=fetch-10'], suites)
  expect(only).toEqual(['renew', 'fetch-10'])
})

test('measures the command of another checkout without building this one', () => {
  const args = ['instances', '--command', '/old/rollcall.js', '--only', 'fetch', '--rounds', '5']
  expect(parseOptions(args, suites)).toMatchObject({
    command: '/old/rollcall.js',
    build: false,
    rounds: 5,
  })
  expect(() => parseOptions(['instances', '--seconds', '0.5'], suites)).toThrow('--seconds')
})

test('the usage lists all suites and scenarios', () => {
  expect(() => parseOptions([], suites)).toThrow('instances')
  expect(() => parseOptions(['catalog'], suites)).toThrow('instances')
  expect(() => parseOptions(['instances', '--only', 'fet'], suites)).toThrow('fetch-10, renew')
  expect(() => parseOptions(['instances', '--fast'], suites)).toThrow('--fast')
})
