import { once } from 'node:events'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { createServer as createHttpServer, type RequestListener } from 'node:http'
import { createServer as createHttpsServer } from 'node:https'
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import * as grpc from '@grpc/grpc-js'
import { createAuthority, FakeClock, freePort, until } from '@rollcall/runtime/testing'
import { describe, expect, onTestFinished, test } from 'vitest'
import type { Lookup } from './host-names.ts'
import { planCheck } from './plan.ts'
import { Prober, type ProbeOptions } from './prober.ts'
import { problemOfError } from './problem.ts'

function setUp(lookup?: Lookup) {
  const clock = new FakeClock()
  const faults: string[] = []
  const prober = new Prober(clock, { lookup, onFault: (cause) => faults.push(cause) })
  const probe = (check: string | Parameters<typeof planCheck>[0], options?: ProbeOptions) =>
    prober.probe(
      planCheck(typeof check === 'string' ? { target: check } : check, undefined),
      options,
    )
  const reason = async (...args: Parameters<typeof probe>) => (await probe(...args))?.reason
  return { clock, faults, probe, reason }
}

async function listen(server: Server) {
  const sockets: Socket[] = []
  server.on('connection', (socket) => sockets.push(socket.on('error', () => {})))
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy()
    server.close()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  return { port, at: `127.0.0.1:${port}`, sockets }
}

const web = (listener: RequestListener) => listen(createHttpServer(listener))

describe('TCP', () => {
  test('passes if the port accepts, and closes in order although the server greets', async () => {
    const errors: Error[] = []
    const { at, sockets } = await listen(
      createServer((socket) => socket.on('error', (error) => errors.push(error)).write('hello')),
    )
    const { clock, probe } = setUp()
    expect(await probe(`tcp://${at}`)).toBeUndefined()
    await until('the end', () => (sockets[0]?.closed && clock.pending === 0) || undefined)
    expect(errors).toEqual([])
  })

  test('closes the connection at the timeout if the server never does', async () => {
    const { at, sockets } = await listen(createServer({ allowHalfOpen: true }))
    const { clock, probe } = setUp()
    expect(await probe(`tcp://${at}`)).toBeUndefined()
    const socket = await until('the connection', () => sockets[0])
    await clock.advance(3_001)
    // Only a closed socket answers data with a reset.
    await until('a reset', () => socket.destroyed || void socket.write('?'))
  })

  test('fails if nothing listens', async () => {
    const target = `tcp://127.0.0.1:${await freePort()}`
    const reason = `${target} does not answer (ECONNREFUSED)`
    expect(await setUp().probe(target)).toEqual({ reason, isClosed: true })
  })
})

