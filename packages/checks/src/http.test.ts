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
  [`HTTP/1.1 200 OK\r\na: ${'b'.repeat(20_000)}\r\n\r\n`, undefined],
  [`HTTP/1.1 503 No\r\n${'set-cookie: a\r\n'.repeat(20_000)}\r\n`, 'answers 503'],
  [
    `HTTP/1.1 302 Found\r\na: ${'b'.repeat(200_000)}\r\nLocation: /b\r\n\r\n`,
    'answers 302, and redirects are not followed',
  ],
  [
    `HTTP/1.1 200 OK\r\na: ${'b'.repeat(1_200_000)}`,
    'does not answer (more than 1 MiB of headers)',
  ],
  ['SSH-2.0', 'does not answer (not HTTP)'],
  ['HTTP/1.1 200 OK\r\n', 'does not answer (ECONNRESET)'],
])('reads the head of answer %#', async ([answer, says]) => {
  await using server = createServer((socket) => {
    socket.on('error', () => {}).once('data', () => socket.end(answer))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const target = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
  const problem = await new Prober(systemClock).probe(planCheck({ target }, undefined))
  expect(problem?.reason.replace(`${target} `, '')).toBe(says)
})

test('sends the user and password of a URL to its own server only, and shows neither', async () => {
  const heard: (string | undefined)[] = []
  const listen = async (answer: () => string) => {
    const server = createServer((socket) => {
      socket.once('data', (head) => {
        heard.push(/^authorization: (.*)\r/im.exec(String(head))?.[1])
        socket.end(`HTTP/1.1 ${answer()}\r\n\r\n`)
      })
    }).listen(0, '127.0.0.1')
    await once(server, 'listening')
    return Object.assign(server, { at: `127.0.0.1:${(server.address() as AddressInfo).port}` })
  }
  await using other = await listen(() => '401')
  await using own = await listen(() => `302\r\nlocation: ${heard[1] ? `//${other.at}` : '/b'}`)
  const check = planCheck({ target: `http://me:p%40ß%@${own.at}/a` }, undefined)
  const problem = await new Prober(systemClock).probe(check, { followsRedirects: true })
  const basic = `Basic ${Buffer.from('me:p@ß%').toString('base64')}`
  expect(heard).toEqual([basic, basic, undefined])
  expect(problem?.reason).toBe(`http://${own.at}/a answers 401`)
})
