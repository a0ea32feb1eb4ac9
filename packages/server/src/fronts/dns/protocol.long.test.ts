import { createSocket } from 'node:dgram'
import { Resolver } from 'node:dns/promises'
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { systemClock } from '@rollcall/runtime'
import { encode, type Packet } from 'dns-packet'
import { rounds } from '@rollcall/runtime/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { soon } from '../../testing/soon.ts'
import { serveDns } from './index.ts'
import { QueryRate } from './responder.ts'
import { CONNECTIONS_MAX, IDLE_MS } from './tcp-connections.ts'
import {
  FAR,
  framed,
  optionsOf,
  queryOf,
  responseOf,
  setUpDns,
  type DnsHarness,
} from './testing/set-up.ts'

const WEB = '_web._tcp.service.rollcall'

function fill({ app }: DnsHarness, count: number): void {
  for (let n = 0; n < count; n += 1) {
    app.register({ id: `i${n}` }, { addresses: [`http://10.0.${n >> 8}.${n & 255}:80`] })
  }
}

test('fills a truncated response with as many records as fit', async () => {
  await using dns = await setUpDns({ answersMax: 4_096 })
  fill(dns, 500)
  const recordBytes = 42
  const cases = [
    [FAR, undefined, 512],
    [FAR, 100, 512],
    [FAR, 4_096, 1_232],
    ['127.0.0.1', 4_096, 4_096],
  ] as const
  for (const [source, size, maxBytes] of cases) {
    const message = await dns.responder.respond(queryOf(WEB, 'SRV', size), source, 'udp')
    expect(message?.length).toBeLessThanOrEqual(maxBytes)
    const { flag_tc: isTruncated, answers, additionals } = responseOf(message)
    const frameBytes = queryOf(WEB, 'SRV', size).length
    expect([isTruncated, answers.length]).toEqual([
      true,
      Math.floor((maxBytes - frameBytes) / recordBytes),
    ])
    expect(additionals.some(({ type }) => type === 'OPT')).toBe(size !== undefined)
  }
  const whole = dns.ask(WEB, 'SRV', { transport: 'tcp' })
  expect([whole.flag_tc, whole.answers.length]).toEqual([false, 500])
  expect(whole.additionals.every(({ name }) => name.endsWith('.addr.rollcall'))).toBe(true)
  expect(await dns.app.metrics.text()).toContain('rollcall_dns_truncated_total 4\n')
})

test('rejects what is no ordinary query, and never answers a response', async () => {
  await using dns = await setUpDns()
  const respond = (message: Buffer) => dns.responder.respond(message, FAR, 'udp')
  const question = { name: WEB, type: 'A' } as const
  const answer = (packet: Packet) =>
    responseOf(respond(encode({ questions: [question], ...packet })))
  const packets: Packet[] = [
    { questions: [] },
    { questions: [question, question] },
    { additionals: [optionsOf(512), optionsOf(512)] },
    { flags: 5 << 11 },
    { questions: [{ ...question, class: 'CH' }] },
    { questions: [{ name: 'rollcall', type: 'AXFR' }] },
    { questions: [{ name: '.', type: 'NS' }] },
  ]
  expect(packets.map((packet) => answer(packet).rcode)).toEqual([
    'FORMERR',
    'FORMERR',
    'FORMERR',
    'NOTIMP',
    'REFUSED',
    'REFUSED',
    'REFUSED',
  ])
  expect(answer({ additionals: [optionsOf(512, 1)] }).additionals).toMatchObject([
    { extendedRcode: 1, ednsVersion: 0 },
  ])
  expect(responseOf(respond(queryOf(WEB).subarray(0, -3))).rcode).toBe('FORMERR')
  expect(respond(encode({ type: 'response', questions: [question] }))).toBeUndefined()
  expect(respond(Buffer.alloc(11))).toBeUndefined()
})

test('answers any name and any damaged query without an error', async () => {
  await using dns = await setUpDns()
  fill(dns, 3)
  const word = fc.constantFrom(...'service node namespace addr env dc web _web _tcp _'.split(' '))
  const label = fc.oneof(word, fc.string({ unit: 'binary', minLength: 1, maxLength: 8 }))
  const name = fc.tuple(fc.array(label, { maxLength: 5 }), fc.constantFrom('rollcall', 'root'))
  const damage = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 3 })
  const property = fc.property(name, damage, ([labels, domain], bytes) => {
    const message = queryOf([...labels, domain].join('.'), 'SRV', 1_232)
    for (const [at, value] of bytes) message[at % message.length] = value
    const response = dns.responder.respond(message, FAR, 'udp')
    if (response) expect(responseOf(response).rcode).not.toBe('SERVFAIL')
    else expect(message.readUInt8(2)).toBeGreaterThan(127)
  })
  fc.assert(property, { numRuns: rounds(200, 1_000) })
})

test('limits the rate of each source, and leads it to TCP', async () => {
  await using dns = await setUpDns({ rate: 2 })
  fill(dns, 1)
  expect([dns.look(WEB), dns.look(WEB)]).toEqual(['10.0.0.0', '10.0.0.0'])
  expect(dns.ask(WEB)).toMatchObject({ flag_tc: true, answers: [] })
  expect(dns.responder.respond(queryOf(WEB), FAR, 'udp')).toBeUndefined()
  expect(dns.look(WEB, 'A', { source: '192.0.2.2' })).toBe('10.0.0.0')
  const overTcp = [1, 2, 3].map(() => dns.look(WEB, 'A', { transport: 'tcp' }))
  expect(overTcp).toEqual(['10.0.0.0', '10.0.0.0', 'REFUSED'])
  dns.app.run(1_000)
  expect(dns.look(WEB)).toBe('10.0.0.0')
  expect(await dns.app.metrics.text()).toContain(
    'rollcall_dns_queries_total{outcome="limited"} 3\n',
  )
})

