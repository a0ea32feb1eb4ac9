/** Both ends of the transport together, with real clients. */

import { once } from 'node:events'
import { connect } from 'node:http2'
import { expect, onTestFinished, test } from 'vitest'
import { WorkingMemory } from '../../../../bridges/index.ts'
import { setUpApp, setUpNacosGrpc, soon } from '../../../../testing/index.ts'
import { statusOf } from '../../../../testing/protocols/echo-channel.ts'
import { localTransport } from '../../../../testing/protocols/local-transport.ts'
import { namingCalls } from '../../naming/calls.ts'
import type { Connection, GrpcPart } from '../calls.ts'
import { CALL_PATH, STREAM_PATH } from '../channel.ts'
import { encodeAnswer, encodePush } from '../messages.ts'
import { encodePayload } from '../payload.ts'
import { ROUND_UNITS } from './pace.ts'
import type { Command, Report } from './protocol.ts'
import type { ThreadListener } from './start-thread.ts'

const MIB = 1_024 ** 2
const TEXT = 'x'.repeat(MIB)
const LARGE = encodeAnswer('LargeResponse', { text: TEXT })

async function setUp() {
  const memory = new WorkingMemory(40 * MIB)
  const t = await setUpApp({ fronts: ['nacos'], workingMemory: memory })
  /** The connection of each call that was served. */
  const seen: Connection[] = []
  const calls: GrpcPart['calls'] = {
    EchoRequest: {
      answer: 'EchoResponse',
      handle: ({ connection }) => ({ n: seen.push(connection) }),
    },
    LargeRequest: { answer: 'LargeResponse', handle: () => LARGE },
  }
  const commands: Command[] = []
  const held: Report[] = []
  let isHeld = (_report: Report) => false
  let main: ThreadListener | undefined
  const grpc = await setUpNacosGrpc(t, {
    createParts: (options) => [{ calls }, namingCalls(options)],
    startThread(settings, listener) {
      main = listener
      const handle = (reports: readonly Report[]) => {
        held.push(...reports.filter(isHeld))
        listener.handle(reports.filter((report) => !isHeld(report)))
      }
      const thread = localTransport(t.clock)(settings, { ...listener, handle })
      const post: typeof thread.post = (items, moved) => {
        commands.push(...items)
        thread.post(items, moved)
      }
      return { ...thread, post }
    },
  })
  const resume = () => {
    isHeld = () => false
    main?.handle(held.splice(0))
  }
  return {
    t,
    grpc,
    memory,
    seen,
    held,
    resume,
    /** Keeps these reports from the main thread, until `resume`. */
    hold: (...kinds: Report['kind'][]) => void (isHeld = ({ kind }) => kinds.includes(kind)),
    count: (kind: Command['kind']) => commands.filter((command) => command.kind === kind).length,
    async [Symbol.asyncDispose]() {
      resume()
      await grpc[Symbol.asyncDispose]()
      await t[Symbol.asyncDispose]()
    },
  }
}

/** A client that does not wait after its set-up, and reads a stream only when the test does. */
function rawClient(port: number) {
  const session = connect(`http://127.0.0.1:${port}`).on('error', () => {})
  onTestFinished(() => session.destroy())
  const post = (path: string) =>
    session.request({ ':method': 'POST', ':path': path }).on('error', () => {})
  const stream = post(STREAM_PATH)
  stream.write(encodePayload('ConnectionSetupRequest', ['{}']))
  const call = (type: string) => post(CALL_PATH).end(encodePayload(type, ['{}']))
  return { session, stream, call }
}

test('while the transport is behind, calls and pushes wait, and health checks do not', async () => {
  await using s = await setUp()
  const client = await s.grpc.connect()
  s.hold('roundDone')
  const answers = Array.from({ length: 3 * ROUND_UNITS }, () => client.ask('EchoRequest'))
  const served = 2 * ROUND_UNITS
  await soon('two rounds are served', () => s.seen.length >= served)
  for (const n of [1, 2]) s.seen[0]?.push('web', encodePush('NewsRequest', { n }))
  await client.ask('HealthCheckRequest')
  expect([s.seen.length, client.pushes]).toEqual([served, []])

  s.resume()
  expect((await Promise.all(answers)).map(({ n }) => n)).toEqual(answers.map((_, at) => at + 1))
  expect((await client.nextPush('NewsRequest')).body['n']).toBe(2)
})

test('a registration that is still queued when its client dies leaves no instance', async () => {
  await using s = await setUp()
  const client = await s.grpc.connect()
  s.hold('roundDone')
  await Promise.all(Array.from({ length: 2 * ROUND_UNITS }, () => client.ask('EchoRequest')))
  const instance = { ip: '10.0.0.1', port: 1 }
  const body = { serviceName: 'web', type: 'registerInstance', instance }
  const calls = Promise.allSettled([client.ask('InstanceRequest', body), client.ask('EchoRequest')])
  await client.ask('HealthCheckRequest')
  client.destroy()
  await calls
  await soon('the death is seen', () => s.seen[0]?.isOpen === false)

  s.resume()
  await soon('the queued calls are served', () => s.seen.length > 2 * ROUND_UNITS)
  await s.t.clock.advance(5_000)
  expect(s.t.ids()).toEqual([])
})

