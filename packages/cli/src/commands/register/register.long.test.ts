import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { connect, RollcallClient } from '@rollcall/client'
import { silentLog, start, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { setUpApp } from '@rollcall/server/testing'
import { begin, run } from '../../testing/run.ts'

async function setUp() {
  const node = await setUpApp()
  onTestFinished(() => node[Symbol.asyncDispose]())
  node.cluster.hidesOthers = true
  const keeping = start(node.persistent)
  onTestFinished(() => keeping[Symbol.asyncDispose]())
  // The command takes its session from the real time.
  node.clock.bendWall(systemClock.wallMs() - node.clock.wallMs())
  const { url } = await node.listen()
  const client = new RollcallClient({ servers: [url] })
  onTestFinished(() => client.close())
  const db = createServer((socket) => socket.resume())
  onTestFinished(() => void db.close())
  await once(db.listen(0, '127.0.0.1'), 'listening')
  const id = `127.0.0.1:${(db.address() as AddressInfo).port}`
  const listed = async () => (await client.service('db'))?.instances ?? []
  const hasStatus = (wanted: string) =>
    until(`it is ${wanted}`, async () => {
      await node.clock.advance(100)
      return (await listed()).find(({ status }) => status === wanted)
    })
  return { url, env: { ROLLCALL_SERVER: url }, db, id, address: `tcp://${id}`, listed, hasStatus }
}

test('--persistent returns at once, can be repeated, and a node runs the check', async () => {
  const { env, db, id, address, listed, hasStatus } = await setUp()
  const words = `register db --address ${address} --persistent --check tcp --check-interval 1s --check-timeout 1m`

  const { code, out } = await run(words.split(' '), { env })
  expect(code).toBe(0)
  expect(out[0]).toContain(`It stays until "rollcall cancel db ${id}".`)
  await hasStatus('up')
  await run(words.split(' '), { env })
  expect(await listed()).toMatchObject([{ id, status: 'up', persistent: true, hostname: '' }])
  db.close()
  expect((await hasStatus('down')).statusReason).toContain('ECONNREFUSED')
  await run(['cancel', 'db', id], { env })
  expect(await listed()).toEqual([])
})

test('a persistent instance of the SDK outlives its registry object', async () => {
  const { url, id, address, listed } = await setUp()
  const registry = connect({ server: url, log: silentLog })
  const db = await registry.register('db', { address, persistent: true, tags: ['a'] })
  const other = await registry.register('db', { address: 'tcp://db.test:1', persistent: true })
  await db.update({ version: '16' })
  await other.cancel()
  await other.cancel()
  await expect(other.update({ version: '16' })).rejects.toThrow('was cancelled')
  await registry.close()

  expect(await listed()).toMatchObject([{ id, persistent: true, tags: ['a'], version: '16' }])
})

test('a command as a check sets the status, and is not published', async () => {
  const { env, address, hasStatus } = await setUp()
  const checks = ['--check', 'tcp', '--check', 'command:KEY=secret; exit 3']
  const running = begin(['register', 'db', '--address', address, ...checks], { env })

  const instance = await hasStatus('starting')
  running.stop()
  expect(instance.statusReason).toBe('the command of --check exits with 3')
  expect(instance.metadata).toEqual({ 'rollcall.checks': 'tcp command' })
  expect(await running.code).toBe(0)
})

test.each([
  ['--persistent', 'needs an address or an id'],
  ['--persistent --ttl 10s', 'has no ttl'],
  ['--persistent -- true', 'runs no command'],
  ['--persistent --check command:true', 'Nodes run no commands'],
  ['--persistent --remove-after-down 1h', 'needs --persistent and --check'],
  ['--check-failures 3', 'Add one, such as --check tcp'],
  ['--port 80 --check tcp --check-failures 0', 'must be from 1 to 100'],
  ['--port 80 --check tcp --check-interval 10ms', '--check-interval must be from 1s'],
  ['--check grpc', '--check grpc needs --port or --address'],
  ['--check command:', 'needs a script'],
])('refuses %s', async (words, message) => {
  const { code, err } = await run(['register', 'db', ...words.split(' ')])
  expect([code, err.join('\n')]).toEqual([2, expect.stringContaining(message)])
})
