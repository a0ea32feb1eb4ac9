import { TcpProxy, until } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { startConsul } from '../../../../bench/src/tools/consul.ts'
import { startEureka } from '../../../../bench/src/tools/eureka.ts'
import {
  linesOf,
  mirrorWords,
  moveThereAndBack,
  registryAt,
  startMirror,
  untilLists,
  untilSays,
  type Pair,
  type System,
} from '../../support/mirror.ts'
import { startCli } from '../../support/run-cli.ts'
import { startServer } from '../../support/spawn-server.ts'

const WITHIN_MS = 300_000

type Running = AsyncDisposable & { readonly url: string }

const START: Readonly<Record<System | 'rollcall', () => Promise<Running>>> = {
  rollcall: () => startServer(),
  consul: () => startConsul('any'),
  // Its reads still lag behind its writes, by ten rounds of the mirror.
  eureka: () =>
    startEureka('any', {
      'eureka.server.response-cache-update-interval-ms': 2_000,
      'eureka.server.eviction-interval-timer-in-ms': 1_000,
      'eureka.server.enable-self-preservation': false,
    }),
}

/** A registry at a fixed address, which loses its data in a restart. */
async function open(kind: keyof typeof START) {
  const proxy = await TcpProxy.open()
  let running: Running | undefined
  const kill = async () => {
    proxy.target = undefined
    await running?.[Symbol.asyncDispose]()
    running = undefined
  }
  const start = async () => {
    running = await START[kind]()
    proxy.target = new URL(running.url).host
  }
  await start()
  const close = () => Promise.all([kill(), proxy[Symbol.asyncDispose]()])
  return { url: proxy.url, kill, start, close }
}

const sides = {} as Record<keyof typeof START, Awaited<ReturnType<typeof open>>>
beforeAll(async () => {
  for (const kind of ['eureka', 'consul', 'rollcall'] as const) sides[kind] = await open(kind)
}, WITHIN_MS)
afterAll(() => Promise.all(Object.values(sides).map((side) => side.close())))

function pairOf(system: System): Pair {
  const [own, other] = [sides.rollcall.url, sides[system].url]
  return { system, own: registryAt(system, own), other: registryAt(system, other) }
}

describe.each(['eureka', 'consul'] as const)('%s', { timeout: WITHIN_MS }, (system) => {
  test('an instance moves to Rollcall and back', () => moveThereAndBack(pairOf(system)))

  test.each(['own', 'other'] as const)('the %s side fails, and returns empty', async (key) => {
    const pair = pairOf(system)
    const [failing, staying] = key === 'own' ? [pair.own, pair.other] : [pair.other, pair.own]
    const side = sides[key === 'own' ? 'rollcall' : system]
    const service = `outage-${system}-${key}`
    const app = (id: string) => ({ service, id: `${id}-${key}`, port: 80 })
    const line = (start: string) => `${start}-${key} 80 up`
    await failing.register(app('lost'))
    await staying.register(app('kept'))
    const options = ['--service', service]
    await using first = startMirror(pair, ...options)
    await untilLists(staying, service, [line('copy of lost'), line('kept')])
    // This one sleeps through the outage, as through a restart between two readings.
    await using asleep = startMirror(pair, ...options, '--service', `${service}-probe`)
    await failing.register({ ...app('probe'), service: `${service}-probe` })
    await untilLists(staying, `${service}-probe`, [line('copy of probe')])
    asleep.signal('SIGSTOP')

    await side.kill()
    await untilSays(first, 'Cannot read')
    await using second = startMirror(pair, ...options)
    await untilSays(second, 'Cannot read')
    await side.start()
    asleep.signal('SIGCONT')
    await failing.register(app('new'))
    await failing.register({ ...app('late'), service: `${service}-probe` })
    await untilLists(staying, `${service}-probe`, ['copy of late', 'copy of probe'].map(line))

    await untilLists(failing, service, [line('copy of kept'), line('new')])
    await untilLists(staying, service, ['copy of lost', 'copy of new', 'kept'].map(line))
    expect(first.output + second.output + asleep.output).not.toContain(': remove')
    await using _impatient = startMirror(pair, ...options, '--keep', '3s')
    await untilLists(staying, service, ['copy of new', 'kept'].map(line))
  })

  test('no copy stays up without a mirror', async () => {
    const pair = pairOf(system)
    const service = `lapse-${system}`
    await pair.own.register({ service, id: 'x', port: 80 })
    await pair.other.register({ service, id: 'y', port: 81 })
    await using mirror = startMirror(pair, '--service', service, '--ttl', '9s')
    await untilLists(pair.own, service, ['copy of y 81 up', 'x 80 up'])
    await untilLists(pair.other, service, ['copy of x 80 up', 'y 81 up'])

    await mirror.kill9()

    await until('only the originals are up', async () => {
      const lines = [await linesOf(pair.own, service), await linesOf(pair.other, service)].flat()
      expect(lines.filter((line) => line.endsWith('up'))).toEqual(['x 80 up', 'y 81 up'])
      return true
    })
  })
})