describe('HTTP', () => {
  test('passes with 2xx, and publishes neither the query nor the body', async () => {
    const seen: unknown[] = []
    const { at } = await web(({ url, headers }, response) => {
      seen.push([url, headers.host])
      response.writeHead(url === '/ok' ? 204 : 503).end('a secret body')
    })
    const { reason } = setUp()
    expect(await reason({ target: `http://${at}/ok`, host: 'shop.test' })).toBeUndefined()
    expect(await reason(`http://${at}/bad?key=secret`)).toBe(`http://${at}/bad answers 503`)
    expect(seen).toEqual([
      ['/ok', 'shop.test'],
      ['/bad?key=secret', at],
    ])
  })

  test('sends method, headers and body, after a redirect only to the same server', async () => {
    const seen: string[] = []
    const note: RequestListener = (request, response) => {
      const { method, url = '', headers } = request
      const location = { '/a': '/b', '/b': '/c', '/c': `http://${other.at}/d` }[url] ?? ''
      const status = { '/b': 302, '/d': 429 }[url] ?? 307
      void text(request).then((body) => {
        seen.push([method, url, headers.authorization, headers.accept, body].join())
        return response.writeHead(status, { location }).end()
      })
    }
    const [{ at }, other] = await Promise.all([web(note), web(note)])
    const headers = Object.entries({ Authorization: 'key', accept: 'a/b', 'Content-Length': '1' })
    const http = {
      method: 'POST',
      headers,
      body: 'größe',
      warningStatus: 429,
      followsRedirects: true,
    }
    const problem = await setUp().probe({ target: `http://${at}/a`, http })
    expect(problem).toMatchObject({ reason: `http://${at}/a answers 429`, isWarning: true })
    expect(seen).toEqual([
      'POST,/a,key,a/b,größe',
      'POST,/b,key,a/b,größe',
      'GET,/c,key,a/b,',
      'GET,/d,,*/*,',
    ])
  })

  test('ends a request that hangs at its timeout, or when it is stopped', async () => {
    const { at, sockets } = await listen(createServer((socket) => socket.resume()))
    const { clock, reason } = setUp()
    const stop = new AbortController()
    const late = reason({ target: `http://${at}/`, timeoutMs: 500 })
    const stopped = reason(`http://${at}/`, { signal: stop.signal })
    await until('both connections', () => sockets[1])
    await clock.advance(501)
    expect(await late).toBe(`http://${at}/ does not answer (timeout after 0.5 s)`)
    stop.abort()
    expect(await stopped).toContain('the check was stopped')
    await until('their end', () => sockets.every(({ closed }) => closed) || undefined)
  })

  test('does not read an endless body', async () => {
    const { at, sockets } = await web((_, response) => {
      const write = () => response.write(Buffer.alloc(65_536))
      response.on('drain', write)
      write()
    })
    expect(await setUp().probe(`http://${at}/`)).toBeUndefined()
    await until('the end', () => sockets[0]?.closed || undefined)
  })

  test('does not quote a server that speaks something else', async () => {
    const { at } = await listen(createServer((socket) => socket.resume().end('SSH-2.0-secret\r\n')))
    expect(await setUp().reason(`http://${at}/`)).toBe(`http://${at}/ does not answer (not HTTP)`)
  })

  test('follows redirects only if asked, and not for ever', async () => {
    const to: Record<string, string> = { '/old': '/new', '/loop': 'loop', '/ftp': 'ftp://x/' }
    const { at } = await web(({ url = '' }, response) => {
      const location = to[url]
      response.writeHead(location ? 302 : 200, location ? { location } : {}).end()
    })
    const { reason } = setUp()
    const follow = (path: string) => reason(`http://${at}${path}`, { followsRedirects: true })
    expect(await reason(`http://${at}/old`)).toContain('302, and redirects are not followed')
    expect(await follow('/old')).toBeUndefined()
    expect(await follow('/loop')).toContain('redirects without end')
    expect(await follow('/ftp')).toContain('not an HTTP URL')
  })

  test('verifies the certificate unless told otherwise, and sends the name', async () => {
    const names: unknown[] = []
    const server = createHttpsServer(await (await createAuthority()).server(), (_, r) => r.end())
    const { at } = await listen(server.on('secureConnection', (s) => names.push(s.servername)))
    const { reason } = setUp()
    const target = `https://${at}/`
    expect(await reason(target)).toContain('UNABLE_TO_VERIFY_LEAF_SIGNATURE')
    expect(await reason({ target, host: 'shop.test', skipVerify: true })).toBeUndefined()
    expect(names.at(-1)).toBe('shop.test')
  })
})

describe('names', () => {
  test('the rule judges each resolved address at each connection, also after a redirect', async () => {
    const other = await web((_, response) => response.end())
    const first = await web((_, r) => r.writeHead(307, { location: `http://${other.at}/` }).end())
    const { reason } = setUp(() => Promise.resolve(['127.0.0.2', '127.0.0.1']))
    const asked: string[] = []
    const refusal = (address: string, port: number) => {
      asked.push(`${address}:${port}`)
      return asked.at(-1) === first.at ? undefined : 'it is elsewhere'
    }
    const target = `http://db.test:${first.port}/`
    expect(await reason(target, { refusal, followsRedirects: true })).toBe(
      `${target} is not called: it is elsewhere`,
    )
    expect(asked).toEqual([`127.0.0.2:${first.port}`, first.at, other.at])
    expect(other.sockets).toEqual([])
  })

  test('a lookup that hangs is not repeated, and the last address is used meanwhile', async () => {
    const { port } = await listen(createServer())
    let lookups = 0
    const { clock, probe } = setUp(() =>
      (lookups += 1) === 1 ? Promise.resolve(['127.0.0.1']) : new Promise(() => {}),
    )
    const target = `tcp://db.test:${port}`
    await probe(target)
    const later = Promise.all([probe(target), probe(target)])
    await clock.advance(1_000)
    expect(await later).toEqual([undefined, undefined])
    expect(lookups).toBe(2)
  })

  const failure = (code: string) => Object.assign(new Error('getaddrinfo'), { code })

  test('while the resolver fails, the last address is checked, and an unknown one has no result', async () => {
    const server = createServer()
    const { port } = await listen(server)
    let code: string | undefined
    const { faults, probe } = setUp(() =>
      code ? Promise.reject(failure(code)) : Promise.resolve(['127.0.0.1']),
    )
    const target = `tcp://db.test:${port}`
    await probe(target)
    code = 'EAI_AGAIN'
    expect(await probe(target)).toBeUndefined()
    expect(await probe(`tcp://new.test:${port}`)).toMatchObject({ isOwnFault: true })
    server.close()
    expect(await probe(target)).toEqual({ reason: expect.any(String), isClosed: true })
    code = 'ENOTFOUND'
    const reason = `${target} does not answer (ENOTFOUND)`
    expect(await probe(target)).toEqual({ reason, isClosed: false })
    expect(faults).toEqual(['resolver', 'resolver', 'resolver'])
  })

  test('a first lookup that hangs has no result, and its late answer counts', async () => {
    const rejects: ((error: Error) => void)[] = []
    const { clock, probe } = setUp(() => new Promise((_, reject) => rejects.push(reject)))
    const first = probe('tcp://db.test:1')
    await clock.advance(3_001)
    expect(await first).toMatchObject({ isOwnFault: true })
    rejects[0]?.(failure('ENOTFOUND'))
    await clock.advance(0)
    const second = probe('tcp://db.test:1')
    await clock.advance(1_000)
    expect(await second).toEqual({ reason: expect.stringContaining('ENOTFOUND'), isClosed: false })
  })
})

