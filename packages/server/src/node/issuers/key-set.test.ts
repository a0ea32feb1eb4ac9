import { expect, test } from 'vitest'
import { keySetOf, withdrawnIds } from './key-set.ts'

const key = (kid: string, x = 'x') => ({ kty: 'EC', kid, x })
const many = (length: number) => ({ keys: Array.from({ length }, (_, at) => key(`k${at}`)) })

test('takes up to 256 asymmetric keys, and skips other entries', () => {
  const keys = [{ kty: 'RSA' }, { kty: 'EC' }, { kty: 'OKP' }]
  expect(keySetOf({ keys: [null, { kty: 'oct' }, ...keys] }, 'a')).toEqual(keys)
  expect(keySetOf(many(256), 'a')).toHaveLength(256)
})

test.each([
  [null, 'is no JWKS with a key of the type RSA, EC or OKP.'],
  [{ keys: key('a') }, 'is no JWKS'],
  [{ keys: [] }, 'is no JWKS'],
  [many(257), 'has more than 256 keys.'],
  [{ keys: [key('a'), { ...key('b'), d: 'd' }] }, 'has a private key'],
])('refuses a document that cannot be used (%#)', (document, problem) => {
  expect(() => keySetOf(document, 'The file')).toThrow(`The file ${problem}`)
})

test('a key is withdrawn if it is gone, or if its id has another key', () => {
  const later = [key('new'), key('kept'), key('replaced', 'y')]
  const withdrawn = withdrawnIds([key('kept'), key('gone'), key('replaced')], later)
  expect([...withdrawn]).toEqual(['gone', 'replaced'])
})
