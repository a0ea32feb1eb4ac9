import { expect, test } from 'vitest'
import { parseJsonValues } from './json-values.ts'

test('a name with an escape is not taken for a name of an earlier object', () => {
  const texts = ['\\', '\n', '"'].map((name) => `{"beforeAnEscape":"",${JSON.stringify(name)}:""}`)
  expect(texts.map((text) => JSON.stringify(parseJsonValues(text, 'The file')))).toEqual(texts)
})

test('an escaped name changes no other name, value or order', () => {
  const text = String.raw`{"z":[1.10,null,"n0"],"\u673a" :{"n0":true,"__proto__":"\":","z":{}}}`
  expect(JSON.stringify(parseJsonValues(text, 'The file'))).toBe(
    String.raw`{"z":["1.10",null,"n0"],"机":{"n0":true,"__proto__":"\":","z":{}}}`,
  )
})
