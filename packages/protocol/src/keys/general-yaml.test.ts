import { expect, test } from 'vitest'
import { lineAndColumnAt } from '../text/json-text.ts'
import { generalYamlFaultOf } from './general-yaml.ts'

test.each([
  'a: !include a.yaml',
  'a: !Join ["", [!Ref b, !GetAZs ""]]',
  'a: !GetAZs\nb: !Ref c',
  'a: !If\n- b\n- c',
  'a: !vault |\n  0123',
  'a: !reset null\nb: !reset\n  null\nc: !reset []',
  '--- !!com.example.Pool\nsize: 1',
  '!Ref a: 1\n!Ref b: 2',
  'a: !!str\nb: !\nc:',
  'a: [${B:${HOST}}, @d.e@]',
])('%j is valid', (text) => {
  expect(generalYamlFaultOf(text)).toBeUndefined()
})

test.each([
  ['password: !Qaz2wsx', '1:11 a value that starts with ! needs quotes; if it is a tag'],
  ['a: !Ref b\nc: !Qaz2 # why\nd: !Wsx3', '2:4 a value that starts with !'],
  ['a: # new!\n  &b !Qaz\nc: 1', '2:6 a value that starts with !'],
  ['- !Qaz\n- b', '1:3 a value that starts with !'],
  ['a: !Ref b\nc: !!Qaz', '2:4 a value that starts with !'],
  ['!Qaz', '1:1 a value that starts with !'],
  ['a: !!Qaz', '1:4 a value that starts with !'],
  ['a: !QAZ@WSX@#', '1:4 a value that starts with !'],
  ['a: !!int b', '1:11 the value does not fit its tag'],
  ['- !SHARDING\n  a: 1\n  a: 2', '3:3 the key is repeated'],
  ['a: [', '1:5 unexpected end'],
])('%j is refused', (text, expected) => {
  const { offset = 0, reason } = generalYamlFaultOf(text) ?? {}
  const { line, column } = lineAndColumnAt(text, offset)
  expect(`${line}:${column} ${reason}`.slice(0, expected.length)).toBe(expected)
})
