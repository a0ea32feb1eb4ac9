/**
 * `rollcall register … -- COMMAND`, for programs in any language.
 *
 * @module
 */

import { readFile, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { connect } from '@rollcall/client'
import type { ServiceView } from '@rollcall/protocol'
import { silentLog } from '@rollcall/runtime'
import { freePort, temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { callJson, serviceUrl } from '../support/http.ts'
import { runCli, startCli } from '../support/run-cli.ts'
import { startServer } from '../support/spawn-server.ts'

/** A web server whose health is 503 until a request sets it. */
const WEB_SERVER = `
let health = 503
require('http').createServer(({ url }, response) => {
  if (url.startsWith('/set/')) health = Number(url.slice(5))
  response.writeHead(url === '/health' ? health : 200).end()
}).listen(Number(process.argv[1]), '127.0.0.1')
process.on('SIGTERM', () => process.exit(7))`

async function setUp() {
  const server = await startServer()
  const env = { ROLLCALL_SERVER: server.url }
  const service = serviceUrl(server.url, 'web')
  const status = async () =>
    (await callJson<ServiceView>(service)).instances[0]?.status ?? 'missing'
  return {
    url: server.url,
    status,
    untilIs: (wanted: string) =>
      until(`it is ${wanted}`, async () => (await status()) === wanted || undefined),
    run: (words: readonly string[]) => runCli(['register', 'web', ...words], env),
    start: (words: readonly string[]) => startCli(['register', 'web', ...words], env),
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  }
}

test('registers a program when it answers, marks it when it fails, and signs it off first', async () => {
  await using s = await setUp()
  const port = await freePort()
  const set = (health: number) => fetch(`http://127.0.0.1:${port}/set/${health}`)
  const program = ['--', process.execPath, '-e', WEB_SERVER, String(port)]
  await using running = s.start(['--port', String(port), '--check', 'http:/health', ...program])
  const listens = async () => (await set(503).catch(() => undefined))?.ok
  await until('the program listens', listens)
  await set(200)
  await s.untilIs('up')
  await set(500)
  await s.untilIs('down')
  const reason = `http://127.0.0.1:${port}/health answers 500`
  expect(running.stderr.at(-1)).toBe(`web is down: ${reason}.`)
  expect(await callJson(`${s.url}/registry/v1/explain?service=web`)).toMatchObject({
    sentence: expect.stringContaining(reason),
  })

  running.signal('SIGTERM')
  expect(await running.waitForEnd()).toMatchObject({ code: 7 })
  expect(await s.status()).toBe('missing')
})

test('registers a program without a port at once, and signs it off at its end', async () => {
  await using s = await setUp()
  const program = [
    '--',
    process.execPath,
    '-e',
    'process.on("SIGUSR2", () => process.exit(3)); console.log("ready"); setInterval(() => {}, 1000)',
  ]
  await using running = s.start(['w-1', '--address', 'tcp://127.0.0.1:1', ...program])
  await s.untilIs('up')
  await running.line('that it handles the signal', (line) => line === 'ready' || undefined)
  running.signal('SIGUSR2')
  expect(await running.waitForEnd()).toMatchObject({ code: 3 })
  expect(await s.status()).toBe('missing')
})

test('two services of the SDK on loopback call each other, and copies keep one instance listed', async () => {
  await using s = await setUp()
  const port = await freePort()
  await using web = createServer((_, response) => response.end('web'))
  web.listen(port, '127.0.0.1')
  const open = () => connect({ server: s.url, log: silentLog })
  await using first = open()
  await using second = open()
  const ids = async (service: string) =>
    (await first.client.service(service))?.instances.map(({ id }) => id).sort() ?? []

  // Like the workers of a Node.js cluster, which share a port.
  await first.register('web', { port })
  const later = await second.register('web', { port })
  expect(await (await second.service('web').fetch('/')).text()).toBe('web')
  await later.cancel()
  await s.untilIs('up')

  const at = (host: string) => ({ address: `tcp://${host}:25` })
  await Promise.all([first.register('mail', at('a')), second.register('mail', at('b'))])
  await until('both are listed', async () => (await ids('mail'))[1])
  const one = await first.register('dns', at('a'))
  const other = await first.register('dns', at('b'))
  expect([one.id, other.id]).toEqual([`${hostname()}:25`, `${hostname()}:b:25`])
  expect(await ids('dns')).toEqual([one.id, other.id])
  web.closeAllConnections()
})

test('refuses wrong options before it starts the program', async () => {
  await using s = await setUp()
  const refusals = {
    '--port 0': '--port must be a number from 1 to 65535, not "0".',
    '--check http:/x -- true': '--check http:/x needs --port or --address.',
    '--port 80 --check ping -- true':
      'The check "ping" is not known. Use "tcp", "http:/PATH", "https:/PATH", "grpc", "grpc:/SERVICE", "grpcs", or a URL with one of these schemes.',
    'a b': 'Put "--" before the command that register runs.',
  }
  for (const [words, message] of Object.entries(refusals)) {
    expect(await s.run(words.split(' '))).toEqual({ code: 2, stdout: '', stderr: message })
  }
})

test('an agent lists the program neither while it fails its first checks, nor when it is registered', async () => {
  await using s = await setUp()
  await using folder = await temporaryFolder()
  const service = serviceUrl(s.url, 'web')
  const listed = async () =>
    (await callJson<ServiceView>(service)).instances.flatMap(({ addresses }) => addresses)
  const predecessor = { addresses: ['http://127.0.0.1:1'], ttlMs: 3_600_000 }
  await callJson(`${service}/instances/w-1`, { method: 'PUT', body: predecessor })
  const port = await freePort()
  const program = ['--', process.execPath, '-e', WEB_SERVER, String(port)]
  await using running = s.start([
    'w-1',
    '--port',
    String(port),
    '--check',
    'http:/health',
    ...program,
  ])
  await until('the program listens', () => fetch(`http://127.0.0.1:${port}/`))
  expect(await readFile(`/proc/${running.pid}/comm`, 'utf8')).toBe('rollcall\n')

  const config = join(folder.path, 'agent.yaml')
  const rules = [
    { match: { port }, name: 'web' },
    { match: {}, ignore: true },
  ]
  await writeFile(config, JSON.stringify({ rules }))
  await using agent = startCli(['agent', '--config', config, '--server', s.url])
  await agent.line('its table', (line) => line === 'Look at:' || undefined)
  expect(await listed()).toEqual(predecessor.addresses)

  await fetch(`http://127.0.0.1:${port}/set/200`)
  await agent.line('that it omits the program', (line) => line.startsWith('= web ') || undefined)
  expect(await listed()).toEqual([`http://127.0.0.1:${port}`])
})
