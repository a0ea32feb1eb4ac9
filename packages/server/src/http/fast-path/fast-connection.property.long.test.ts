/** `FUZZ_RUNS=1000000` makes this a long fuzzing run, and `FUZZ_SEED` replays a failure. */

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { Duplex } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { rounds, FakeClock, testSeed } from '@rollcall/runtime/testing'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { createMetrics } from '../../telemetry/index.ts'
import { ConnectionRoom } from '../connections/connection-room.ts'
import { createHttpServer, type HttpServerOptions } from '../http-server.ts'

const RUNS = Number(process.env['FUZZ_RUNS'] ?? rounds(500, 3_000))
const SEED = Number(process.env['FUZZ_SEED'] ?? testSeed())

const GET = 'GET /fast HTTP/1.1\r\nHost: x\r\n\r\n'
const HARMLESS = ['Accept: */*', 'Via: a', 'Via:b ', 'X-Empty:', 'Connection: keep-alive']
const ODD = [
  ...['close', 'upgrade', 'close, keep-alive', ''].map((value) => `Connection: ${value}`),
  ...['0', '3', '03', '+3', '3, 3', '3 ', '\t3', ''].map((value) => `Content-Length: ${value}`),
  ...['chunked', 'identity', 'gzip, chunked', ''].map((value) => `Transfer-Encoding: ${value}`),
  'Content-Length : 3',
  'Content_Length: 3',
  'Proxy-Connection: close',
  'Upgrade: h2c',
  'Host: y',
  ' folded',
  'X: \u00e4',
  'X: a\nContent-Length: 3',
  '__proto__: a',
  ': a',
  'Expect: 100-continue',
  'Expect: more',
]
const NOISE = ['', '\r', '\n', '\r\n', '\r\n\r\n', ' ', '\t', '\0', ':', '0', '\u00ff', '\u0016']

function mostly<T>(usual: fc.Arbitrary<T>, rare: fc.Arbitrary<T>): fc.Arbitrary<T> {
  return fc.oneof({ arbitrary: usual, weight: 6 }, rare)
}

const request = fc
  .record({
    method: fc.constantFrom('GET', 'POST', 'PUT', 'HEAD'),
    url: fc.constantFrom('/fast', '/fast?a=b', '/later', '/declined', '/fails', '/rare', '/rare'),
    version: mostly(fc.constant('1.1'), fc.constantFrom('1.0', '1.2')),
    lines: fc.array(mostly(fc.constantFrom(...HARMLESS), fc.constantFrom(...ODD)), {
      maxLength: 2,
    }),
    body: fc.constantFrom('', '', 'abc', '\r\n\r\n', GET, `a\r\n\r\n${GET}`),
    isChunked: mostly(fc.constant(false), fc.constant(true)),
  })
  .map(({ method, url, version, lines, body, isChunked }) => {
    const head = [`${method} ${url} HTTP/${version}`, 'Host: x', ...lines].join('\r\n')
    if (body === '') return `${head}\r\n\r\n`
    if (!isChunked) return `${head}\r\nContent-Length: ${body.length}\r\n\r\n${body}`
    const chunks = `${body.length.toString(16)}\r\n${body}\r\n0\r\n\r\n`
    return `${head}\r\nTransfer-Encoding: chunked\r\n\r\n${chunks}`
  })

const damaged = fc
  .tuple(request, fc.nat(), fc.nat(2), fc.constantFrom(...NOISE))
  .map(([text, place, removed, noise]) => {
    const at = place % text.length
    return text.slice(0, at) + noise + text.slice(at + removed)
  })

/** `|` ends a chunk: between requests, after empty lines, or anywhere. */
const chunked = fc
  .tuple(mostly(request, damaged), fc.nat(3), fc.nat(), fc.boolean())
  .map(([text, how, place, isLast]) => {
    const at = place % text.length
    const cut = [text.replaceAll('\r\n\r\n', '$&|'), `${text.slice(0, at)}|${text.slice(at)}`]
    return (cut[how] ?? text) + (isLast ? '|' : '')
  })

interface Seen {
  readonly head: string
  body: string
  readonly isLast: boolean
  readonly isComplete: () => boolean
}

class MemorySocket extends Duplex {
  override _read(): void {}
  override _write(_bytes: Buffer, _encoding: string, done: () => void): void {
    done()
  }
  setTimeout(): void {}
  destroySoon(): void {
    this.end()
  }
}

