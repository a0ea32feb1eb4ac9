import { once } from 'node:events'
import { createServer } from 'node:http'
import { expect, test } from 'vitest'
import { RollcallClient } from '@rollcall/client'
import { thisHost } from '@rollcall/client/self-registration'
import { FakeClock, freePort, until } from '@rollcall/runtime/testing'
import { setUpApp } from '@rollcall/server/testing'
import { lineLog } from '../../io/line-log.ts'
import { keepRegistered, prepareProgram } from './keep-registered.ts'

/** Stands for the network card. */
const CARD = '127.0.0.2'

interface Line {
  readonly id?: string
  readonly port?: number
  readonly check?: string
  readonly timing?: { readonly failures: number }
  readonly address?: string
  /** Without a program. */
  readonly isPlain?: boolean
}

/** A real node, and commands that each have their own fake clock. All start in the same millisecond. */
async function setUp(limits = {}) {
  const node = await setUpApp({ limits })
  const cleanUps: (() => unknown)[] = [() => node[Symbol.asyncDispose]()]
  const { url } = await node.listen()
  const connect = () => {
    const client = new RollcallClient({ servers: [url] })
    cleanUps.unshift(() => client.close())
    return client
  }
  const observer = connect()
  const host = { ...(await thisHost(url)), hostname: 'h', address: CARD }
  const clocks = new Set<FakeClock>()
  const start = async ({ id, port, check, timing, address, isPlain }: Line, random = 0) => {
    node.clock.stall(1)
    const client = connect()
    const [out, err, clock] = [[] as string[], [] as string[], new FakeClock()]
    const io = { out: (line: string) => out.push(line), err: (line: string) => err.push(line) }
    const log = lineLog(io, { json: false })
    const messageOf = ({ message }: Error) => message
    const around = { client, clock, host, io, log, messageOf, json: false, random: () => random }
    const target = check ?? (port === undefined || isPlain ? undefined : 'tcp')
    const checks = target === undefined ? [] : [{ target, ...timing }]
    const body = { addresses: address ? [address] : [] }
    const wanted = { service: 'web', id, port, body, checks }
    const run = isPlain
      ? (signal: AbortSignal) => keepRegistered(wanted, around, signal)
      : await prepareProgram(wanted, around)
    const ending = new AbortController()
    const ended = run(ending.signal).catch((error: unknown) => error)
    const stop = async () => {
      ending.abort()
      await ended
    }
    cleanUps.unshift(stop)
    clocks.add(clock)
    return { out, err, clock, ended, stop, kill: () => clocks.delete(clock) }
  }
  const listed = async () => {
    const { instances = [] } = (await observer.service('web')) ?? {}
    const lines = instances.map(({ id, status, addresses, statusReason = '' }) =>
      [id, status, ...addresses, statusReason].join(' ').trim(),
    )
    return lines.sort()
  }
  const tick = async (stepMs: number) => {
    for (const clock of clocks) await clock.advance(stepMs)
  }
  /** Advances the clocks of the living commands until `holds` does not throw. */
  const soon = (holds: () => unknown, stepMs = 500) =>
    until(
      'it holds',
      async () => {
        await tick(stepMs)
        await holds()
        return true
      },
      { everyMs: 2 },
    )
  return {
    node,
    observer,
    start,
    listed,
    soon,
    lists: (lines: readonly unknown[], stepMs?: number) =>
      soon(async () => {
        expect(await listed()).toEqual(lines)
      }, stepMs),
    /** Starts a program that answers 200 at `/health`, and 404 elsewhere. */
    async listen(port: number, address = '127.0.0.1') {
      const server = createServer((request, response) => {
        response.writeHead(request.url === '/health' ? 200 : 404, { connection: 'close' }).end()
      })
      await once(server.listen(port, address), 'listening')
      const close = () => void server.close()
      cleanUps.unshift(close)
      return close
    },
    async [Symbol.asyncDispose]() {
      for (const cleanUp of cleanUps) await cleanUp()
    },
  }
}

