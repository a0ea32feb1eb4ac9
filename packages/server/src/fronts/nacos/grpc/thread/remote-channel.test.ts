import { deferred } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test, vi } from 'vitest'
import { CLOSED, CODES, GrpcStatus, type Receiver } from '../channel.ts'
import { Batches } from './batches.ts'
import { Copies } from './copies.ts'
import { Pace, ROUND_UNITS } from './pace.ts'
import type { Command } from './protocol.ts'
import { RemoteChannel } from './remote-channel.ts'

const KIB = 1_024

function setUp() {
  const posted: Command[] = []
  const commands = new Batches<Command>(
    (items) => posted.push(...items),
    () => {},
  )
  const pace = new Pace(new FakeClock(), () => {})
  const copies = new Copies(commands, pace)
  const closed: number[] = []
  const open = (id: number) => {
    const receiver = {
      call: vi.fn<Receiver['call']>(),
      receive: vi.fn<() => void>(),
      drained: vi.fn<() => void>(),
      ended: vi.fn<() => void>(),
      lost: vi.fn<() => void>(),
      cutOff: vi.fn<() => void>(),
    }
    const channel = new RemoteChannel(id, receiver, {
      commands,
      copies,
      pace,
      onClose: (one) => closed.push(one),
    })
    const answerWith = (answer: ReturnType<Receiver['call']>) => {
      receiver.call.mockReturnValueOnce(answer)
      channel.handle({ kind: 'call', id, call: 7, bytes: 'request' })
    }
    const release = (copy: number) => channel.handle({ kind: 'released', id, copy })
    return { channel, receiver, answerWith, release }
  }
  /** Returns the commands since the last call. */
  const sent = () => {
    commands.flush()
    return posted.splice(0)
  }
  return { ...open(1), open, sent, copies, pace, closed }
}

test('passes the messages and the end of its connection to the receiver', () => {
  const { channel, receiver } = setUp()
  channel.handle({ kind: 'message', id: 1, bytes: 'hello' })
  channel.handle({ kind: 'end', id: 1, how: 'cutOff', reason: 'a flood' })

  expect(receiver.receive.mock.calls).toEqual([[Buffer.from('hello')]])
  expect(receiver.cutOff.mock.calls).toEqual([['a flood']])
})

test('sends a status or a small answer directly, and a large answer as a copy', () => {
  const { answerWith, release, receiver, sent } = setUp()
  const status = new GrpcStatus(CODES.exhausted, 'full')
  for (const answer of [status, Buffer.alloc(8 * KIB), Buffer.alloc(8 * KIB + 1)])
    answerWith(answer)
  release(1)

  expect(sent()).toMatchObject([
    { kind: 'fail', call: 7, status },
    { kind: 'answer', call: 7 },
    { kind: 'keep', copy: 1 },
    { kind: 'answerCopy', call: 7, copy: 1 },
    { kind: 'forget', copy: 1 },
  ])
  expect(receiver.drained).not.toHaveBeenCalled()
})

test('channels share the copy of a push until the last has written it', () => {
  const { channel, release, open, sent, copies } = setUp()
  const [other, list] = [open(2), Buffer.from('list')]
  channel.send(list)
  other.channel.send(list)
  release(1)
  other.release(9)
  expect(sent()).toEqual([
    { kind: 'keep', copy: 1, bytes: 'list' },
    { kind: 'push', id: 1, copy: 1 },
    { kind: 'push', id: 2, copy: 1 },
  ])
  expect(copies.bytes).toBe(4)

  other.release(1)
  channel.send(list)
  expect(sent().map(({ kind }) => kind)).toEqual(['forget', 'keep', 'push'])
})

test('has no room for a push while its client is behind', () => {
  const { channel, release, receiver } = setUp()
  channel.send(Buffer.alloc(128 * KIB))
  expect(channel.requestRoom()).toBe(false)

  release(1)
  expect(receiver.drained).toHaveBeenCalledOnce()
  expect(channel.requestRoom()).toBe(true)
})

test('has no room for a push while the transport is behind, also because of large copies', () => {
  const { channel, receiver, open, pace } = setUp()
  open(2).channel.send(Buffer.alloc((2 * ROUND_UNITS - 1) * 64 * KIB))
  expect([channel.requestRoom(), channel.requestRoom()]).toEqual([true, false])

  pace.roundDone()
  expect(receiver.drained).toHaveBeenCalledOnce()
})

test('is idle when its last running call has an answer, and says so once', async () => {
  const { channel, answerWith } = setUp()
  const [first, second] = [deferred<Buffer>(), deferred<Buffer>()]
  const onIdle = vi.fn<() => void>()
  answerWith(first.promise)
  answerWith(second.promise)
  channel.whenIdle(onIdle)
  first.resolve(Buffer.from('one'))
  await first.promise
  expect(onIdle).not.toHaveBeenCalled()

  second.resolve(Buffer.from('two'))
  await second.promise
  answerWith(second.promise)
  await second.promise
  expect(onIdle).toHaveBeenCalledOnce()
})

test('a closed channel frees its copies, pushes nothing, and fails late calls', () => {
  const { channel, answerWith, sent, copies, closed } = setUp()
  channel.send(Buffer.from('list'))
  answerWith(Buffer.alloc(9 * KIB))
  channel.close()
  expect(sent()).toContainEqual({ kind: 'close', id: 1 })
  expect([copies.bytes, closed]).toEqual([0, [1]])

  channel.send(Buffer.from('late'))
  answerWith(Buffer.from('late'))
  expect(sent()).toEqual([{ kind: 'fail', call: 7, status: CLOSED }])
})