test('subscribers that read nothing share one copy of a push, and get no more until they read', async () => {
  await using s = await setUp()
  const [reader, dying] = [rawClient(s.grpc.port), rawClient(s.grpc.port)]
  const pushes = ['a', 'b'].map((name) => encodePush('NewsRequest', { name, text: TEXT }))
  for (const client of [reader, dying]) {
    await statusOf(client.call('EchoRequest'))
    for (const push of pushes) s.seen.at(-1)?.push(push.id, push)
  }
  await s.t.clock.advance(20_000)
  await statusOf(reader.call('EchoRequest'))
  expect([s.count('keep'), s.count('push')]).toEqual([1, 2])
  expect(s.memory.bytesOf('grpcBuffers')).toBe(pushes[0]?.bytes.length)

  reader.stream.resume()
  dying.session.destroy()
  await soon('the reader gets the second push', () => s.count('keep') >= 2)
  await soon('all copies are freed', () => s.count('forget') === s.count('keep'))
  await soon('nothing is counted', () => s.memory.bytesOf('grpcBuffers') === 0)
})

test('the copy of an answer is freed whether it is read, cancelled or refused', async () => {
  await using s = await setUp()
  const client = rawClient(s.grpc.port)
  const calls = Array.from({ length: 18 }, () => client.call('LargeRequest'))
  const heads = await Promise.all(calls.map((call) => once(call, 'response')))
  expect(heads.at(-1)?.[0]).toMatchObject({ 'grpc-status': '8' })
  await soon('the unread answers are counted', () => s.memory.threadBytes > 16 * MIB)
  expect(s.count('keep')).toBe(1)

  for (const call of calls.slice(1)) call.destroy()
  calls[0]?.resume()
  await soon('nothing is counted', () => s.memory.bytesOf('grpcBuffers') === 0)
  client.session.destroy()
  await soon('the connection is not counted', () => s.memory.threadBytes === 0)
})

test('the transport refuses large requests while the memory budget has no room', async () => {
  await using s = await setUp()
  await once(rawClient(s.grpc.port).call('LargeRequest'), 'response')
  const client = await s.grpc.connect()
  const sendBeside = async (storedBytes: number) => {
    s.memory.fitBeside(storedBytes)
    await s.t.clock.advance(1_000)
    await client.ask('HealthCheckRequest')
    return await client.ask('EchoRequest', { text: TEXT })
  }
  await expect(sendBeside(31 * MIB)).rejects.toThrow('gRPC 8')
  expect(await sendBeside(0)).toMatchObject({ success: true })
})

test('answers a call that reaches the main thread together with the set-up and the end of the stream', async () => {
  await using s = await setUp()
  s.hold('message', 'call', 'end')
  const client = rawClient(s.grpc.port)
  const status = statusOf(client.call('EchoRequest'))
  await soon('the call has arrived', () => s.held.length === 2)
  client.stream.end()
  await soon('the end has arrived', () => s.held.length === 3)
  s.resume()
  expect([await status, s.seen.map(({ isOpen }) => isOpen)]).toEqual([0, [false]])
})

test('frees a request that was on its way when the node closed the connection', async () => {
  await using s = await setUp()
  const client = await s.grpc.connect()
  await client.ask('EchoRequest')
  s.hold('call')
  const failure = client.ask('EchoRequest', { text: TEXT }).catch(String)
  await soon('it is counted', () => s.held.length === 1 && s.memory.bytesOf('grpcBuffers') > MIB)
  s.seen[0]?.cutOff()
  s.resume()
  await failure
  await soon('nothing is counted', () => s.memory.threadBytes === 0)
  expect(s.seen).toHaveLength(1)
})

test.for(['accepted', 'opened'] as const)(
  'a stop closes a connection that was just %s',
  async (kind) => {
    await using s = await setUp()
    s.hold(kind, 'message', 'closed', 'stopped')
    const { session } = rawClient(s.grpc.port)
    await soon('it is reported', () => s.held.length > 0)
    const stopped = s.grpc.stop()
    await soon('the transport is told to stop', () => s.count('stop') === 1)
    s.resume()
    await stopped
    await soon('the client sees the close', () => session.closed || session.destroyed)
    expect(s.t.options.room.count).toBe(0)
  },
)

test('names the cause if the thread cannot start', async () => {
  await using t = await setUpApp({ fronts: ['nacos'] })
  const startThread = () => {
    throw new Error('EAGAIN')
  }
  await expect(setUpNacosGrpc(t, { startThread })).rejects.toThrow(/EAGAIN.*memory and threads/)
})
