import { expect, test } from 'vitest'
import { parsePlainHead } from './plain-head.ts'

const PUT = ['PUT /a?b=1 HTTP/1.1', 'Host: node']

function headOf(...lines: string[]): Buffer {
  return Buffer.from(`${lines.join('\r\n')}\r\n\r\n`)
}

test('finds the body of a request, and the start of the next request', () => {
  const head = headOf(...PUT, 'Content-Length:  2 ')

  expect(parsePlainHead(Buffer.concat([head, Buffer.from('{}'), head]))).toEqual({
    method: 'PUT',
    url: '/a?b=1',
    headers: { host: 'node', 'content-length': '2' },
    bodyAt: head.length,
    endAt: head.length + 2,
    keepsAlive: true,
  })
})

test.each([
  'Transfer-Encoding: chunked',
  'Upgrade: websocket',
  'Connection: keep-alive, te',
  'Content-Length: -1',
  'Content-Length: 1e3',
  'Content-Length : 1',
  'Content-Length: 1\r\ncontent-length: 2',
  'Authorization: a\r\nAuthorization: b',
  'Accept: a\r\n b',
  'Accept: a\nVia: b',
  'Accept: é',
])("leaves a request with %j to Node's parser", (header) => {
  expect(parsePlainHead(headOf(...PUT, header))).toBeUndefined()
})

test('does not parse a head that is incomplete, too long, or without a host', () => {
  expect(parsePlainHead(headOf(...PUT).subarray(0, -1))).toBeUndefined()
  expect(parsePlainHead(headOf(...PUT, `Accept: ${'a'.repeat(8_192)}`))).toBeUndefined()
  expect(parsePlainHead(headOf('GET / HTTP/1.1'))).toBeUndefined()
})

test('joins the headers of several proxies in order', () => {
  const head = headOf(...PUT, 'X-Forwarded-For: 10.0.0.1', 'X-Forwarded-For: 10.0.0.2')

  expect(parsePlainHead(head)?.headers['x-forwarded-for']).toBe('10.0.0.1, 10.0.0.2')
})

test('the Connection header overrides the default of the HTTP version', () => {
  expect(parsePlainHead(headOf('GET / HTTP/1.0'))?.keepsAlive).toBe(false)
  expect(parsePlainHead(headOf('GET / HTTP/1.0', 'Connection: Keep-Alive'))?.keepsAlive).toBe(true)
  expect(parsePlainHead(headOf(...PUT, 'Connection: close'))?.keepsAlive).toBe(false)
})

test('two callers that repeat the same read keep their own tokens', () => {
  for (const token of ['ann', 'ann', 'bob', 'bob', 'ann']) {
    const head = headOf('GET / HTTP/1.1', 'Host: node', `Authorization: ${token}`)

    expect(parsePlainHead(head)?.headers.authorization).toBe(token)
  }
})
