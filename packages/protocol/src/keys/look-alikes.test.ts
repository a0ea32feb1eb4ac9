import { expect, test } from 'vitest'
import type { KeyFormat } from './format.ts'
import { lookAlikesIn, lookAlikeWarning } from './look-alikes.ts'

test.each<[KeyFormat, string, string]>([
  ['yaml', 'a:\n\u00a0\u00a0b: 1', 'a:\n  b: 1'],
  ['yaml', '\u00a0a: 1', ' a: 1'],
  ['yaml', 'a: &x # c\n \u00a0b: 1', 'a: &x # c\n  b: 1'],
  ['yaml', 'a:\n\u3000b: 北京\u3000', 'a:\n  b: 北京 '],
  ['yaml', 'server：\n  port：8080\n  名称： 订单，旧', 'server:\n  port: 8080\n  名称: 订单，旧'],
  ['yaml', '-\u00a0a: 1\n  b:\u00a02\n- c：3\n－ d', '- a: 1\n  b: 2\n- c: 3\n- d'],
  ['yaml', 'a: |\n  x：1\n\n  y：2\nb\u200b: ８０ # 端口', 'a: |\n  x：1\n\n  y：2\nb: 80 # 端口'],
  ['yaml', 'a: ["北，京"，b]\nc: “d”', 'a: ["北，京",b]\nc: "d"'],
  ['yaml', '---\n  a：1\n\u00a0# b：', '---\n  a: 1\n # b：'],
  ['properties', 'a＝1\n\u00a0b：2\nc=db：3306\u00a0', 'a=1\n b:2\nc=db:3306 '],
  ['json', '{"a：\\""：1，\u00a0“b”: 2}', '{"a：\\"":1, "b": 2}'],
  ['toml', 'a ＝ 1 # b：', 'a = 1 # b：'],
])('corrects the %s %j', (format, text, corrected) => {
  const characters = text.split('')
  for (const { offset, replacement } of lookAlikesIn(format, text)) characters[offset] = replacement
  expect(characters.join('')).toBe(corrected)
  expect(lookAlikesIn(format, corrected)).toEqual([])
})

test.each<[KeyFormat, string]>([
  ['yaml', '\ufeff# 注意：端口\r\n标题（旧）: 提示：你好，世界\u3000！'],
  ['yaml', '"a：b": "c：\u00a0d"\ne: It’s all right'],
  ['yaml', '- 注意：不要修改\n- >-\n  \u3000a：1\n \n  b：2'],
  ['yaml', 'a: "first\n  b：second"'],
  ['properties', '# a：1\n! b：2\nc=你好，\\\n\u3000d：3'],
  ['toml', 'a = """\nb：1\n"""'],
  ['xml', '<a>b：1</a>'],
])('accepts the %s %j', (format, text) => {
  expect(lookAlikeWarning(format, text)).toBeUndefined()
})

test.each([
  ['a:\r\n\u00a0\u00a0b: 1', 2, 1, 'U+00A0 only looks like a space (and 1 more look-alike)'],
  ['port：8080', 1, 5, '"：" (U+FF1A) only looks like ":"'],
  ['a\u200b: 1', 1, 2, 'U+200B is an invisible character'],
])('describes %j', (...[text, line, column, reason]) => {
  expect(lookAlikeWarning('yaml', text)).toEqual({ line, column, reason })
})