function headOf({ method, url, headers }: Pick<IncomingMessage, 'method' | 'url' | 'headers'>) {
  return `${method} ${url} ${JSON.stringify(headers)}`
}

function answer(asked: IncomingMessage, response: ServerResponse): void {
  const end = () => response.setHeader('content-length', 0).end()
  asked.resume().read(0)
  // After an early answer, only the framing keeps the rest of the body from the fast path.
  if (asked.url === '/rare' && response.shouldKeepAlive) end()
  else asked.once('end', end)
}

/** Notes each request that the parser of a server finds. */
function watch(server: Server, seen: Seen[]): Server {
  const note = (asked: IncomingMessage, { shouldKeepAlive }: ServerResponse) => {
    const isRefused = asked.headersDistinct['host']?.length !== 1 || 'expect' in asked.headers
    // Node.js drops the rest of the chunk after an upgrade that it ignores.
    const isUpgrade = 'upgrade' in asked.headers && /upgrade/.test(asked.headers.connection ?? '')
    const isLast = !shouldKeepAlive || isRefused || isUpgrade
    // The node may refuse a request before its body.
    const isComplete = () => asked.complete && !isRefused
    const one = { head: headOf(asked), body: '', isLast, isComplete }
    seen.push(one)
    const push = asked.push.bind(asked)
    asked.push = (bytes: Buffer | null) => {
      one.body += bytes?.toString('latin1') ?? ''
      return push(bytes)
    }
  }
  for (const event of ['request', 'checkContinue', 'checkExpectation']) {
    server.prependListener(event, note)
  }
  return server
}

/** Returns the complete requests, up to the first one after which a server may close. */
async function requestsIn(chunks: readonly string[], server: Server, seen: Seen[]) {
  seen.length = 0
  const socket = new MemorySocket()
  server.emit('connection', socket)
  for (const chunk of chunks) {
    socket.push(Buffer.from(chunk, 'latin1'))
    await nextTurn()
  }
  const last = seen.findIndex(({ isLast }) => isLast)
  const found = seen.slice(0, last < 0 ? undefined : last + 1)
  const requests = found.filter(({ isComplete }) => isComplete())
  socket.destroy()
  return requests.map(({ head, body }) => [head, body])
}

test(
  `finds the same requests as Node's parser alone (seed ${SEED})`,
  { timeout: 60_000 + RUNS },
  async () => {
    const seen: Seen[] = []
    let fast = 0
    const accept: HttpServerOptions['accept'] = (head) => {
      if (head.url === '/rare' || 'expect' in head.headers || !('host' in head.headers))
        return undefined
      return (bytes) => {
        if (head.url === '/declined') return undefined
        if (head.url === '/fails') return Promise.reject(new Error('on purpose'))
        fast += 1
        const body = bytes?.toString('latin1') ?? ''
        const isLast = !head.keepsAlive
        seen.push({ head: headOf(head), body, isLast, isComplete: () => true })
        return head.url === '/later' ? Promise.resolve('answer') : 'answer'
      }
    }
    const log = { debug() {}, info() {}, warn() {}, error() {} }
    const clock = new FakeClock()
    let hasTime = true
    const order = { accepted() {}, hasTime: () => hasTime, queue: queueMicrotask, lastTurnMs: 0 }
    const room = new ConnectionRoom({
      max: Infinity,
      metrics: createMetrics({ ofProcess: false }),
      clock,
      log,
    })
    const limits = {
      room,
      requestBodies: { count() {} },
      unread: { track: () => () => {} },
      order,
      stuckAfterMs: 0,
      sinceStallMs: () => Infinity,
    }
    const options = {
      ...limits,
      node: 'a',
      peers: [],
      classOf: () => 'ordinary' as const,
      clock,
      log,
      accept,
    }
    const both = watch(createHttpServer({ ...options, answerWireError() {} }, answer), seen)
    const alone = watch(createServer({ requireHostHeader: false }, answer), seen)
    const property = fc.asyncProperty(
      fc.array(chunked, { maxLength: 8 }),
      fc.boolean(),
      async (texts, isIdle) => {
        hasTime = isIdle
        const chunks = texts.join('').split('|').filter(Boolean)
        expect(await requestsIn(chunks, both, seen)).toEqual(await requestsIn(chunks, alone, seen))
      },
    )
    await fc.assert(property, { numRuns: RUNS, seed: SEED })
    expect(fast).toBeGreaterThan(RUNS / 10)
  },
)
