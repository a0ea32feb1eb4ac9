import { IncomingMessage, ServerResponse } from 'node:http'
import { Socket } from 'node:net'
import { silentLog, UNLIMITED_MEMORY } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { WorkingMemory } from '../../bridges/index.ts'
import { dial, setUpApp, soon } from '../../testing/index.ts'
import { recordingLog } from '../../testing/observers/recording-log.ts'
import { RequestBodies } from './request-bodies.ts'

const LIMIT_BYTES = 1_000_000
const PART = 'x'.repeat(100_000)

async function setUp() {
  const [workingMemory, { log, lines }] = [new WorkingMemory(LIMIT_BYTES), recordingLog()]
  const t = await setUpApp({ fronts: ['consul'], workingMemory, log })
  const { port } = await t.listen()
  const untilCounted = (bytes: number) =>
    soon(`${bytes} bytes are counted`, () => workingMemory.bytesOf('requestBodies') === bytes)
  /** Sends the first half of a body. */
  const begin = async (key: string) => {
    const before = workingMemory.bytesOf('requestBodies')
    const wire = await dial(port)
    const head = `PUT /v1/kv/${key} HTTP/1.1\r\nHost: x\r\nContent-Length: ${2 * PART.length}`
    wire.send(`${head}\r\n\r\n${PART}`)
    await t.withTurns(untilCounted(before + PART.length))
    return wire
  }
  const dispose = () => t[Symbol.asyncDispose]()
  return { t, workingMemory, lines, begin, untilCounted, [Symbol.asyncDispose]: dispose }
}

test('a body counts with the bytes that have arrived, until its answer or its disconnect', async () => {
  await using s = await setUp()
  await using finished = await s.begin('a')
  await (await s.begin('b'))[Symbol.asyncDispose]()
  await s.untilCounted(PART.length)
  finished.send(PART)
  await s.t.withTurns(soon('the answer', () => finished.text().endsWith('true')))
  await s.untilCounted(0)
})

test('a node that is short of memory disconnects only as many slow senders as it must', async () => {
  await using s = await setUp()
  await using oldest = await s.begin('a')
  await using _older = await s.begin('b')
  s.workingMemory.fitBeside(LIMIT_BYTES)
  await s.untilCounted(2 * PART.length)

  s.workingMemory.fitBeside(0)
  await s.t.clock.advance(1_000)
  await using _young = await s.begin('c')
  s.workingMemory.fitBeside(0.6 * LIMIT_BYTES)
  await oldest.ended
  await s.untilCounted(2 * PART.length)
  s.workingMemory.fitBeside(LIMIT_BYTES)
  await s.untilCounted(PART.length)
  expect(s.lines[0]).toMatch(/^warn: disconnected a slow sender .*short of memory/)
  expect((await s.t.ask('GET /v1/kv/a')).status).toBe(404)
})

test('a sender whose body is complete keeps its connection, and counts for 8 MiB at most', () => {
  const clock = new FakeClock()
  const options = { memory: UNLIMITED_MEMORY, clock, log: silentLog, onClose() {} }
  const bodies = new RequestBodies(options)
  const send = (bytes: number) => {
    const request = new IncomingMessage(new Socket())
    request.headers = { 'content-length': `${bytes}` }
    bodies.count(request, new ServerResponse(request))
    request.push(Buffer.alloc(bytes))
    request.push(null)
    return Object.assign(request, { complete: true })
  }
  send(100)
  const { socket } = send(5 * 2 ** 20)
  expect(bodies.heldBytes).toBe(8 * 2 ** 20)
  clock.stall(10_000)
  bodies.release(bodies.heldBytes)
  expect(socket.destroyed).toBe(false)
})
