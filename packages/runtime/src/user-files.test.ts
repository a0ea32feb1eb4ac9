import { expect, test } from 'vitest'
import { readOnlyAdvice } from './user-files.ts'

test.each([
  ['EROFS', 'open', true],
  ['ENOENT', 'mkdir', true],
  ['ENOENT', 'open', false],
  ['EACCES', 'mkdir', false],
  ['ENOSPC', 'write', false],
])('the advice for %s in %s names ReadWritePaths: %s', (code, syscall, isNamed) => {
  const error = Object.assign(new Error(code), { code, syscall, errno: -1 })
  expect(readOnlyAdvice(error)?.includes('ReadWritePaths=') ?? false).toBe(isNamed)
})
