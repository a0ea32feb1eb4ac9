import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { createAuthority, until, type Seen } from '@rollcall/runtime/testing'
import { begin, run } from '../../testing/run.ts'
import { standIn, type Answer } from '../../testing/stand-in.ts'

const folder = mkdtempSync(join(tmpdir(), 'rollcall-mirror-'))
afterAll(() => {
  rmSync(folder, { recursive: true })
})

function file(name: string, content: string): string {
  writeFileSync(join(folder, name), content)
  return join(folder, name)
}

function apps(...names: readonly string[]) {
  const instanceOf = (app: string) => ({ app, instanceId: 'i', status: 'UP' })
  return { applications: { application: names.map((app) => ({ instance: [instanceOf(app)] })) } }
}

function eureka(...names: readonly string[]): (seen: Seen) => Answer {
  return ({ method }) => ({ status: 200, ...(method === 'GET' && { body: apps(...names) }) })
}

const withoutHash = (line: string) => line.replace(/-mirror-\w+/, '')

test.each([
  [[], ['Rollcall: add A i UP', 'Rollcall: add B i UP', 'Eureka: add C i UP']],
  [['--only', 'from-rollcall'], ['Eureka: add C i UP']],
  [['--only', 'to-rollcall', '--except', 'a'], ['Rollcall: add B i UP']],
  [['--service', 'a,x'], ['Rollcall: add A i UP']],
  [['--remove'], []],
])('a dry run with %j only reads', async (options, lines) => {
  await using own = await standIn(eureka('C'))
  await using other = await standIn(eureka('A', 'B'))

  const words = ['mirror', 'eureka', other.url, '--server', own.url, '--dry-run', ...options]
  const { code, out, err } = await run(words)

  expect({ code, out: out.map(withoutHash), err }).toEqual({ code: 0, out: lines, err: [] })
  const requests = [...own.seen, ...other.seen].map(({ method, path }) => `${method} ${path}`)
  expect(new Set(requests)).toEqual(new Set(['GET /eureka/apps', 'GET /eureka/apps/delta']))
})

test('reports a refused instance once, and copies the others with --name and --ttl', async () => {
  await using own = await standIn((seen) =>
    seen.path.endsWith('/ODD') ? { status: 400, body: 'No\u001B[2J' } : eureka()(seen),
  )
  await using other = await standIn(eureka('ODD', 'A'))
  const options = ['--server', own.url, '--interval', '100ms', '--ttl', '47s', '--name', 'west']

  const running = begin(['mirror', 'eureka', other.url, ...options, '--token', 'ours'])
  await until('three rounds', () => other.asked('GET', '/eureka/apps').length > 3 || undefined)
  running.stop()

  expect(await running.code).toBe(0)
  expect(running.out.map(withoutHash)).toEqual(['Rollcall: add A i UP'])
  expect(running.err.slice(1).map(withoutHash)).toEqual([
    expect.stringMatching(/^Rollcall refuses to add "i" of "ODD": \S+ answered 400 \([ -~]+\)\.$/),
  ])
  const metadata = { 'rollcall-mirror': expect.stringMatching(/^from-west /) as string }
  expect(own.asked('POST', '/eureka/apps/A')).toMatchObject([
    {
      headers: { authorization: 'Bearer ours', via: '1.1 rollcall-mirror' },
      body: { instance: { metadata, leaseInfo: { durationInSecs: 47 } } },
    },
  ])
  expect(other.seen.filter(({ headers }) => headers.authorization)).toEqual([])
})

test('goes on with the others while the writes of many instances always fail', async () => {
  const odd = Array.from({ length: 20 }, (_, at) => `ODD${at}`)
  await using own = await standIn((seen) =>
    seen.path.includes('/ODD') ? { status: 502 } : eureka()(seen),
  )
  await using other = await standIn(eureka(...odd, 'A'))

  const running = begin(['mirror', 'eureka', other.url, '--server', own.url, '--interval', '100ms'])
  await until('A is copied', () => running.out[0])
  running.stop()

  expect(await running.code).toBe(0)
  expect(running.out.map(withoutHash)).toEqual(['Rollcall: add A i UP'])
  expect(running.err.slice(1)).toEqual([expect.stringMatching(/^Cannot write .* of "ODD\d"\./)])
})