test('gRPC asks the health service', async () => {
  const raw = (bytes: Buffer) => bytes
  const long = 'x'.repeat(200)
  const Check = {
    path: '/grpc.health.v1.Health/Check',
    requestStream: false,
    responseStream: false,
    requestSerialize: raw,
    requestDeserialize: raw,
    responseSerialize: raw,
    responseDeserialize: raw,
  }
  const statuses: Record<string, number> = {
    '\n\0': 1,
    '\n\x08pay.Shop': 2,
    [`\n\xc8\x01${long}`]: 1,
  }
  const answer: grpc.handleUnaryCall<Buffer, Buffer> = ({ request }, reply) => {
    const status = statuses[request.toString('latin1')]
    if (status) reply(null, Buffer.from([8, status]))
    else reply({ code: grpc.status.NOT_FOUND, details: 'a secret' })
  }
  const server = new grpc.Server()
  onTestFinished(() => server.forceShutdown())
  const port = await new Promise((resolve) => {
    server.bindAsync('127.0.0.1:0', grpc.ServerCredentials.createInsecure(), (_, at) => resolve(at))
  })
  const target = `grpc://127.0.0.1:${String(port)}`
  const { reason } = setUp()
  expect(await reason(target)).toBe(`${target} has no gRPC health service`)
  server.addService({ Check }, { Check: answer })
  expect(await reason(target)).toBeUndefined()
  expect(await reason(`${target}/${long}`)).toBeUndefined()
  expect(await reason(`${target}/pay.Shop`)).toBe(`${target}/pay.Shop answers NOT_SERVING`)
  expect(await reason(`${target}/other`)).toBe(`${target}/other does not know this service`)
  const { at } = await web((_, response) => response.end())
  expect(await reason(`grpc://${at}`)).toContain(`grpc://${at} does not answer`)
})

describe('commands', () => {
  test('pass with the exit code 0, and publish no argument', async () => {
    const { reason } = setUp()
    const command = ['/bin/sh', '-c', 'exit $CODE'] as const
    expect(await reason({ command, variables: { CODE: '0' } })).toBeUndefined()
    expect(await reason({ command, variables: { CODE: '3' } })).toBe('the command sh exits with 3')
    expect(await reason({ command: ['/no/such', 'secret'] })).toBe(
      'the command such fails (ENOENT)',
    )
  })

  test.for([
    ['wait', 'the command sh fails (timeout after 3 s)'],
    ['exit 0', undefined],
  ])('the programs that a script has started end with it: %s', async ([last, says]) => {
    const folder = await mkdtemp(join(tmpdir(), 'rollcall-check-'))
    onTestFinished(() => rm(folder, { recursive: true }))
    const file = join(folder, 'pid')
    const { clock, reason } = setUp()
    const ended = reason({ command: ['/bin/sh', '-c', `sleep 60 & echo $! >$0; ${last}`, file] })
    const pid = await until(
      'the pid',
      async () => Number(await readFile(file, 'utf8')) || undefined,
    )
    if (says) await clock.advance(3_001)
    expect(await ended).toBe(says)
    const words = () => readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '')
    await until('its end', async () => (await words()) === '' || undefined)
  })
})

test.for([
  ['EMFILE', true],
  ['EADDRNOTAVAIL', true],
  ['ECONNRESET', undefined],
  ['EHOSTUNREACH', undefined],
] as const)('%s is a fault of the checker: %s', ([code, isOwnFault]) => {
  expect(problemOfError('it fails', Object.assign(new Error(code), { code })).isOwnFault).toBe(
    isOwnFault,
  )
})
