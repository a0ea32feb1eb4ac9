import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { runAgent } from './run-agent.ts'
import { RegistryStandIn } from './testing/registry-stand-in.ts'

async function listen() {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  return { server, port: (server.address() as AddressInfo).port }
}

function startAgent(registry: RegistryStandIn, restart = new AbortController()) {
  const stopping = new AbortController()
  const lines: string[] = []
  const ended = runAgent({
    servers: [registry.url],
    hostname: 'box',
    restart: restart.signal,
    signal: stopping.signal,
    print: (line) => lines.push(line),
    table: (_, rows) => rows.map((cells) => cells.join(' ')),
  })
  const stop = () => {
    stopping.abort()
    return ended
  }
  return { lines, ended, stop }
}

function isRegistered(registry: RegistryStandIn, port: number) {
  return () => [...registry.instances.values()].find(({ id }) => id === `box:${port}`)
}

test(
  'registers this machine and its sockets, follows changes, and cancels everything at the end',
  { timeout: 60_000 },
  async () => {
    await using registry = await RegistryStandIn.open()
    const first = await listen()
    const agent = startAgent(registry)

    await until('the table is printed', () => agent.lines.find((line) => line === 'Look at:'))
    expect(registry.instances.get('infra.machine box')?.metadata).toHaveProperty('cores')
    expect(isRegistered(registry, registry.port)()).toBeDefined()
    expect(isRegistered(registry, first.port)()).toMatchObject({
      addresses: [`tcp://127.0.0.1:${first.port}`],
      metadata: { pid: String(process.pid), bind: '127.0.0.1' },
    })
    expect(agent.lines.join('\n')).toContain(`${registry.url}/registry/v1/services`)

    const second = await listen()
    await until('the new socket shows', isRegistered(registry, second.port))
    second.server.close()
    const isGone = () => (isRegistered(registry, second.port)() ? undefined : true)
    await until('the closed socket is gone', isGone)
    expect(
      agent.lines.some((line) => line.startsWith('+ ') && line.includes(`box:${second.port}`)),
    ).toBe(true)

    await agent.stop()
    expect([...registry.instances.keys()]).toEqual([])
    first.server.close()
  },
)

test('registers nothing before the registry is ready, and can be stopped while it waits', async () => {
  await using registry = await RegistryStandIn.open()
  registry.isReady = false
  const agent = startAgent(registry)
  await until('it asked again', () => (registry.readyAsked > 2 ? true : undefined))
  expect(registry.instances.size).toBe(0)
  await agent.stop()

  const another = startAgent(registry)
  registry.isReady = true
  await until('the machine is registered', () => registry.instances.get('infra.machine box'))
  await another.stop()
  expect(registry.instances.size).toBe(0)
})

test('cancels nothing before a restart', async () => {
  await using registry = await RegistryStandIn.open()
  const restart = new AbortController()
  const agent = startAgent(registry, restart)
  await until('the table is printed', () => agent.lines.find((line) => line === 'Look at:'))
  restart.abort()
  await agent.stop()
  expect(registry.instances.has('infra.machine box')).toBe(true)
  expect(isRegistered(registry, registry.port)()).toBeDefined()
})

test('a registry that never answers does not delay the stop', async () => {
  const silent = await listen()
  const stopping = new AbortController()
  const connected = once(silent.server, 'connection')
  const ended = runAgent({
    servers: [`http://127.0.0.1:${silent.port}`],
    signal: stopping.signal,
    print: () => {},
    table: () => [],
  })
  await connected
  stopping.abort()
  await expect(ended).resolves.toBeUndefined()
  silent.server.close()
})