test('changes only the metadata that would break the XML of Eureka, and says so once', async () => {
  const metadata = { 团队: 'pay', 区域: 'east', 'a/b': '😀', 'a:b': 'x\u0001' }
  const instance = ['i', 'j'].map((instanceId) => ({
    app: 'A',
    instanceId,
    status: 'UP',
    metadata,
  }))
  const body = { applications: { application: [{ instance }] } }
  await using own = await standIn(() => ({ status: 200, body }))
  await using other = await standIn(() => ({ status: 200, body }))

  const running = begin(['mirror', 'eureka', other.url, '--server', own.url])
  await until('all are copied', () => running.out[3])
  running.stop()
  await running.code

  const [inOwn, inOther] = [own, other].map((side) => side.asked('POST', '/eureka/apps/A')[0]?.body)
  const { 'a:b': _, ...plain } = metadata
  expect(inOwn).toMatchObject({ instance: { metadata } })
  expect(inOther).toMatchObject({ instance: { metadata: { ...plain, a_b: 'x ' } } })
  expect(running.err.slice(1)).toEqual(['In Eureka, the key "a:b" of metadata becomes "a_b".'])
  const ofI = other.seen.filter(({ path }) => path.includes('/A/i-'))
  expect(ofI.map(({ method, query }) => `${method} ${query['value']}`)).toEqual([
    'PUT UP',
    'DELETE UP',
  ])
})

/** Has one instance of each service, and refuses a name with a line break. */
function consul(
  ...names: readonly string[]
): (seen: Pick<Seen, 'path'>) => { status: number; body?: unknown } {
  return ({ path }) => {
    const [, name] = path.split('/v1/health/service/')
    if (name?.includes('%0A')) return { status: 400 }
    if (name) return { status: 200, body: [{ Service: { ID: 'i', Service: name } }] }
    const listed = path === '/v1/catalog/services' ? names : []
    return { status: 200, body: Object.fromEntries(listed.map((one) => [one, []])) }
  }
}

test('names a service that Consul cannot list once, and copies the others', async () => {
  await using own = await standIn(consul())
  await using other = await standIn(consul('o\ndd', 'a'))

  const running = begin(['mirror', 'consul', other.url, '--server', own.url, '--interval', '100ms'])
  await until('three rounds', () => other.asked('GET', '/v1/agent/checks')[3])
  running.stop()

  expect(await running.code).toBe(0)
  expect(running.out.map(withoutHash)).toEqual(['Rollcall: add a i passing'])
  expect(running.err.slice(1)).toEqual([
    expect.stringMatching(/^Skipping the service "o\\ndd" .*400/),
  ])
})

const BASIC = { authorization: `Basic ${btoa('me:s3cret/')}` }
const TOKEN = { 'x-consul-token': 's3cret/' }

test.each([
  { system: 'eureka', login: 'me:s3cret%2F@' },
  { system: 'eureka', more: ['--credentials', file('login', 'me:s3cret/\n')] },
  { system: 'consul', env: { CONSUL_HTTP_TOKEN: 's3cret/' } },
  { system: 'consul', env: { CONSUL_HTTP_AUTH: 'me:s3cret/' } },
  { system: 'consul', env: { CONSUL_HTTP_TOKEN_FILE: file('token', 's3cret/\r\n') } },
])('sends credentials only to $system, and prints none', async (given) => {
  const { system, login = '', more = [], env = {} } = given
  await using own = await standIn(eureka())
  await using other = await standIn((seen) => ({ status: 403, body: Object.values(seen.headers) }))
  const url = other.url.replace('//', `//${login}`)

  const words = ['mirror', system, url, '--dry-run', '--server', own.url, ...more]
  const { code, err } = await run(words, { env })

  expect(code).toBe(1)
  expect(other.seen[0]?.headers).toMatchObject(
    system === 'eureka' || 'CONSUL_HTTP_AUTH' in env ? BASIC : TOKEN,
  )
  expect(err.join()).toMatch(/answered 403 .*\*\*\*.* Check the credentials/)
  expect(JSON.stringify([err, own.seen])).not.toMatch(/s3cret|bWU6/)
})

test.each([
  ['http://me:s3cret@127.0.0.1:1 eureka', 'must be eureka, consul, nacos or kubernetes'],
  ['eureka me:s3cret@127.0.0.1:1', 'must look like http://'],
  ['eureka http://127.0.0.1:1/s3cret@127.0.0.1:1', 'write "/"'],
  ['eureka http://me:s3cret%@127.0.0.1:1', 'write "%"'],
  ['consul http://127.0.0.1:1?token=s3cret', 'without a query'],
  ['consul http://127.0.0.1:1/a,http://127.0.0.1:1/b', 'a single Consul agent'],
  ['consul http://127.0.0.1:1', 'points to Rollcall'],
  ['consul http://127.0.0.1:1 --ttl 1s', '--ttl must be from 9s'],
  ['consul http://127.0.0.1:1 --ttl 9s --interval 5s', '--interval must be from 100ms to 3s'],
  ['consul http://127.0.0.1:1 --name a.b', '--name must have'],
])('rejects "mirror %s"', async (line, sentence) => {
  const { code, err } = await run(['mirror', ...line.split(' ')])

  expect({ code, err }).toEqual({ code: 2, err: [expect.stringContaining(sentence)] })
  expect(err.join()).not.toContain('s3cret')
})

