import { expect, test } from 'vitest'
import { doubtText, keyDoubt, withoutLookAlikes } from './pasted-text.ts'

test.each([
  ['order.yaml ', '"order.yaml " ends with whitespace. Did you mean "order.yaml"?'],
  ['\u3000订单', '"<U+3000>订单" starts with whitespace. Did you mean "订单"?'],
  ['\u200ba', '"<U+200B>a" contains an invisible character. Did you mean "a"?'],
  ['a\u00a0/ b', '"a<U+00A0>/ b" has whitespace beside a slash. Did you mean "a/b"?'],
  [' ', '" " starts with whitespace.'],
])('doubts the key %j', (key, text) => {
  const doubt = keyDoubt(key)
  expect(doubt && doubtText('The key', key, doubt)).toBe(`The key ${text}`)
})

test.each(['', 'a b/订单（旧）/', '👩\u200d💻'])('accepts the key %j', (key) => {
  expect(keyDoubt(key)).toBeUndefined()
})

test('replaces only the characters that look like ASCII', () => {
  expect(withoutLookAlikes('“Ａ”\u3000‘１’。、–\u200b北²')).toBe(`"A" '1'.,-北²`)
})
