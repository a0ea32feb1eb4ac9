import { expect, test } from 'vitest'
import { scalarTypeOf, scalarValueOf } from './yaml-scalars.ts'
import type { YamlScalar } from './yaml-tree.ts'

const plain = (value: string) => ({ style: 'plain', value }) as YamlScalar
const tagged = (type: string, value: string) =>
  ({ ...plain(value), tag: { name: `tag:yaml.org,2002:${type}` } }) as YamlScalar

const IMPLICIT = {
  null: ['~', 'null', 'Null', 'NULL'],
  bool: ['yes', 'Yes', 'no', 'NO', 'true', 'True', 'false', 'False', 'on', 'Off'],
  merge: ['<<'],
  int: ['0', '-0', '0b101', '0b__1', '0755', '0__7', '0x1F0', '0x__a', '+1_000', '1:30:5'],
  float: [
    '10.25',
    '-1.',
    '.25',
    '1.5e+10',
    '1.5E3',
    '100e10',
    '-1e-3',
    '10:30:5.25',
    '-.inf',
    '.NaN',
  ],
}

test.each(Object.entries(IMPLICIT))('a plain scalar is a %s only as a whole', (type, values) => {
  const hasType = (wanted: string) => (value: string) => scalarTypeOf(plain(value)) === wanted
  const longer = values.flatMap((value) => [`z${value}`, `${value}z`])
  expect(values.filter(hasType(type))).toEqual(values)
  expect(longer.filter(hasType('str'))).toEqual(longer)
})

test('a number of more than 1,024 characters is a string', () => {
  const types = [1_024, 1_025].map((length) => scalarTypeOf(plain('1'.repeat(length))))
  expect(types).toEqual(['int', 'str'])
})

test.each([
  ['int', '010', 'int 8'],
  ['int', '0b101', 'int 5'],
  ['int', '0x1f', 'int 31'],
  ['int', '-1_000', 'int -1000'],
  ['int', '-0', 'int 0'],
  ['int', '1:30:05', 'int 5405'],
  ['int', '90071992547409931', 'int 90071992547409931'],
  ['float', ' 1_0.50 ', 'float 10.5'],
  ['float', '.25', 'float 0.25'],
  ['float', '-1E+02', 'float -100'],
  ['float', '1e2', 'float 100'],
  ['float', '-0.0', 'float -0.0'],
  ['float', '10:30:05.5', 'float 10:30:05.5'],
  ['float', '-.INF', 'float -.inf'],
  ['float', '.NaN', 'float .nan'],
  ['bool', 'On', 'bool true'],
  ['bool', 'No', 'bool false'],
  ...['zon', 'onz', 'zno', 'noz'].map((value) => ['bool', value, 'null']),
  ['binary', 'aG k=', 'binary aG k='],
  ['binary', 'aGk', 'binary aGk'],
])('!!%s %s has the value "%s"', (type, value, expected) => {
  expect(scalarValueOf(tagged(type, value))).toBe(expected)
})

test.each([
  '2024-1-2',
  '2024-01-02T03:04:05',
  '2024-01-02t3:04:05.25Z',
  '2024-01-02  03:04:05  -5',
  '2024-01-02 03:04:05+05:30',
])('%s is a timestamp', (value) => {
  expect(scalarValueOf(tagged('timestamp', value))).toBe(`timestamp ${value}`)
})

test.each([
  ['int', 'z1'],
  ['int', '1z'],
  ['float', 'z1.0'],
  ['float', '1.0z'],
  ['float', 'z.inf'],
  ['float', '.infz'],
  ['binary', 'aG='],
  ['binary', 'aGkaG'],
  ['binary', 'aGk!'],
  ['binary', '!aGk'],
  ['timestamp', 'z2024-01-02'],
  ['timestamp', '2024-01-02z'],
])('!!%s %s is not valid', (type, value) => {
  expect(scalarValueOf(tagged(type, value))).toBeUndefined()
})
