import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { dial, setUpApp, soon } from '../../testing/index.ts'

const VALUE_BYTES = 512 * 1_024
/** Together, the answers exceed the buffers of both sockets, which hold several MiB on loopback. */
const READS = 60
const READ = 'GET /registry/v1/kv/big HTTP/1.1\r\nHost: x\r\n'

async function setUp() {
  const t = await setUpApp()
  const { port } = await t.listen()
  await t.api('PUT /kv/big', { body: `${'x'.repeat(VALUE_BYTES - 4)}END.` })
  const unreadBytes = async () =>
    Number(/^rollcall_unread_answers_bytes (\d+)/m.exec((await t.ask('GET /metrics')).text)?.[1])
  const answersIn = (text: string) => text.split('END.').length - 1
  return { t, port, unreadBytes, answersIn }
}

test('a client that sends many reads and takes no answer holds one answer, and then gets all', async () => {
  const { t, port, unreadBytes, answersIn } = await setUp()
  await using _ = t
  await using wire = await dial(port)
  wire.pause()

  wire.send(`${READ}\r\n`.repeat(READS))
  await until('an answer is counted', async () => (await unreadBytes()) > 0 || undefined)
  expect(await unreadBytes()).toBeLessThan(2 * VALUE_BYTES)
  const served = /^rollcall_http_requests_total\{method="GET",route="[^"]*\/kv\/.*\} (\d+)/m
  expect(Number(served.exec((await t.ask('GET /metrics')).text)?.[1])).toBeLessThan(READS)

  wire.resume()
  await t.withTurns(soon('all answers', () => answersIn(wire.text()) === READS))
  await until('nothing is counted', async () => (await unreadBytes()) === 0 || undefined)
})

test('the answer that a client leaves behind is no longer counted', async () => {
  const { t, port, unreadBytes } = await setUp()
  await using _ = t
  const wire = await dial(port)
  wire.pause()
  wire.send(`${READ}\r\n`.repeat(READS))
  await until('an answer is counted', async () => (await unreadBytes()) > 0 || undefined)

  await wire[Symbol.asyncDispose]()

  await until('nothing is counted', async () => (await unreadBytes()) === 0 || undefined)
  expect(await unreadBytes()).toBe(0)
})

test('closes the connection after a long answer if the client asks for that', async () => {
  const { t, port, answersIn } = await setUp()
  await using _ = t
  await using wire = await dial(port)

  wire.send(`${READ}Connection: close\r\n\r\n`)
  await wire.ended

  expect(answersIn(wire.text())).toBe(1)
})