test.each(['eureka', 'consul'])('does not take another program for an empty %s', async (system) => {
  await using own = await standIn(() => ({ status: 200, body: [] }))
  await using other = await standIn(() => (response) => response.end('<html>Sign in</html>'))

  const { code, err } = await run(['mirror', system, other.url, '--server', own.url, '--dry-run'])

  expect(code).toBe(1)
  expect(err).toEqual(
    Array(2).fill(expect.stringContaining('did not answer in the expected protocol')),
  )
})

test('asks the next node if one is incomplete', async () => {
  await using starting = await standIn(() => ({ status: 503 }))
  await using complete = await standIn(eureka('A'))
  await using other = await standIn(eureka())
  const servers = [starting, complete].map(({ url }) => url).join()

  const { out } = await run(['mirror', 'eureka', other.url, '--server', servers, '--dry-run'])

  expect(out.map(withoutHash)).toEqual(['Eureka: add A i UP'])
})

test('checks the certificate of the other side, and shows its own', async () => {
  const authority = await createAuthority()
  const [{ ca }, client] = [authority, await authority.client('mirror')]
  const tls = { ...(await authority.server()), ca, requestCert: true }
  const other = createServer(tls, (_request, response) => response.end(JSON.stringify(apps('A'))))
  await new Promise<void>((resolve) => void other.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void other.close())
  await using own = await standIn(eureka())
  const url = `https://127.0.0.1:${(other.address() as AddressInfo).port}`
  const words = ['mirror', 'eureka', url, '--server', own.url, '--dry-run']
  const identity = [
    '--other-cert',
    file('crt', client.cert),
    '--other-key',
    file('key', client.key),
  ]

  const untrusted = await run([...words, ...identity])
  const trusted = await run([...words, ...identity, '--other-ca', file('ca', ca)])

  expect(untrusted).toMatchObject({ code: 1, err: [expect.stringContaining('--other-ca')] })
  expect(trusted.out.map(withoutHash)).toEqual(['Rollcall: add A i UP'])
})

test('follows the variables of the consul command for TLS', async () => {
  const authority = await createAuthority()
  const tls = await authority.server({ names: ['server.dc1.consul', '192.0.2.1'] })
  const other = createServer(tls, ({ url = '' }, response) => {
    response.end(JSON.stringify(consul('a')({ path: url }).body))
  })
  await new Promise<void>((resolve) => void other.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void other.close())
  await using own = await standIn(consul())
  mkdirSync(join(folder, 'authorities/deep'), { recursive: true })
  file('authorities/README', 'No certificate')
  file('authorities/deep/ca.pem', authority.ca)
  const address = `127.0.0.1:${(other.address() as AddressInfo).port}`
  const resultWith = async (...variables: readonly object[]) => {
    const env = Object.assign({ CONSUL_HTTP_SSL: 'true' }, ...variables) as Record<string, string>
    const words = ['mirror', 'consul', address, '--server', own.url, '--dry-run']
    const { code, err } = await run(words, { env })
    return `${code} ${err.join()}`
  }
  const trust = { CONSUL_CAPATH: join(folder, 'authorities') }
  const named = (name: string) => ({ CONSUL_TLS_SERVER_NAME: name })

  expect(await resultWith(trust, named('server.dc1.consul'))).toBe('0 ')
  expect(await resultWith(trust, named('192.0.2.1:8501'))).toBe('0 ')
  expect(await resultWith(trust)).toMatch(/^1 .*ALTNAME.*CONSUL_TLS_SERVER_NAME/)
  expect(await resultWith(trust, named('other.consul'))).toMatch(/^1 .*ALTNAME/)
  expect(await resultWith(named('server.dc1.consul'))).toMatch(/^1 .*--other-ca/)
  expect(await resultWith({ CONSUL_HTTP_SSL_VERIFY: 'true' })).toMatch(/^1 /)
  expect(await resultWith({ CONSUL_HTTP_SSL_VERIFY: 'False' })).toMatch(/^0 .*does not check/)
  expect(await resultWith({ CONSUL_HTTP_SSL_VERIFY: 'no' })).toMatch(/^2 .*true or false/)
  expect(await resultWith({ CONSUL_CAPATH: join(folder, 'none') })).toMatch(/^2 .*cannot be read/)
})
