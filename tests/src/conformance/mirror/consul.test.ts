/**
 * The mirror with a real Consul that has odd services, a rate limit or TLS, and the move of the
 * services in the files of an agent.
 *
 * @module
 */

import { mkdir, rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import {
  createAuthority,
  freePort,
  StandIn,
  temporaryFolder,
  until,
} from '@rollcall/runtime/testing'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { findProgram } from '../../../../scripts/programs/conda.ts'
import { startConsul, type Consul } from '../../../../bench/src/tools/consul.ts'
import {
  mirrorWords,
  registryAt,
  startMirror,
  untilLists,
  untilSays,
  type Pair,
} from '../../support/mirror.ts'
import { runCli, startCli } from '../../support/run-cli.ts'
import { startServer, type Server } from '../../support/spawn-server.ts'
import { run } from '../programs.ts'
import { becomes } from '../steps.ts'

const timeout = 300_000

let rollcall: Server
beforeAll(async () => {
  rollcall = await startServer()
}, timeout)
afterAll(() => rollcall[Symbol.asyncDispose]())

function pairWith({ url }: Consul): Pair {
  const [own, other] = [registryAt('consul', rollcall.url), registryAt('consul', url)]
  return { system: 'consul', own, other }
}

test('services that Consul cannot list harm no other', { timeout }, async () => {
  await using consul = await startConsul('any')
  const pair = pairWith(consul)
  const odd = ['odd\nline', 'odd\ttab', 'odd//slash']
  for (const [at, service] of odd.entries()) {
    await pair.other.register({ service, id: `odd-${at}`, port: 80 })
  }
  const app = { service: 'odd-not', id: 'a', port: 80 }
  await pair.other.register(app)

  await using mirror = startMirror(pair, '--service', 'odd*')

  await untilLists(pair.own, app.service, ['copy of a 80 up'])
  await pair.other.cancel(app)
  await untilLists(pair.own, app.service, [])
  const named = mirror.stderr
    .slice(1)
    .map((line) => /^Skipping the service (".*?")/.exec(line)?.[1])
  expect(named.sort()).toEqual(odd.map((name) => JSON.stringify(name)).sort())
})

test(
  'keys that Consul forbids keep their values, under names of their own',
  { timeout },
  async () => {
    await using consul = await startConsul('any')
    const pair = pairWith(consul)
    const keys = ['团队', '区域', 'a.b', 'a/b', 'consul-x', 'x'.repeat(129), '长'.repeat(30)]
    const metadata = Object.fromEntries(keys.map((key, at) => [key, `value ${at}`]))
    await pair.own.register({ service: 'keys', id: 'keys', port: 80, metadata })

    await using mirror = startMirror(pair, '--service', 'keys')

    await untilLists(pair.other, 'keys', ['copy of keys 80 up'])
    const answer = await fetch(`${consul.url}/v1/catalog/service/keys`)
    const [{ ServiceMeta }] = (await answer.json()) as [{ ServiceMeta: object }]
    expect(ServiceMeta).toMatchObject({
      _56e2_961f: 'value 0',
      _533a_57df: 'value 1',
      a_b: 'value 2',
    })
    expect(Object.values(ServiceMeta)).toEqual(expect.arrayContaining(Object.values(metadata)))
    await becomes(() => Promise.resolve(mirror.stderr.length), 1 + keys.length)
  },
)

test('copies more services than the rate limit lets it read at once', { timeout }, async () => {
  await using consul = await startConsul('any', { limits: { rpc_rate: 10, rpc_max_burst: 10 } })
  const pair = pairWith(consul)
  const names = Array.from({ length: 100 }, (_, at) => `rate-${at}`)
  // The agent would leave what its own limit refuses to its next full sync, a minute later.
  const inCatalog = (verb: string, fields: object) =>
    until(`Consul takes the call to ${verb}`, async () => {
      const body = JSON.stringify({ Node: 'external', Address: '127.0.0.1', ...fields })
      return (
        (await fetch(`${consul.url}/v1/catalog/${verb}`, { method: 'PUT', body })).ok || undefined
      )
    })
  for (const Service of names) await inCatalog('register', { Service: { Service, Port: 80 } })
  const copied = async () => {
    const answer = await fetch(`${rollcall.url}/v1/catalog/services`)
    const listed = (await answer.json()) as object
    return names.filter((name) => name in listed)
  }

  await using mirror = startCli([...mirrorWords(pair), '--service', 'rate-*'])

  await becomes(copied, names)
  await untilSays(mirror, 'read in turns')
  await inCatalog('deregister', { ServiceID: 'rate-99' })
  await becomes(copied, names.slice(0, -1))
  expect(mirror.stderr).toHaveLength(2)
})

test('reaches an agent with the same variables as the consul command', { timeout }, async () => {
  await using folder = await temporaryFolder()
  const path = (name: string) => join(folder.path, name)
  const authority = await createAuthority()
  const server = await authority.server({ names: ['server.dc1.consul'] })
  const client = await authority.client('mirror')
  await mkdir(path('ca'))
  const files = { 'ca/ca.pem': authority.ca, crt: server.cert, key: server.key }
  for (const [name, pem] of Object.entries({ ...files, ccrt: client.cert, ckey: client.key })) {
    await writeFile(path(name), pem)
  }
  const https = await freePort()
  await using _consul = await startConsul('any', {
    ports: { https },
    ca_file: path('ca/ca.pem'),
    cert_file: path('crt'),
    key_file: path('key'),
    verify_incoming_https: true,
  })
  const { path: program } = await findProgram('consul')
  const common = {
    CONSUL_HTTP_ADDR: `127.0.0.1:${https}`,
    CONSUL_HTTP_SSL: 'true',
    CONSUL_CLIENT_CERT: path('ccrt'),
    CONSUL_CLIENT_KEY: path('ckey'),
  }
  const words = ['mirror', 'consul', common.CONSUL_HTTP_ADDR, '--server', rollcall.url, '--dry-run']
  const bothConnect = async (variables: Readonly<Record<string, string>>) => {
    const env = { ...common, ...variables }
    const listing = run([program, 'catalog', 'services'], { env })
    return [await listing.then(Boolean, () => false), (await runCli(words, env)).code === 0]
  }
  const [trust, name] = [
    { CONSUL_CAPATH: path('ca') },
    { CONSUL_TLS_SERVER_NAME: 'server.dc1.consul' },
  ]

  expect(await bothConnect({ ...trust, ...name })).toEqual([true, true])
  expect(await bothConnect({ CONSUL_HTTP_SSL_VERIFY: 'false' })).toEqual([true, true])
  expect(await bothConnect(trust)).toEqual([false, false])
  expect(await bothConnect(name)).toEqual([false, false])
})

test('a service moves from the file of an agent, as the manual says', { timeout }, async () => {
  await using folder = await temporaryFolder()
  await using app = await StandIn.open((_seen, response) => response.end())
  const file = join(folder.path, 'web.hcl')
  const check = `check { http = "${app.url}/health" interval = "1s" }`
  await writeFile(file, `service { name = "filed" port = ${app.port} ${check} }`)
  await using consul = await startConsul('any', {}, ['-config-dir', folder.path])
  const pair = pairWith(consul)
  const { path: program } = await findProgram('consul')
  const line = `filed ${app.port} up`
  await using _mirror = startMirror(pair, '--service', 'filed')
  await untilLists(pair.own, 'filed', [`copy of ${line}`])

  await run([program, 'services', 'register', `-http-addr=${rollcall.url}`, file])
  await untilLists(pair.other, 'filed', [`copy of ${line}`, line])
  await rename(file, `${file}.moved`)
  await run([program, 'reload', `-http-addr=${consul.url}`])

  await untilLists(pair.own, 'filed', [line])
  await untilLists(pair.other, 'filed', [`copy of ${line}`])
  app.script = (_seen, response) => response.writeHead(500).end()
  await untilLists(pair.other, 'filed', [`copy of filed ${app.port} down`])
})
