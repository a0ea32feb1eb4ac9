import fc from 'fast-check'
import { expect, test } from 'vitest'
import { escapeName, originalName, shownName, storedName, withShownNames } from './escaped-names.ts'
import { isName, RESERVED_PREFIX } from './names.ts'

const RUNS = { numRuns: 2_000 }
/** Parts of escapes and of the grammar, so that near misses are frequent. */
const PARTS = [':_:', ':_:00w', ':_:01a', ':', '_', '00w', 'z', 'zzz', '0', 'A', '.', '/', 'infra']
const joined = (part: fc.Arbitrary<string>) =>
  fc.array(part, { minLength: 1, maxLength: 8 }).map((parts) => parts.join(''))
const grammatical = joined(fc.constantFrom(...PARTS))
const anyUnit = fc.integer({ min: 0, max: 0xff_ff }).map((unit) => String.fromCharCode(unit))
const anyText = joined(fc.oneof(fc.constantFrom(...PARTS, ' ', '订', '\n'), anyUnit))

test.each([
  ['pay-api_v2:8080/a.b', 'pay-api_v2:8080/a.b'],
  ['infra.machine', 'infra.machine'],
  ['a:_:x', 'a:_:x'],
  ['a:_:02p', 'a:_:02p'],
  ['pay-订单 v2', 'pay-:_:rkyggl00w:v2'],
  ['G@@name', 'G:_:01s01s:name'],
  ['10.0.0.1#80', '10.0.0.1:_:00z:80'],
  ['/a..b', ':_:01b:a.:_:01a:b'],
  ['infra.a b', 'infra:_:01a:a:_:00w:b'],
  ['a:_:00w', 'a:_::_:01c:0w'],
  ['한', ':_:za58'],
])('stores %j as %j', (original, stored) => {
  expect(escapeName(original)).toBe(stored)
  expect(originalName(stored)).toBe(original)
})

test('41 Chinese characters fit, and 42 do not', () => {
  expect(isName(escapeName('鿿'.repeat(41)))).toBe(true)
  expect(isName(escapeName('一'.repeat(42)))).toBe(false)
})

test('every text becomes a name that is not reserved, and comes back', () => {
  const holds = (original: string) => {
    const stored = escapeName(original)
    fc.pre(stored.length <= 128)
    expect(isName(stored)).toBe(true)
    expect(originalName(stored)).toBe(original)
    if (stored.startsWith(RESERVED_PREFIX)) expect(stored).toBe(original)
  }
  fc.assert(fc.property(anyText, holds), RUNS)
})

test('every name is the escape of exactly its original', () => {
  const holds = (stored: string) => {
    expect(escapeName(originalName(stored))).toBe(stored)
    expect(storedName(stored)).toBe(stored)
  }
  fc.assert(fc.property(grammatical.filter(isName), holds), RUNS)
})

test('the escape of a prefix is a prefix of the escape', () => {
  const holds = (start: string, rest: string) => {
    fc.pre(!start.includes(':_:') && !start.startsWith(RESERVED_PREFIX))
    expect(escapeName(start + rest).startsWith(escapeName(start))).toBe(true)
  }
  fc.assert(fc.property(anyText, anyText, holds), RUNS)
})

test.each(['a\nb', '\u001B[2J', 'a\u202Eb', 'a\u00A0b', 'a ', 'a  b', 'a:_:00w'])(
  'shows the stored name of %j',
  (original) => {
    expect(shownName(escapeName(original))).toBe(escapeName(original))
  },
)

test('a shown name finds the stored one', () => {
  const holds = (stored: string) => {
    expect(storedName(shownName(stored))).toBe(stored)
  }
  fc.assert(fc.property(anyText.map(escapeName).filter(isName), holds), RUNS)
})

test('shows the names in a sentence', () => {
  const [app, env, zone] = ['订单 v2', '生产', '上海'].map(escapeName)
  expect(withShownNames(`"${app}" is in ${env}/${zone}. See ${env}: or ${zone}.`)).toBe(
    '"订单 v2" is in 生产/上海. See 生产: or 上海.',
  )
})
