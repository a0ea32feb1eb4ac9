import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { systemClock } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { planCheck } from './plan.ts'
import { Prober } from './prober.ts'

test.for<[string, string | undefined]>([
  ['HTTP/1.0 204\n\n', undefined],
  ['HTTP/1.1 103 Early Hints\r\nlink: a\r\n\r\nHTTP/1.1 200 OK\r\n\r\n', undefined],
  ['HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 503 No\r\n\r\n', 'answers 503'],
  ['HTTP/1.1 2000 OK\r\n\r\n', 'does not answer (not HTTP)'],
  [`HTTP/1.1 200 OK\r\na: ${'b'.repeat(20_000)}\r\n\r\n`, 'does not answer (not HTTP)'],
  ['HTTP/1.1 200 OK\r\n', 'does not answer (ECONNRESET)'],
])('reads the head of answer %#', async ([answer, says]) => {
  await using server = createServer((socket) => {
    socket.once('data', () => socket.end(answer))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const target = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
  const problem = await new Prober(systemClock).probe(planCheck({ target }, undefined))
  expect(problem?.reason.replace(`${target} `, '')).toBe(says)
})
