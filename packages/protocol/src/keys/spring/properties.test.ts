import { expect, test } from 'vitest'
import { propertiesFaultOf } from './properties.ts'

test.each([
  'a=C:\\\\users\nb=\\u00F6\\',
  '# C:\\users',
  'a=1\n\n ! C:\\users',
  '#  \\users',
  ' # \\users',
  '#ö\\users',
  '# a\n# \\users',
  '#----\n# \\users',
  '#--- \n# \\users',
  '#--- a\n # C:\\users',
  'a=b\\\\\n# C:\\users',
  '\\#abc=\\users',
])('Spring loads %j', (text) => {
  expect(propertiesFaultOf(text)).toBeUndefined()
})

test.each([
  'a=C:\\users',
  'a=\\u00f',
  'a=b\\\n  # C:\\users',
  '# abc\\\nb=\\users',
  '# \\users',
  ' #\\users',
  '#---\\users',
  '! a\n# \\users',
  '# a\n\n# \\users',
  '#---\n# \\users',
  '#--- \n # C:\\users',
  '#--- \na=1\n# \\users',
])('Spring refuses the escape in %j', (text) => {
  expect(propertiesFaultOf(text)?.offset).toBe(text.indexOf('\\u'))
})