test(
  'an instance of Eureka reaches Consul, beside one that Consul refuses',
  async () => {
    const [eureka, consul] = [pairOf('eureka'), pairOf('consul')]
    const app = { service: 'chain', id: 'a', port: 80, metadata: { 'management.port': '81' } }
    await eureka.other.register(app)
    await eureka.own.register({ ...app, id: 'odd', metadata: { 'a b': 'x'.repeat(600) } })
    await using _toEureka = startMirror(eureka, '--service', 'chain')
    await using toConsul = startMirror(consul, '--service', 'chain')

    await untilLists(eureka.other, 'chain', ['a 80 up', 'copy of odd 80 up'])
    await untilLists(consul.other, 'chain', ['copy of a 80 up'])
    expect(await (await fetch(`${sides.eureka.url}/eureka/apps/CHAIN`)).text()).toContain(
      '<a_.0020b>',
    )
    await eureka.other.cancel(app)
    await untilLists(consul.other, 'chain', [])

    expect(await linesOf(eureka.own, 'chain')).toEqual(['odd 80 up'])
    expect(toConsul.stderr.filter((line) => line.includes('refuses'))).toHaveLength(1)
  },
  WITHIN_MS,
)

test('Consul takes a native instance with the weight 0', { timeout: WITHIN_MS }, async () => {
  const pair = pairOf('consul')
  await fetch(`${pair.own.url}/registry/v1/services/native/instances/n`, {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ addresses: ['http://127.0.0.1:80'], weight: 0 }),
  })

  await using _mirror = startMirror(pair, '--service', 'native')

  await untilLists(pair.other, 'native', ['copy of n 80 up'])
})

test.each([
  ['nothing', 'key "x" { policy = "read" }'],
  ['no nodes', 'service_prefix "" { policy = "write" }'],
])('a token of Consul that sees %s removes no copy', { timeout: WITHIN_MS }, async (_what, few) => {
  const tokens = { master: 'root', agent: 'root' }
  const acl = { enabled: true, default_policy: 'deny', tokens: { ...tokens, default: 'root' } }
  await using consul = await startConsul('any', { primary_datacenter: 'dc1', acl })
  const put = async (path: string, body: object) => {
    const answer = await fetch(`${consul.url}/v1/acl/${path}`, {
      method: 'PUT',
      body: JSON.stringify(body),
    })
    return (await answer.json()) as { ID: string; SecretID: string }
  }
  const all = 'service_prefix "" { policy = "write" } node_prefix "" { policy = "read" }'
  const { ID } = await put('policy', { Name: 'mirror', Rules: all })
  const { SecretID } = await put('token', { Policies: [{ ID }] })
  const pair = { ...pairOf('consul'), other: registryAt('consul', consul.url) }
  const app = { service: `acl-${ID}`, id: 'a', port: 80 }
  await pair.other.register(app)
  const words = [...mirrorWords(pair), '--service', app.service, '--interval', '200ms']
  await using mirror = startCli([...words, '--keep', '0s'], { CONSUL_HTTP_TOKEN: SecretID })
  await untilLists(pair.own, app.service, ['copy of a 80 up'])

  await put(`policy/${ID}`, { Name: 'mirror', Rules: few })
  await untilSays(mirror, 'Check the rights of the token')
  await put(`policy/${ID}`, { Name: 'mirror', Rules: all })
  await untilSays(mirror, 'follow the list of Consul again')

  expect(mirror.stdout).toEqual([expect.stringContaining('Rollcall: add')])
  await pair.other.cancel(app)
  await untilLists(pair.own, app.service, [])
})
