import { EventEmitter } from 'node:events'
import { PassThrough } from 'node:stream'
import { expect, test } from 'vitest'
import { Reloads } from '@rollcall/runtime'
import { FakeClock, until } from '@rollcall/runtime/testing'
import { endWithNpx, openLifetime, type Daemon } from './lifetime.ts'

function setUp({ parentPipe, ...daemon }: Daemon & { parentPipe?: PassThrough } = {}) {
  const clock = new FakeClock()
  const terminal = { isGone: false }
  const process = new EventEmitter()
  const reader = new AbortController()
  const exits: number[] = []
  const lifetime = openLifetime({
    ...daemon,
    isTerminalGone: () => terminal.isGone,
    clock,
    process,
    parentPipe,
    outputGone: reader.signal,
    exitAtOnce: (code) => exits.push(code),
  })
  return { clock, terminal, process, reader, exits, lifetime }
}

test.each(['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'])('ends at %s', (name) => {
  const { process, exits, lifetime } = setUp()
  expect(lifetime.signal.aborted).toBe(false)

  process.emit(name)

  expect(lifetime.signal.aborted).toBe(true)
  expect(exits).toEqual([])
})

test('a daemon reloads at SIGHUP, and ends if its terminal closes before or soon after', async () => {
  const reloads = new Reloads()
  const reload = reloads.next
  const [open, closed, closing] = [setUp({ reloads }), setUp({ reloads }), setUp({ reloads })]
  closed.terminal.isGone = true
  closed.process.emit('SIGHUP')
  expect([closed.lifetime.signal.aborted, reload.aborted]).toEqual([true, false])

  for (const { process } of [open, closing]) process.emit('SIGHUP')
  closing.terminal.isGone = true
  for (const { clock } of [open, closing]) await clock.advance(10_000)
  expect(reload.aborted).toBe(true)
  expect([open.lifetime.signal.aborted, closing.lifetime.signal.aborted]).toEqual([false, true])
})

test('SIGUSR2 announces a restart, unless a stop has begun', () => {
  const restarts: string[] = []
  const first = setUp({ onRestart: () => restarts.push('first') })
  const second = setUp({ onRestart: () => restarts.push('second') })
  second.process.emit('SIGTERM')
  for (const { process } of [first, second]) process.emit('SIGUSR2')
  expect([restarts, first.lifetime.signal.aborted]).toEqual([['first'], true])
})

test('the second SIGINT ends the process at once, a SIGINT after SIGTERM does not', () => {
  const { process, exits } = setUp()

  process.emit('SIGTERM')
  process.emit('SIGINT')
  expect(exits).toEqual([])

  process.emit('SIGINT')
  expect(exits).toEqual([130])
})

test('only a second signal hurries, not the end of the reader', () => {
  const { process, reader, lifetime } = setUp()

  reader.abort()
  process.emit('SIGTERM')
  expect(lifetime.hurry.aborted).toBe(false)

  process.emit('SIGTERM')
  expect(lifetime.hurry.aborted).toBe(true)
})

test('removes its signal handlers when it is disposed', () => {
  const { process, lifetime } = setUp()

  lifetime[Symbol.dispose]()

  expect(process.eventNames()).toEqual([])
  process.emit('SIGTERM')
  expect(lifetime.signal.aborted).toBe(false)
})

test('ends when the parent closes its pipe, not when it writes', async () => {
  const parentPipe = new PassThrough()
  const { lifetime } = setUp({ parentPipe })
  parentPipe.write('hello\n')
  await until('the pipe was read', () => (parentPipe.readableLength === 0 ? true : undefined))
  expect(lifetime.signal.aborted).toBe(false)

  parentPipe.end()

  await until('the lifetime ended', () => lifetime.signal.aborted || undefined)
})

test('ends when the pipe of the parent fails or is already closed', () => {
  const broken = new PassThrough()
  const gone = new PassThrough()
  gone.destroy()
  const first = setUp({ parentPipe: broken })
  expect(setUp({ parentPipe: gone }).lifetime.signal.aborted).toBe(true)

  broken.emit('error', new Error('EIO'))

  expect(first.lifetime.signal.aborted).toBe(true)
})

test('closes the pipe when it is disposed, so that the process can exit', () => {
  const parentPipe = new PassThrough()
  const { lifetime } = setUp({ parentPipe })

  lifetime[Symbol.dispose]()

  expect(parentPipe.destroyed).toBe(true)
  expect(lifetime.signal.aborted).toBe(false)
})

test('ends when the reader of the output is gone', () => {
  const { reader, lifetime } = setUp()
  reader.abort()
  expect(lifetime.signal.aborted).toBe(true)
})

async function endOfParent(env: Readonly<Record<string, string>>) {
  const clock = new FakeClock()
  const signals: string[] = []
  const process = {
    pid: 7,
    ppid: 6,
    kill: (pid: number, name: string) => signals.push(`${pid} ${name}`),
  }
  endWithNpx(process, env, clock)
  await clock.advance(5_000)
  expect(signals).toEqual([])
  process.ppid = 1
  await clock.advance(5_000)
  return signals
}

test('a command that npx started ends with npx', async () => {
  expect(await endOfParent({ npm_lifecycle_event: 'npx' })).toEqual(['7 SIGTERM'])
})

test('other commands outlive their parent', async () => {
  expect(await endOfParent({})).toEqual([])
  expect(await endOfParent({ npm_lifecycle_event: 'start' })).toEqual([])
})
