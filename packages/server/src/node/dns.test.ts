import { Resolver } from 'node:dns/promises'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { seededRandom, start, systemClock } from '@rollcall/runtime'
import { expect, onTestFinished, test } from 'vitest'
import { loadConfig, type Flags } from '../config/index.ts'
import { recordingLog } from '../testing/recording-log.ts'
import { soon } from '../testing/soon.ts'
import { RegistryNode } from './node.ts'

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
  const resolver = new Resolver({ tries: 1 })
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
