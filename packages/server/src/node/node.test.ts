import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { seededRandom, silentLog } from '@rollcall/runtime'
import { FakeClock, freePort, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { loadConfig } from '../config/index.ts'
import { startNode } from '../http/peers/testing/set-up.ts'
import { RegistryNode } from './node.ts'
import { openWatch } from '../testing/index.ts'

/** Runs a node that never becomes ready: it waits for peers on a stopped clock. */
async function startForever(prepare = (_data: string) => {}) {
  const data = mkdtempSync(join(tmpdir(), 'rollcall-node-'))
  prepare(data)
  const port = await freePort()
  const http = `127.0.0.1:${port}`
  const { config } = loadConfig({
    flags: { data, http, peers: http, engine: 'memory' },
    env: {},
    readFile: () => '',
    hostname: 'n1',
  })
  const clock = new FakeClock()
  const node = new RegistryNode({ config, clock, random: seededRandom(1), log: silentLog })
  const stopping = new AbortController()
  const ended = node.run(stopping.signal)
  const answers = () => fetch(`http://${http}/healthz`).catch(() => undefined)
  await Promise.race([until('the node answers', answers), ended])
  const stop = async () => {
    stopping.abort()
    await ended
    rmSync(data, { recursive: true, force: true })
  }
  return { port, data, stop, [Symbol.asyncDispose]: stop }
}

test('a node that stops before it was ready ends the streams of waiting browsers', async () => {
  await using node = await startForever()
  const headers = { accept: 'text/event-stream', 'sec-fetch-site': 'same-origin' }
  await using watch = await openWatch(node.port, 'service=web', headers)
  expect(watch.status).toBe(200)
  await node.stop()
  expect(await watch.next()).toEqual({ event: 'bye', data: { reason: 'shutting_down' } })
})

test('a node that still reads its files tells peers its address', async () => {
  // A read of a named pipe lasts until its writer closes it.
  await using node = await startForever((data) => {
    execFileSync('mkfifo', [join(data, 'scheduler.json')])
  })
  await using _writer = await open(join(node.data, 'scheduler.json'), 'w')
  rmSync(join(node.data, 'scheduler.json'))
  await using peer = await startNode({ node: 'n2' })
  const address = `127.0.0.1:${node.port}`
  await peer.connect(address)
  const [, greeting] = await until('the peer is connected', () => peer.events.connected[0])
  expect(greeting).toMatchObject({ node: 'n1', address })
})