test('publishes and checks the address at which the port answers, also after a reload', async () => {
  await using s = await setUp()
  const port = await freePort()
  await s.start({ port, check: 'http:/health' })
  await s.listen(port)
  await s.lists([`h up http://127.0.0.1:${port}`])
  const leaveCard = await s.listen(port, CARD)
  await s.lists([`h up http://${CARD}:${port}`])
  leaveCard()
  await s.lists([`h up http://127.0.0.1:${port}`])
})

test('without a program, publishes the card until the port answers on loopback', async () => {
  await using s = await setUp()
  const port = await freePort()
  await s.start({ port, isPlain: true })
  await s.lists([`h up http://${CARD}:${port}`])
  await s.listen(port)
  await s.lists([`h up http://127.0.0.1:${port}`])
})

test('without a program, the status follows a check of the address', async () => {
  await using s = await setUp()
  const port = await freePort()
  const address = `tcp://127.0.0.1:${port}`
  const close = await s.listen(port)
  await s.start({ address, check: 'tcp', timing: { failures: 1 }, isPlain: true })
  await s.lists([`h up ${address}`])
  close()
  await s.lists([`h down ${address} ${address} does not answer (ECONNREFUSED)`])
})

test('prints and publishes why a program is not up, without the query of its check', async () => {
  await using s = await setUp()
  const port = await freePort()
  const { out, err } = await s.start({ port, check: 'http:/helth?key=secret' })
  await s.lists([`h starting http://${CARD}:${port} nothing answers on port ${port}`])
  await s.listen(port)
  const url = `http://127.0.0.1:${port}`
  await s.lists([`h starting ${url} ${url}/helth answers 404`])
  expect(out).toEqual([])
  expect(err).toEqual([
    `web is not up yet: nothing answers on port ${port}.`,
    `web is not up yet: ${url}/helth answers 404.`,
  ])
})

test.each([0, 0.1])('copies that start together are all listed (spread %d)', async (spread) => {
  await using s = await setUp()
  const addresses = ['tcp://a:1', 'tcp://a:2', 'tcp://b:2']
  await Promise.all(addresses.map((address, at) => s.start({ address }, at * spread)))
  await s.soon(async () => {
    const { instances = [] } = (await s.observer.service('web')) ?? {}
    expect(instances.flatMap((each) => each.addresses).sort()).toEqual(addresses)
    expect(instances.map(({ id }) => id)).toContain('h')
  }, 50)
})

test('two copies of a program without an address are both listed', async () => {
  await using s = await setUp()
  await s.start({}, 0.5)
  await s.lists(['h up'], 0)
  await s.start({})
  await s.lists(['h up', `h:pid-${process.pid} up`])
})

test('a restart after a kill replaces its own instance, and marks it while the program starts', async () => {
  await using s = await setUp()
  const port = await freePort()
  const first = await s.start({ address: 'tcp://a:1' })
  await s.lists(['h up tcp://a:1'])
  const killed = await s.start({ port }, 0.5)
  const close = await s.listen(port)
  await s.lists(['h up tcp://a:1', `h:${port} up http://127.0.0.1:${port}`])
  killed.kill()
  close()
  await first.stop()

  const { err } = await s.start({ port })
  await s.lists([expect.stringMatching(`^h:${port} starting`)], 20)
  await s.listen(port)
  await s.lists([`h:${port} up http://127.0.0.1:${port}`], 20)
  expect(err).toEqual([])
})

test('in a rolling restart, the new process takes the id when it is up, and keeps it', async () => {
  await using s = await setUp()
  const port = await freePort()
  const old = await s.start({ id: 'w', address: 'tcp://a:1' }, 0.5)
  await s.lists(['w up tcp://a:1'])
  const { err, clock } = await s.start({ id: 'w', port })
  await s.soon(() => {
    expect(err).toHaveLength(1)
    expect(clock.monotonicMs()).toBeGreaterThan(15_000)
  })
  expect(await s.listed()).toEqual(['w up tcp://a:1'])
  await s.listen(port)
  await s.lists([`w up http://127.0.0.1:${port}`])
  await old.stop()
  expect(await s.listed()).toEqual([`w up http://127.0.0.1:${port}`])
})

