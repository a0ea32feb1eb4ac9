import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { fits, ruleFor } from './matching.ts'
import { rulesOf } from './testing/rules.ts'
import { socketOn } from './testing/surveys.ts'

const SHOP = socketOn(8080, {
  name: 'python3',
  executable: 'python3.11',
  application: 'shop',
  commandLine: 'python3 /srv/shop.py --port 8080',
  unit: 'shop.service',
  container: { id: 'db12'.repeat(16), name: 'web-1' },
})

test.each([
  ['', true],
  ['program: python3', true],
  ['program: python3.11', true],
  ['program: [java, shop]', true],
  ['program: python', false],
  ["command: '*shop.py*'", true],
  ['command: shop.py', false],
  ['port: 8000-8080', true],
  ['port: [80, 8081-9000]', false],
  ['user: www, unit: shop.service', true],
  ['user: root, unit: shop.service', false],
  ['unit: shop', true],
  ['unit: sho', false],
  ["container: 'web-*'", true],
  ['container: db12db12db12', true],
  ["container: [db, 'db*']", false],
])('match: { %s } is %s', (conditions, isTaken) => {
  expect(ruleFor(rulesOf(`match: { ${conditions} }`), SHOP) !== undefined).toBe(isTaken)
})

test('the first rule takes a listener, and a wildcard needs the fact', () => {
  const rules = rulesOf("match: { unit: '*' }", "match: { container: '*' }", 'match: {}')
  expect([SHOP, socketOn(80)].map((one) => ruleFor(rules, one)?.place)).toEqual(['f:2', 'f:4'])
})

test('a pattern means the same as its regular expression', () => {
  const textOf = (...units: string[]) =>
    fc.string({ unit: fc.constantFrom(...units), maxLength: 6 })
  fc.assert(
    fc.property(textOf('a', 'b', '*'), textOf('a', 'b'), (pattern, text) => {
      expect(fits(pattern, text)).toBe(new RegExp(`^${pattern.replaceAll('*', '.*')}$`).test(text))
    }),
    { numRuns: 1_000 },
  )
})

test('ends for a pattern that would block a regular expression', () => {
  expect(fits(`${'*a'.repeat(120)}*b`, 'a'.repeat(1_000_000))).toBe(false)
})
