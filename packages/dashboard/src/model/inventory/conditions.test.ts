import type { Resource } from '@rollcall/protocol'
import { describe, expect, test } from 'vitest'
import { readValues, resourceMatcher, storedIn, type Condition } from './conditions.ts'
import type { TableRow } from './rows.ts'

const row = (properties: Resource['properties'], ns = 'a', type = 'machine'): Resource => ({
  type,
  id: '1',
  ns,
  properties,
  revision: 1,
})
const condition = (name: string, sign: string, ...values: string[]) => ({ name, sign, values })
const leavesOf = (one: TableRow, ...conditions: Condition[]) =>
  resourceMatcher(conditions)(one).map(({ ns }) => ns)

const IN_TWO_LEAVES: TableRow = {
  ...row({ status: 'online' }),
  copies: [row({ rack: 'r1', os: 'bsd', status: 'dead' }), row({ rack: 'r2', os: 'linux' }, 'b')],
}

describe('a condition', () => {
  test.each([
    ['', ['rACK-7'], true],
    ['', ['rack'], false],
    ['', ['x', 'rack-7'], true],
    ['!', ['x', 'rack-7'], false],
    ['!', ['x', 'y'], true],
    ['^', ['x', 'RACK'], true],
    ['^', ['7'], false],
    ['*', ['x', 'K-'], true],
    ['*', ['8'], false],
  ])('with the sign "%s" and the values %j matches Rack-7: %s', (sign, values, matches) => {
    const found = leavesOf(row({ rack: 'Rack-7' }), condition('rack', sign, ...values))
    expect(found).toEqual(matches ? ['a'] : [])
  })

  test.each(['rack', 'constructor'])('takes the missing property %s for empty', (name) => {
    expect(leavesOf(row({}), condition(name, '', ''))).toEqual(['a'])
    expect(leavesOf(row({}), condition(name, '!', ''))).toEqual([])
  })

  test('finds a missing status as unknown, but only that of a machine', () => {
    const unknown = condition('status', '', 'unknown')
    const rows = [row({}), row({ status: 'dead' }), row({}, 'a', 'alarm')]
    expect(rows.map((one) => leavesOf(one, unknown))).toEqual([['a'], [], []])
    expect(leavesOf(row({}), condition('status', '', ''))).toEqual(['a'])
  })

  test('must be met in the same leaf as the other conditions', () => {
    const rack = condition('rack', '', 'r2')
    expect(leavesOf(IN_TWO_LEAVES, rack, condition('os', '', 'linux'))).toEqual(['b'])
    expect(leavesOf(IN_TWO_LEAVES, rack, condition('os', '', 'bsd'))).toEqual([])
  })

  test('on the status of a machine holds in all its leaves or in none', () => {
    expect(leavesOf(IN_TWO_LEAVES, condition('status', '', 'online'))).toEqual(['a', 'b'])
    expect(leavesOf(IN_TWO_LEAVES, condition('status', '', 'dead'))).toEqual([])
  })
})

test.each([
  ['', ['LINUX']],
  ['!', ['LINUX']],
  ['^', ['LINUX', 'Lin']],
  ['*', ['LINUX', 'Lin', 'nux']],
])('with the sign "%s", the values %j count as stored in some leaf', (sign, stored) => {
  const isStored = storedIn([IN_TWO_LEAVES], { name: 'os', sign })
  expect(['LINUX', 'Lin', 'nux', 'r1'].filter(isStored)).toEqual(stored)
})

describe('the values of a condition', () => {
  function read(text: string, ...stored: string[]) {
    const [first = '', ...following] = text.split(' ')
    const { values, used } = readValues(first, following, (value) => stored.includes(value))
    return { values, rest: following.slice(used).join(' ') }
  }

  test.each([
    [' web', [''], 'web'],
    ['r7 web', ['r7'], 'web'],
    ['a,b;c，d；e、a', ['a', 'b', 'c', 'd', 'e'], ''],
    ['a, b, c, d, e, f, g, h web', ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'], 'web'],
    ['a, b,', ['a', 'b'], ''],
    ['"a,b",“c;d”', ['a,b', 'c;d'], ''],
    ['"a,b', ['a,b'], ''],
    ['""', [''], ''],
    [',', [','], ''],
  ])('in "%s" are %j', (text, values, rest) => {
    expect(read(text)).toEqual({ values, rest })
  })

  test('include a comma or a space only if a row has that value', () => {
    expect(read('a,b', 'a,b').values).toEqual(['a,b'])
    expect(read('Ann Lee web', 'Ann')).toEqual({ values: ['Ann'], rest: 'Lee web' })
    expect(read('Ann Lee,Bo Li web', 'Ann Lee', 'Bo Li')).toEqual({
      values: ['Ann Lee', 'Bo Li'],
      rest: 'web',
    })
  })

  test('have at most six words each without quotes', () => {
    const [six, seven] = ['a b c d e f', 'a b c d e f g']
    expect(read(six, six).values).toEqual([six])
    expect(read(seven, seven).values).toEqual(['a'])
  })
})
