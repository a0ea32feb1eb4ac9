import { expect, test } from 'vitest'
import { WorkingMemory } from '../../bridges/index.ts'
import { setUpApp, soon } from '../../testing/index.ts'
import { dial, type Wire } from '../../testing/connections/wire.ts'
import { recordingLog } from '../../testing/observers/recording-log.ts'
import { CONNECTION_BYTES } from './connection-room.ts'

const [LEAKING, OTHER] = ['127.0.0.2', '127.0.0.3']
const PROBE = 'GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n'
const WATCH = 'GET /registry/v1/watch?service=web HTTP/1.1\r\nHost: x\r\n\r\n'
const POLL = 'GET /registry/v1/services/web?wait=60s HTTP/1.1\r\nHost: x\r\n\r\n'
const UPGRADE = 'GET /peer HTTP/1.1\r\nHost: x\r\nConnection: upgrade\r\nUpgrade: x\r\n\r\n'

async function setUp(connectionsMax: number, workingMemory = new WorkingMemory(2 ** 40)) {
  const { log, lines } = recordingLog()
  const accept = (_: unknown, socket: NodeJS.ReadWriteStream) => {
    socket
      .on('end', () => socket.end())
      .resume()
      .write('HTTP/1.1 200')
  }
  const peers = [{ path: '/peer', accept, close() {}, cutOff() {} }]
  const t = await setUpApp({ limits: { connectionsMax }, log, peers, workingMemory })
  const { port } = await t.listen()
  const wires: Wire[] = []
  const closed = new Set<Wire>()
  /** Resolves when the request is answered or waits, or the connection is closed. */
  const open = async (localAddress: string, text: string) => {
    const waiters = t.waiters.count
    const wire = await dial(port, { localAddress })
    wires.push(wire)
    void wire.ended.then(() => closed.add(wire))
    wire.send(text)
    await soon(
      'an outcome',
      () => wire.text() !== '' || closed.has(wire) || (text === POLL && t.waiters.count > waiters),
    )
    return wire
  }
  /** Waits until exactly these are closed, by the order of their opening. */
  const untilClosed = (...places: number[]) =>
    soon(
      `${places.join()} are closed`,
      () => wires.flatMap((wire, at) => (closed.has(wire) ? at : [])).join() === places.join(),
    )
  const dispose = async () => {
    for (const wire of wires) await wire[Symbol.asyncDispose]()
    await t[Symbol.asyncDispose]()
  }
  return { t, lines, open, untilClosed, [Symbol.asyncDispose]: dispose }
}

test('a new connection replaces the oldest idle one of the address that has the most idle ones', async () => {
  await using s = await setUp(7)
  await s.open(OTHER, PROBE)
  await s.open(LEAKING, WATCH)
  await s.open(LEAKING, POLL)
  for (let n = 0; n < 4; n += 1) await s.open(LEAKING, PROBE)

  expect((await s.open(OTHER, PROBE)).text()).toMatch(/^HTTP\/1.1 200/)
  await s.untilClosed(3)
  expect((await s.open(LEAKING, PROBE)).text()).toMatch(/^HTTP\/1.1 200/)
  await s.untilClosed(3, 4)
  expect(s.lines[0]).toMatch(/^warn: closed a connection for a new one .*"127.0.0.2"/)
  const metrics = (await s.t.ask('GET /metrics')).text
  expect(metrics).toContain('rollcall_connections_closed_total{cause="displaced"} 2')
  expect(metrics).toContain('rollcall_connections 7')
})

test('a leak of idle connections costs a proxy none of its waiting queries', async () => {
  await using s = await setUp(8)
  for (let n = 0; n < 6; n += 1) await s.open(OTHER, POLL)
  for (let n = 0; n < 5; n += 1) await s.open(LEAKING, PROBE)
  await s.untilClosed(6, 7, 8)
})

test('a proxy gets room for its queries from hosts that have one idle connection each', async () => {
  await using s = await setUp(5)
  for (let n = 0; n < 5; n += 1) await s.open(`127.0.1.${n + 1}`, PROBE)
  for (let n = 0; n < 4; n += 1) await s.open(OTHER, POLL)
  await s.untilClosed(0, 1, 2, 3)
  expect(s.t.waiters.count).toBe(4)
})

test('a node that is short of memory closes idle connections, and never a busy one for that', async () => {
  const workingMemory = new WorkingMemory(1_000_000)
  await using s = await setUp(100, workingMemory)
  await s.open(OTHER, WATCH)
  for (let n = 0; n < 9; n += 1) await s.open(LEAKING, PROBE)

  workingMemory.fitBeside(950_000)
  await s.untilClosed(1, 2, 3)
  expect((await s.open(OTHER, PROBE)).text()).toMatch(/^HTTP\/1.1 200/)
  await s.untilClosed(1, 2, 3, 4)
  expect(s.lines).toEqual([
    expect.stringMatching(/^warn: closed an idle connection .*no memory/),
    expect.stringMatching(/^warn: closed a connection for a new one .*no memory/),
  ])
  s.t.options.room.release(1_000_000)
  await s.untilClosed(1, 2, 3, 4, 5, 6, 7, 8, 9, 10)
  expect(s.t.options.room.heldBytes).toBe(CONNECTION_BYTES.http)
})

test('an address loses busy connections only to an address that has fewer', async () => {
  await using s = await setUp(3)
  for (let n = 0; n < 3; n += 1) await s.open(LEAKING, WATCH)

  expect((await s.open(LEAKING, WATCH)).text()).toBe('')
  expect((await s.open(OTHER, WATCH)).text()).toMatch(/^HTTP\/1.1 200/)
  await s.untilClosed(0, 3)
  expect((await s.open(OTHER, WATCH)).text()).toBe('')
  await s.untilClosed(0, 3, 5)
})

test('an address replaces its own idle connection if the largest has only busy ones', async () => {
  await using s = await setUp(3)
  for (let n = 0; n < 2; n += 1) await s.open(LEAKING, WATCH)
  await s.open(OTHER, PROBE)
  expect((await s.open(OTHER, PROBE)).text()).toMatch(/^HTTP\/1.1 200/)
  await s.untilClosed(2)
})

test('never closes the connection of another node', async () => {
  await using s = await setUp(3)
  for (const text of [UPGRADE, UPGRADE, WATCH]) await s.open(LEAKING, text)
  await s.open(OTHER, PROBE)
  await s.untilClosed(2)
})

test('a closed connection leaves room', async () => {
  await using s = await setUp(1)
  await (await s.open(LEAKING, WATCH))[Symbol.asyncDispose]()
  await soon('the node has noticed', () => s.t.options.room.count === 0)
  expect((await s.open(LEAKING, PROBE)).text()).toMatch(/^HTTP\/1.1 200/)
  expect(s.lines).toEqual([])
})
