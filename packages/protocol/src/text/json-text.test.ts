import { expect, test } from 'vitest'
import { parseJsonText } from './json-text.ts'

test.each([
  ['', 'a value in line 1, column 1, but the text ends'],
  ['{\n  "a": 1,\n}', 'a name in double quotes in line 3, column 1'],
  ['{"a": [1, {}, [], ]}', 'a value in line 1, column 19'],
  ['{"a": {"b": "ö\\n"}\n "c": 2}', '"," or "}" in line 2, column 2'],
  ['{"a" 1}', '":" in line 1, column 6'],
  ['[07]', '"," or "]" in line 1, column 3'],
  ['{"a": secret}', 'a value in line 1, column 7'],
  ['["a\nb"]', 'a closing quote in line 1, column 4'],
  ['["^\\d"]', 'a valid escape, such as \\\\, in line 1, column 4'],
  ['{}\n{}', 'the end of the text in line 2, column 1'],
])('names the place of the fault in %j', (text, expected) => {
  expect(() => parseJsonText(text, 'It')).toThrow(`It is not JSON: expected ${expected}.`)
})
