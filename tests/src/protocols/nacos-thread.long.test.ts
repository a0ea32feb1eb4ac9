/**
 * The worker thread of the gRPC port, in the built package.
 *
 * @module
 */

import { once } from 'node:events'
import { readdirSync, writeFileSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { createAuthority, freePort, ROOT, temporaryFolder, until } from '@rollcall/runtime/testing'
import { NacosClient } from '@rollcall/server/testing'
import { expect, onTestFinished, test } from 'vitest'
import { callJson, serviceUrl } from '../support/http.ts'
import { startCli } from '../support/run-cli.ts'
import { startServer } from '../support/spawn-server.ts'

const NODE_OPTIONS = `--max-old-space-size=128 --require "${ROOT}tests/src/support/fail-thread.cjs"`
const WEB = { serviceName: 'web', type: 'registerInstance', instance: { ip: '10.0.0.1', port: 1 } }

async function setUp() {
  const [port, httpPort, folder] = [await freePort(), await freePort(), await temporaryFolder()]
  onTestFinished(async () => await folder[Symbol.asyncDispose]())
  const pathOf = (name: string) => join(folder.path, name)
  const args = ['--nacos-grpc', `127.0.0.1:${port}`]
  const command = ['server', '--http', `127.0.0.1:${httpPort}`, '--data', pathOf('data'), ...args]
  return { port, args, command, pathOf }
}

test.for([
  ['exception', 'thrown on purpose'],
  ['memory', 'out of memory'],
] as const)(
  'a failed thread stops the node, which cancels no instance: %s',
  async ([fault, cause]) => {
    const { port, args } = await setUp()
    await using server = await startServer({ args, env: { NODE_OPTIONS, THREAD_FAULT: fault } })
    await using client = await NacosClient.connect({ port })
    await client.ask('InstanceRequest', WEB)

    server.child.signal('SIGUSR2')

    await client.closed
    expect(await server.child.waitForEnd()).toMatchObject({ code: 1 })
    expect(server.child.output).toMatch(new RegExp(`gRPC port has failed \\(.*${cause}`))
    await using again = await startServer({ args, data: server.data })
    expect(await callJson(serviceUrl(again.url, 'web'))).toMatchObject({ instances: [{}] })
  },
)

test('a warning of Node.js in the thread reaches the log as one line of JSON', async () => {
  const { args } = await setUp()
  await using server = await startServer({ args, env: { NODE_OPTIONS, THREAD_FAULT: 'warning' } })
  server.child.signal('SIGUSR2')
  await until('it is logged', () => server.stderr.find((line) => line.includes('on purpose')))
  await server.stop()
  expect(server.stderr.filter((line) => !line.startsWith('{"level":'))).toEqual([])
})

test('while the main thread is stalled, new connections wait in the kernel, and none is lost', async () => {
  const { port, args, pathOf } = await setUp()
  const env = { NODE_OPTIONS, THREAD_FAULT: 'stall', STALL_UNTIL: pathOf('go') }
  await using server = await startServer({ args, env })
  server.child.signal('SIGUSR2')
  await server.child.line('that it is stalled', (line) => line === 'stalled' || undefined)
  const openFiles = () => readdirSync(`/proc/${server.pid}/fd`).length
  const filesBefore = openFiles()

  const sockets = Array.from({ length: 120 }, () =>
    connect(port, '127.0.0.1').on('error', () => {}),
  )
  await Promise.all(sockets.map((socket) => once(socket, 'connect')))
  await until('the thread has accepted some', () => openFiles() > filesBefore || undefined)
  expect(openFiles() - filesBefore).toBeLessThan(80)

  // The first clients give up before they are admitted.
  for (const socket of sockets.splice(0, 2)) socket.resetAndDestroy()
  writeFileSync(pathOf('go'), '')
  await Promise.all(sockets.map((socket) => once(socket, 'data')))
  for (const socket of sockets) socket.destroy()
})

test('a node whose gRPC port is taken says so, and exits', async () => {
  const { port, command } = await setUp()
  const other = createServer().listen(port, '127.0.0.1')
  onTestFinished(() => void other.close())
  await once(other, 'listening')
  await using node = startCli(command)
  expect((await node.waitForEnd()).code).toBeGreaterThan(0)
  expect(node.output).toMatch(/another process uses the port.* with --nacos-grpc/)
})

test('the thread gets new certificates, and its refusals reach the log', async () => {
  const { port, command, pathOf } = await setUp()
  const [old, next] = [await createAuthority('Old'), await createAuthority('Next')]
  const install = async (authority: typeof old) => {
    const { cert, key } = await authority.server()
    writeFileSync(pathOf('node.pem'), `${cert}\n${key}`, { mode: 0o600 })
  }
  const trusting = ({ ca }: typeof old) =>
    NacosClient.connect({ port, tls: { ca } }).catch(() => undefined)
  await install(old)
  await using node = startCli([...command, '--tls-cert', pathOf('node.pem')])
  await using earlier = await until('the node is ready', () => trusting(old))

  await install(next)

  await using _later = await until('the new certificate is served', () => trusting(next))
  await earlier.ask('InstanceRequest', WEB)
  expect(await trusting(old)).toBeUndefined()
  await until('the refusal is logged', () => node.output.includes('TLS handshake') || undefined)
  expect(await node.stop()).toMatchObject({ code: 0 })
})
