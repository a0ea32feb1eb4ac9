import { PassThrough } from 'node:stream'
import { expect, test } from 'vitest'
import { confirm } from './confirm.ts'

test.each([
  ['y\n', true],
  [' Yes \r\n', true],
  ['\ny\n', false],
  ['yesterday\n', false],
  ['', false],
])('the input %j confirms: %s', async (input, expected) => {
  const streams = { stdin: new PassThrough().end(input), stderr: new PassThrough() }
  expect(await confirm(streams, 'Sure?', new AbortController().signal)).toBe(expected)
})

test('an interrupt declines', async () => {
  const interrupt = new AbortController()
  const asking = confirm(
    { stdin: new PassThrough(), stderr: new PassThrough() },
    'Sure?',
    interrupt.signal,
  )
  interrupt.abort()
  expect(await asking).toBe(false)
})