test('answers 10,000 queries a second of a resolver, and any number from its own machine', async () => {
  await using dns = await setUpDns()
  fill(dns, 1)
  const query = queryOf(WEB)
  for (let n = 1; n < 10_000; n += 1) {
    for (const source of [FAR, '127.0.0.1']) void dns.responder.respond(query, source, 'udp')
  }
  const local = { source: '127.0.0.1' }
  const last = [dns.look(WEB), dns.look(WEB, 'A', local), dns.look(WEB, 'A', local)]
  expect(last).toEqual(['10.0.0.0', '10.0.0.0', '10.0.0.0'])
})

test('counts further sources together when it knows too many', () => {
  const rate = new QueryRate()
  for (let n = 0; n < 65_536; n += 1) rate.count(`s${n}`, 0)
  expect(['a', 'b', 'c', 's0'].map((source) => rate.count(source, 0))).toEqual([1, 2, 3, 2])
})

function serve({ options }: Pick<DnsHarness, 'options'>, port = 0): ReturnType<typeof serveDns> {
  return serveDns({ ...options, listenAt: { host: '127.0.0.1', port } })
}

/** Returns a connection that the server has accepted. */
async function served(port: number): Promise<Socket> {
  const socket = connect(port, '127.0.0.1').on('error', () => {})
  socket.write(framed(queryOf(WEB)))
  await once(socket, 'data')
  return socket
}

test('serves the resolver of Node.js over UDP, and over TCP after a truncation', async () => {
  await using dns = await setUpDns()
  fill(dns, 60)
  await using server = await serve({ options: { ...dns.options, clock: systemClock } })
  const resolver = new Resolver()
  resolver.setServers([`127.0.0.1:${server.port}`])
  expect(await resolver.resolve4('0a000005.addr.rollcall')).toEqual(['10.0.0.5'])
  expect(await resolver.resolveSrv(WEB)).toHaveLength(60)
  await expect(resolver.resolve6('web.service.rollcall')).rejects.toMatchObject({ code: 'ENODATA' })
  await expect(resolver.resolve4('x.service.rollcall')).rejects.toMatchObject({ code: 'ENOTFOUND' })
})

test('answers queries of one connection in order, however their bytes arrive', async () => {
  await using dns = await setUpDns()
  await using server = await serve(dns)
  const names = ['a', 'b', 'c'].map((name) => `${name}.rollcall`)
  const bytes = Buffer.concat(names.map((name) => framed(queryOf(name))))
  const socket = connect(server.port, '127.0.0.1')
  const chunks: Buffer[] = []
  socket.on('data', (chunk: Buffer) => chunks.push(chunk)).write(bytes.subarray(0, 35))
  await once(socket, 'data')
  await once(socket.end(bytes.subarray(35)), 'close')
  const all = Buffer.concat(chunks)
  const length = all.length / names.length
  const responses = names.map((_, n) => responseOf(all.subarray(n * length + 2)))
  expect(responses.map(({ questions }) => questions?.[0]?.name)).toEqual(names)
})

test('closes idle connections, the idlest at the limit, and all at the end', async () => {
  await using dns = await setUpDns()
  const open: Socket[] = []
  {
    await using server = await serve(dns)
    const idle = await served(server.port)
    await dns.app.clock.advance(IDLE_MS)
    await soon('the idle connection is closed', () => idle.closed)
    const oversized = await served(server.port)
    await once(oversized.end(Buffer.from([0xff, 0xff])), 'close')
    while (open.length <= CONNECTIONS_MAX) open.push(await served(server.port))
    await soon('the idlest connection is closed', () => open[0]?.closed === true)
    expect(open.filter(({ closed }) => closed)).toHaveLength(1)
  }
  await soon('all connections are closed', () => open.every(({ closed }) => closed))
})

test('answers more clients than it has TCP connections, if they all ask at once', async () => {
  await using dns = await setUpDns()
  await using server = await serve(dns)
  const ask = () =>
    new Promise<boolean>((resolve) => {
      const socket = connect(server.port, '127.0.0.1').on('error', () => {})
      socket.once('data', () => resolve(true)).once('close', () => resolve(false))
      socket.write(framed(queryOf(WEB)))
    })
  const answered = await Promise.all(Array.from({ length: CONNECTIONS_MAX + 100 }, ask))
  expect(answered.filter((isAnswered) => !isAnswered)).toEqual([])
})

test('names the option if the port is in use for UDP or TCP, and keeps neither', async () => {
  await using dns = await setUpDns()
  const first = await serve(dns)
  const message = `Cannot listen on 127.0.0.1:${first.port}: another process uses the port; stop it, or choose another port with --dns.`
  await expect(serve(dns, first.port)).rejects.toThrow(message)
  await first[Symbol.asyncDispose]()
  const udp = createSocket('udp4').bind(first.port, '127.0.0.1')
  await once(udp, 'listening')
  await expect(serve(dns, first.port)).rejects.toThrow(message)
  await once(udp.close(), 'close')
  await using again = await serve(dns, first.port)
  expect(again.port).toBe(first.port)
})
