import { expect, test } from 'vitest'
import { EventReader } from './event-reader.ts'

const HEAD = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n'
const chunk = (text: string): string => `${text.length.toString(16)}\r\n${text}\r\n`

function eventsIn(...parts: readonly string[]): string[] {
  const events: string[] = []
  const reader = new EventReader((event) => events.push(event))
  for (const part of parts) reader.feed(Buffer.from(part))
  return events
}

test('finds the same events wherever chunks and packets end', () => {
  const chunks = ['retry: 1000\n\nevent: snapshot\nda', 'ta: 1\n', '\ndata: 2\n\ndata: 3']
  const stream = HEAD + chunks.map(chunk).join('')
  for (let at = 0; at < stream.length; at += 1) {
    const events = eventsIn(stream.slice(0, at), stream.slice(at))
    expect(events).toEqual(['retry: 1000', 'event: snapshot\ndata: 1', 'data: 2'])
  }
})

test('throws if the server refuses or ends the stream', () => {
  expect(() => eventsIn('HTTP/1.1 503 Service Unavailable\r\n\r\n')).toThrow('503')
  expect(() => eventsIn(HEAD, chunk(''))).toThrow('ended')
})