test('a program whose port is in use is registered only after ten seconds', async () => {
  await using s = await setUp()
  const port = await freePort()
  await s.listen(port)
  const { err, clock } = await s.start({ port })
  await s.lists([`h up http://127.0.0.1:${port}`])
  expect(clock.monotonicMs()).toBeGreaterThanOrEqual(10_000)
  expect(err).toEqual([expect.stringContaining(`Port ${port} is already in use.`)])
})

test('a program that shares its port takes over as soon as its predecessor signs off', async () => {
  await using s = await setUp()
  const port = await freePort()
  const old = await s.start({ port }, 0.5)
  await s.listen(port)
  await s.lists([`h up http://127.0.0.1:${port}`])
  const { out, clock } = await s.start({ port })
  await until('it has looked once', () => clock.pending === 2 || undefined)
  await old.stop()
  await s.soon(() => {
    expect(out).toHaveLength(1)
  }, 5)
  expect(clock.monotonicMs()).toBeLessThan(10_000)
})

test('a replaced program says so once, and is listed again when its successor has ended', async () => {
  await using s = await setUp()
  const old = await s.start({ id: 'w', address: 'tcp://a:1' }, 0.5)
  await s.lists(['w up tcp://a:1'])
  const next = await s.start({ id: 'w', address: 'tcp://a:2' })
  await s.soon(() => {
    expect(old.clock.monotonicMs()).toBeGreaterThan(60_000)
    expect(old.err).toEqual([expect.stringContaining('A newer process has registered')])
  }, 5_000)
  expect(await s.listed()).toEqual(['w up tcp://a:2'])
  await next.stop()
  await s.lists(['w up tcp://a:1'])
})

test('without a program, the command ends when it gets a successor', async () => {
  await using s = await setUp()
  const old = await s.start({ address: 'tcp://a:1', isPlain: true }, 0.5)
  await s.lists(['h up tcp://a:1'], 0)
  await s.start({ address: 'tcp://a:1', isPlain: true })
  let error: unknown
  void old.ended.then((ended) => (error = ended))
  await s.soon(() => {
    expect(error).toMatchObject({ code: 'superseded' })
  })
})

test('an instance that an operator has cancelled stays cancelled', async () => {
  await using s = await setUp()
  const { err, clock } = await s.start({ address: 'tcp://a:1' })
  await s.lists(['h up tcp://a:1'])
  await s.observer.cancel({ service: 'web', id: 'h' })
  await s.soon(() => {
    expect(err).toEqual([expect.stringContaining('An operator has cancelled')])
    expect(clock.monotonicMs()).toBeGreaterThan(120_000)
  }, 10_000)
  expect(await s.listed()).toEqual([])
})

test('a rejected program says so once, and is listed when the registry accepts it', async () => {
  await using s = await setUp({ instancesMax: 1 })
  await s.observer.register({ service: 'other', id: 'a' }, { addresses: [] })
  const { err, clock } = await s.start({ address: 'tcp://a:1' })
  await s.soon(() => {
    expect(clock.monotonicMs()).toBeGreaterThan(120_000)
    expect(err).toEqual([expect.stringContaining('the registration is retried')])
  }, 10_000)
  await s.observer.cancel({ service: 'other', id: 'a' })
  await s.lists(['h up tcp://a:1'], 10_000)
})

test('chooses its id when a registry that was down at the start answers', async () => {
  await using s = await setUp()
  await s.observer.register({ service: 'web', id: 'h' }, { addresses: ['tcp://a:1'] })
  s.node.readiness.block('test', 'starting')
  const { err } = await s.start({ address: 'tcp://a:2' })
  await s.soon(() => {
    expect(err).toEqual([expect.stringContaining('No registry server is available')])
  })
  s.node.readiness.allow('test')
  await s.lists(['h up tcp://a:1', 'h:2 up tcp://a:2'])
})
