import { X509Certificate } from 'node:crypto'
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import * as server from '@rollcall/server'
import { run } from '../../testing/run.ts'

let base: string
let dir: string
beforeEach(() => {
  base = mkdtempSync(join(tmpdir(), 'rollcall-init-'))
  dir = join(base, "it's $& here")
})
afterEach(() => {
  rmSync(base, { recursive: true })
})

const rollcall = (line: string) => run([...line.split(' '), dir], { server })
const read = (name: string) => readFileSync(join(dir, name), 'utf8')
const certificate = (name: string) => new X509Certificate(read(name))
const all = () => readdirSync(dir, { recursive: true, encoding: 'utf8' }).sort()
const isTrusted = (name: string) =>
  read('agent/ca.crt')
    .split(/(?=-----BEGIN)/)
    .some((pem) => certificate(name).verify(new X509Certificate(pem).publicKey))

test('writes files that only their owner reads, which a node accepts, and overwrites none', async () => {
  const { code, text } = await rollcall('init --nodes Node1,node2,10.0.0.3 --names *.lb.example')
  expect([code, text]).toEqual([0, expect.stringContaining('rollcall doctor')])
  expect(all().filter((name) => (statSync(join(dir, name)).mode & 0o077) !== 0)).toEqual([])
  const env = Object.fromEntries(
    read('rollcall.env')
      .trim()
      .split('\n')
      .map((line) => line.split('=') as [string, string]),
  )
  const flags = { config: join(dir, 'config/rollcall.yaml') }
  const readFile = (path: string) => readFileSync(path, 'utf8')
  expect(server.loadConfig({ flags, env, readFile, hostname: 'node2' }).config).toMatchObject({
    advertise: 'node2:7070',
    raft: '0.0.0.0:7071',
    tlsClientCa: '/etc/rollcall/ca.crt',
    sites: 'own-first',
  })
  expect(server.certifiedHostsOf(certificate('config/tls.crt'))).toEqual([
    'node1',
    'node2',
    '10.0.0.3',
    '*.lb.example',
    'localhost',
  ])
  expect(read('prometheus/scrape.yaml')).toContain('"10.0.0.3:7070"')
  const secrets = ['admin.token', 'agent/agent.token', 'prometheus/token'].map((name) =>
    read(name).trim(),
  )
  const { principals } = await server.readAccessFile(join(dir, 'config/access.yaml'))
  expect([...principals.keys()]).toEqual(['admin', 'agents', 'prometheus'])
  expect(
    secrets.filter((secret) => !read('config/access.yaml').includes(server.hashToken(secret))),
  ).toEqual([])
  expect(
    [...secrets, env['ROLLCALL_CLUSTER_SECRET'] ?? ''].filter((secret) => text.includes(secret)),
  ).toEqual([])

  writeFileSync(
    join(base, 'team.yaml'),
    read('config/access.yaml').replaceAll(/^ {2}# (?![A-Z])/gm, '  '),
  )
  expect((await server.readAccessFile(join(base, 'team.yaml'))).principals.size).toBe(5)

  rmSync(join(dir, 'ca.key'))
  const before = all()
  expect((await rollcall('init --nodes a,b,c')).err.join()).toContain('is not overwritten')
  expect(all()).toEqual(before)
})

test('links to the production guide where the build installs it, and to its steps', async () => {
  const { text } = await rollcall('init --nodes a,b,c')
  const root = new URL('../../../../../', import.meta.url)
  const guide = readFileSync(new URL('docs/operate/production.md', root), 'utf8')

  expect(text).toContain(`  ${root.href}dist/ui/manual/docs/operate/production.html\n`)
  expect(guide).toContain(`# ${/The guide "(.*?)"/.exec(text)?.[1]}\n`)
  expect(text).toMatch(/start the nodes \(step 3 .*agents.*Prometheus \(steps 5 and 6 /s)
  expect(guide).toMatch(/## 3\. Start the nodes.*## 5\. Connect agents.*## 6\. Monitor/s)
})

test('gives each node of a trial a whole configuration in the folder', async () => {
  await rollcall('init --nodes 127.0.0.1:8001,[::1]:8002,localhost')
  const flags = { config: join(dir, 'node2.yaml') }
  const readFile = (path: string) => readFileSync(path, 'utf8')
  expect(server.loadConfig({ flags, env: {}, readFile, hostname: 'h' }).config).toMatchObject({
    id: 'node2',
    raft: '[::1]:8102',
    data: join(dir, 'node2/data'),
    tlsKey: join(dir, 'config/tls.key'),
    join: ['127.0.0.1:8001', '[::1]:8002', 'localhost:7070'],
  })
})

test.each([
  ['a:8848,b:8848', 'config/rollcall.yaml', '0.0.0.0:9848'],
  ['127.0.0.1:8001,[::1]:8002', 'node2.yaml', '[::1]:9002'],
])('prepares the port of Nacos for %s, and leaves it off', async (nodes, name, address) => {
  await rollcall(`init --nodes ${nodes}`)
  const portIn = (text: string) =>
    server.loadConfig({
      flags: { config: 'file.yaml' },
      env: name.includes('/')
        ? { ROLLCALL_JOIN: nodes, ROLLCALL_CLUSTER_SECRET: 's'.repeat(32) }
        : {},
      readFile: () => text,
      hostname: 'a',
    }).config.nacosGrpc

  expect(portIn(read(name))).toBeUndefined()
  expect(portIn(read(name).replace('# nacosGrpc', 'nacosGrpc'))).toBe(address)
})

test.each([
  ['--nodes a,a', 'Two nodes would use a:7070'],
  ['--nodes a:1,b:2', 'the same port'],
  ['--nodes a,localhost', 'the same port'],
  ['--nodes https://a', 'HOST or HOST:PORT'],
  ['--nodes 10.0.0.256', 'HOST or HOST:PORT'],
  ['--nodes a:65535', 'lower ports'],
  ['--nodes , ', '1 to 9'],
  ['--nodes a --names b:1', 'without a port'],
  ['--nodes a --authority package.json', 'no usable certificate'],
])('init %s is refused, and writes nothing', async (options, words) => {
  expect((await rollcall(`init ${options.trim()}`)).err.join()).toContain(words)
  expect(readdirSync(base)).toEqual([])
})

test("takes only the certificate of a company's authority, and signs nothing", async () => {
  const company = await server.createAuthority({ nowMs: 1e12, forMs: 1e12 })
  writeFileSync(join(base, 'company.pem'), company.key + company.cert)
  const { text } = await rollcall(`init --nodes a,b,c --authority ${join(base, 'company.pem')}`)
  expect(text).toContain('a certificate for a, b, c, localhost')
  expect([read('agent/ca.crt'), all().filter((name) => name.endsWith('.key'))]).toEqual([
    company.cert,
    [],
  ])
  expect(read('config/rollcall.yaml')).toContain('# tlsClientCa')
  expect((await rollcall('cert issue pay')).err.join()).toContain('ca.key is missing')
})

test('renews with the same names, and replaces the authority without a moment of distrust', async () => {
  await rollcall('init --nodes a,b,[fd00::1]')
  const key = read('config/tls.key')
  await rollcall('cert renew --add lb --remove localhost --valid 30d')
  const renewed = certificate('config/tls.crt')
  expect(server.certifiedHostsOf(renewed)).toEqual(['a', 'b', 'fd00::1', 'lb'])
  expect(Date.parse(renewed.validTo) - Date.parse(renewed.validFrom)).toBe(31 * 86_400_000)
  expect(read('config/tls.key')).not.toBe(key)
  const { out } = await rollcall('cert issue --json spiffe://example.org/pay')
  const client = (JSON.parse(out.join()) as { cert: string }).cert.slice(dir.length)
  expect(certificate(client).subjectAltName).toBe('URI:spiffe://example.org/pay')

  const steps = []
  for (const step of [
    'authority add',
    'authority add',
    'authority retire',
    'renew',
    'authority retire',
  ]) {
    steps.push([
      step,
      (await rollcall(`cert ${step}`)).code === 0,
      isTrusted('config/tls.crt'),
      isTrusted(client),
    ])
  }
  expect(steps).toEqual([
    ['authority add', true, true, true],
    ['authority add', false, true, true],
    ['authority retire', false, true, true],
    ['renew', true, true, true],
    ['authority retire', true, true, false],
  ])
})

test('a new authority replaces a lost key, but never the key of another authority', async () => {
  await rollcall('init --nodes a,b,c')
  const { key } = await server.createAuthority({ nowMs: 1e12, forMs: 1e12 })
  writeFileSync(join(dir, 'ca.key'), key)
  expect([(await rollcall('cert authority add')).code === 0, read('ca.key')]).toEqual([false, key])
  rmSync(join(dir, 'ca.key'))
  expect((await rollcall('cert authority add')).code).toBe(0)
})
