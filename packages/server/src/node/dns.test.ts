import { createSocket } from 'node:dgram'
import { Resolver } from 'node:dns/promises'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { seededRandom, start, systemClock } from '@rollcall/runtime'
import { decode, encode, type Answer } from 'dns-packet'
import { expect, onTestFinished, test } from 'vitest'
import { loadConfig, type Flags } from '../config/index.ts'
import { recordingLog } from '../testing/observers/recording-log.ts'
import { soon } from '../testing/soon.ts'
import { RegistryNode } from './node.ts'
import { createResolver } from './calls.ts'

function nodeWith(flags: Flags): { readonly node: RegistryNode; readonly lines: string[] } {
  const { config } = loadConfig({
    flags: { http: '127.0.0.1:0', engine: 'memory', ...flags },
    env: {},
    readFile: () => '',
    hostname: 'n1',
  })
  const { log, lines } = recordingLog()
  return {
    node: new RegistryNode({ config, clock: systemClock, random: seededRandom(1), log }),
    lines,
  }
}

test('a node with a token answers on loopback, says so, and closes the port at its end', async () => {
  const data = mkdtempSync(join(tmpdir(), 'rollcall-dns-'))
  onTestFinished(() => rmSync(data, { recursive: true, force: true }))
  const flags = {
    data,
    token: 'secret',
    dns: '127.0.0.1:0',
    dnsDomain: 'Consul.',
    dnsTtl: '9',
  }
  const { node, lines } = nodeWith(flags)
  const resolver = new Resolver()
  const ask = () => resolver.resolve4('infra.discovery.service.consul', { ttl: true })
  {
    await using _running = start(node)
    await soon('the node is ready', () => lines.some((line) => line.startsWith('info: ready')))
    const warning = /warn: DNS answers without the token.*"address":"(.*?)"/.exec(lines.join('\n'))
    resolver.setServers([warning?.[1] ?? ''])
    expect(await ask()).toEqual([{ address: '127.0.0.1', ttl: 9 }])
  }
  await expect(ask()).rejects.toMatchObject({ code: 'ECONNREFUSED' })
})

test('refuses an address that other machines can reach, unless networks are named or all allowed', () => {
  const create = (flags: Flags) => () => nodeWith({ dns: '[::]:53', ...flags })
  expect(create({})).toThrow('Refusing to answer DNS queries on [::]:53')
  expect(create({ token: 'secret' })).toThrow('queries carry no token')
  expect(create({ access: 'access.yaml' })).not.toThrow()
  expect(create({ insecure: true })).not.toThrow()
})

test.each(['a..b', 'a b', 'x'.repeat(64), '.'])('rejects the domain %j', (domain) => {
  expect(() => nodeWith({ dnsDomain: domain })).toThrow('--dns-domain must be')
})

test.each(['dns.example.org', '10.0.0.1:0', 'fe80::1%eth0'])(
  'rejects the resolver %j',
  (dnsResolver) => {
    expect(() => nodeWith({ dnsResolver })).toThrow('--dns-resolver must be')
  },
)

test('asks the named resolver, and tells a missing name from a missing family and a failure', async () => {
  const rcodes: Record<string, number> = { 'broken.test': 2, 'gone.test': 3 }
  const chain: Answer[] = [
    { name: 'db.test', type: 'CNAME', ttl: 20, data: 'primary.test' },
    { name: 'primary.test', type: 'A', ttl: 60, data: '10.8.0.1' },
  ]
  const upstream = createSocket('udp4', (message, { port, address }) => {
    const { id, questions = [] } = decode(message)
    const { name = '', type } = questions[0] ?? {}
    const answers = name === 'db.test' ? chain.slice(0, type === 'A' ? 2 : 1) : []
    const response = encode({ id, type: 'response', flags: rcodes[name] ?? 0, questions, answers })
    if (name !== 'slow.test') upstream.send(response, port, address)
  })
  await once(upstream.bind(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void upstream.close())
  const resolver = createResolver([`127.0.0.1:${upstream.address().port}`])
  const slow = resolver.resolve?.('slow.test', 4)
  {
    await using _running = start(resolver)
    expect(await resolver.resolve?.('db.test', 4)).toEqual({
      addresses: ['10.8.0.1'],
      ttlMs: 20_000,
    })
    expect(await resolver.resolve?.('db.test', 6)).toMatchObject({ addresses: [] })
    expect(await resolver.resolve?.('gone.test', 4)).toMatchObject({ addresses: undefined })
    await expect(resolver.resolve?.('broken.test', 4)).rejects.toThrow('ESERVFAIL')
  }
  expect(await slow).toMatchObject({ addresses: undefined })
  expect(createResolver(['none']).resolve).toBeUndefined()
})
