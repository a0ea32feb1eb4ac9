import { expect, test } from 'vitest'
import { namespaceDoubt } from './namespace-spelling.ts'

test.each([
  ['OA系统', 'oa系统'],
  ['总部 /ＯＡ（测试）', '总部/oa-测试'],
  ['Web_Shop v1.2', 'web-shop-v1-2'],
  ['we\u200bb', 'web'],
  ['a'.repeat(65), 'a'.repeat(64)],
  ['a/?', undefined],
  ['a//b', undefined],
])('suggests for %j the path %j', (path, suggestion) => {
  expect(namespaceDoubt(path)).toEqual({ reason: expect.stringContaining('not valid'), suggestion })
})

test.each(['', '总部/oa系统', '-a--1', 'ko\u0308ln', 'น้ำ'])('accepts %j', (path) => {
  expect(namespaceDoubt(path)).toBeUndefined()
})
