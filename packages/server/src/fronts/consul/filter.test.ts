import { RegistryError } from '@rollcall/protocol'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { compileFilter } from './filter.ts'
import { HEALTH_SHAPE } from './filter-shapes.ts'

const ENTRY = {
  Node: { Node: 'host-1', Meta: null },
  Service: { ID: 'a "b"', Port: 80, Tags: ['v1', 'a=b'], Meta: { env: 'prod', 'a.b': '', 7: 'x' } },
  Checks: [{ Status: 'passing' }, { Status: 'critical' }],
}
const matches = (text: string): boolean => compileFilter(text, HEALTH_SHAPE).matches(ENTRY)

test.each<[string, boolean]>([
  ['', true],
  ['Service.Port==80', true],
  ['Service.Port != 80', false],
  ['Service.Port == -80', false],
  ['Node.Node == host-1', true],
  ['Service.ID == "a \\"b\\""', true],
  ['Service.ID == `a "b"`', true],
  ['v1 in Service.Tags', true],
  ['v in Service.Tags', false],
  ['"a=b" not in Service.Tags', false],
  ['Service.Tags not contains v2', true],
  ['ost in Node.Node', true],
  ['"a.b" in Service.Meta', true],
  ['Service.Meta["a.b"] is empty', true],
  ['Service.Meta.7 == x', true],
  ['Service.Meta.none == ""', false],
  ['Service.Meta.none != x', true],
  ['Service.Meta.none is empty', true],
  ['Service.Meta.none is not empty', false],
  ['Service.Meta.none matches ".*"', false],
  ['constructor in Service.Meta', false],
  ['Service.Meta["__proto__"] is not empty', false],
  ['Node.Meta is empty and Node.Meta.rack != r1', true],
  ['Service.Kind == "" and Service.Connect.Native == false', true],
  ['Service.Meta.env matches "^pr"', true],
  ['Service.Meta.env not matches "^pr"', false],
  ['Checks.Status == critical', true],
  ['Checks.Status != critical', true],
  ['not Checks.Status == critical', false],
  ['Service.Port == 80 or Service.Port == 1 and Service.Port == 2', true],
  ['(Service.Port == 80 or Service.Port == 1) and Service.Port == 2', false],
  [' not ( not Service.Port == 80 )\n', true],
])('%j is %s', (text, expected) => {
  expect(matches(text)).toBe(expected)
})

test.each([
  [
    'ServiceTags is empty',
    'the selector "ServiceTags" is unknown; use one of Node, Service, Checks',
  ],
  ['Service.Proxy.Mode == x', 'the selector "Service.Proxy" is unknown'],
  ['Service.constructor == x', 'is unknown'],
  ['Service.ID.length == 1', '"Service.ID.length" is unknown'],
  ['Service.Tags.0 == x', 'is unknown'],
  ['Service.Port == http', 'does not suit "Service.Port"'],
  ['Service.Tags == v1', 'does not suit "Service.Tags"'],
  ['Service.Port > 1', 'found ">"'],
  ['Service.Port == 1 Service.Port == 2', 'expected "and", "or" or the end'],
  ['(Service.Port == 1', 'expected ")", found the end'],
  ['Service.ID == "a', 'expected a value'],
  ['Service.ID matches "\\d"', 'between backticks'],
  ['Service.ID matches "("', 'not a valid RE2 pattern'],
  ['any Checks as c { c.Status == passing }', 'does not support "any"'],
  ['"/Service/ID" == a', 'does not support JSON pointers'],
  [' ', 'expected a value'],
  [`${'not '.repeat(40)}Service.Port == 1`, 'filter depth is 32'],
  [Array(257).fill('Service.Port == 1').join(' or '), 'filter conditions is 256'],
  [Array(9).fill('Service.ID matches a').join(' or '), 'filter patterns is 8'],
  [`Service.ID == ${'a'.repeat(8_192)}`, 'filter characters is 8192'],
])('refuses filter %# by name', (text, words) => {
  expect(() => compileFilter(text, HEALTH_SHAPE)).toThrow(words)
})

test('limits the work of patterns for each answer', () => {
  const filter = compileFilter('Service.ID matches "^x{100}"', HEALTH_SHAPE)
  const long = { Service: { ID: 'a'.repeat(5_000) } }
  expect(() => Array.from({ length: 200 }, () => filter.matches(long))).toThrow(
    'filter pattern steps',
  )
  filter.reset()
  expect(filter.matches(long)).toBe(false)
})

test('any sequence of words is a filter or an expected error', () => {
  const words =
    'Service Checks Node . Meta Tags ID [ ] ( ) == != in not is empty and or matches "a" ` 1 *'
  fc.assert(
    fc.property(fc.array(fc.constantFrom(...words.split(' '))), (chosen) => {
      try {
        return typeof matches(chosen.join(' ')) === 'boolean'
      } catch (error) {
        return error instanceof RegistryError
      }
    }),
  )
})
