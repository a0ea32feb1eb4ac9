import { expect, test } from 'vitest'
import { answerIn } from './http-answer.ts'

test.each([
  ['no length', 'HTTP/1.1 200 OK\r\nConnection: close\r\n\r\né', 'é'],
  ['too short a length', 'HTTP/1.0 200 OK\r\nContent-Length: 1\r\n\r\né', 'é'],
  [
    'chunks',
    'HTTP/1.1 200 \r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n2\r\né\r\n0\r\n\r\n',
    'aé',
  ],
  ['a missing end', 'HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n[]', undefined],
  ['a missing chunk', 'HTTP/1.1 200 \r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n', undefined],
  ['another protocol', '-ERR unknown\r\n\r\n', undefined],
])('reads an answer with %s', (_, bytes, text) => {
  expect(answerIn(Buffer.from(bytes))?.text).toBe(text)
})

test('reads the Latin-1 of a servlet container', () => {
  const textOf = (head: string) => answerIn(Buffer.from(`${head}\r\n\r\ncafé`, 'latin1'))?.text
  expect(textOf('HTTP/1.1 200 \r\nDate: today')).toBe('café')
  expect(textOf('HTTP/1.1 200 OK')).toBe('caf\uFFFD')
})
