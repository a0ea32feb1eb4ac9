import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { expect, test } from 'vitest'
import { until } from '@rollcall/runtime/testing'
import { confirm, standardIo } from './standard-io.ts'

function setUp({ isTTY = false } = {}) {
  const stdout = Object.assign(new PassThrough(), { fd: -1, isTTY })
  const stderr = Object.assign(new PassThrough(), { fd: -1 })
  const failures: Error[] = []
  const fail = (error: Error) => failures.push(error)
  const textOf = (stream: PassThrough) =>
    (stream.read(stream.readableLength) as Buffer | null)?.toString() ?? ''
  return { stdout, stderr, io: standardIo({ stdout, stderr, fail }), textOf, failures }
}

const brokenPipe = () => Object.assign(new Error('write EPIPE'), { code: 'EPIPE' })

test('writes lines and escapes control characters', () => {
  const { stdout, stderr, io, textOf } = setUp()

  io.out('a')
  io.out('b\u001b[2J')
  io.err('c\u0007')

  expect(textOf(stdout)).toBe('a\nb\\u001b[2J\n')
  expect(textOf(stderr)).toBe('c\\u0007\n')
})

test('escapes control characters in bytes for a terminal, and keeps the layout', async () => {
  const { stdout, io, textOf } = setUp({ isTTY: true })

  await io.bytes(Buffer.from('北京\t1\r\n\u001b]0;title\u0007\u009b2J\rover\u202e\n'))
  await io.bytes(Uint8Array.of(0x9b))

  expect(textOf(stdout)).toBe(
    '北京\t1\r\n\\u001b]0;title\\u0007\\u009b2J\\u000dover\\u202e\n\ufffd',
  )
})

test('writes bytes unchanged, and stops when the reader is gone', async () => {
  const { stdout, io } = setUp()
  const bytes = Buffer.from([0, 255, 27, 10])
  await io.bytes(bytes)
  expect(stdout.read()).toEqual(bytes)

  stdout.emit('error', brokenPipe())
  await io.bytes(bytes)
  expect(stdout.read()).toBeNull()
})

test('stops writing without an error when the reader of stdout is gone', () => {
  const { stdout, io, textOf } = setUp()
  expect(io.outputGone.aborted).toBe(false)

  stdout.emit('error', brokenPipe())
  io.out('into the void')

  expect(io.outputGone.aborted).toBe(true)
  expect(textOf(stdout)).toBe('')
})

test('continues when the reader of stderr is gone', () => {
  const { stdout, stderr, io, textOf } = setUp()

  stderr.emit('error', brokenPipe())
  io.out('a')

  expect(io.outputGone.aborted).toBe(false)
  expect(textOf(stdout)).toBe('a\n')
})

test('in the background, keeps the order of lines, and a failed write ends nothing', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-io-'))
  const file = join(folder, 'log')
  const { stdout, stderr, io, failures } = setUp()
  stderr.fd = openSync(file, 'w')
  stdout.fd = openSync(file, 'r')
  io.writeInBackground()
  io.err('a')
  io.out('lost')
  io.err('b')
  await until('both are written', () => readFileSync(file, 'utf8') === 'a\nb\n' || undefined)
  expect([failures, stdout.read(), stderr.read()]).toEqual([[], null, null])
  for (const { fd } of [stdout, stderr]) closeSync(fd)
  rmSync(folder, { recursive: true })
})

test('exits if the output cannot be written', () => {
  const { stdout, io, failures } = setUp()
  const full = Object.assign(new Error('no space left'), { code: 'ENOSPC' })
  stdout.emit('error', full)
  expect(failures).toEqual([full])
  expect(io.outputGone.aborted).toBe(false)
})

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
