import { expect, test } from 'vitest'
import { eventsOf } from './events.ts'

test('reads the fields of complete events, and ignores other blocks', () => {
  const text =
    'retry: 1000\n\n: a comment\n\nid: a.1\nevent: kv\ndata: 7\n\nevent: ping\ndata: {}\n\ndata: 8\n'
  expect(eventsOf(text)).toEqual([
    { event: 'kv', data: '7', id: 'a.1' },
    { event: 'ping', data: '{}' },
  ])
})

test('rejects what a node must not send', () => {
  expect(() => eventsOf('other: 1\n\n')).toThrow('other')
  expect(() => eventsOf('data: 1\ndata: 2\n\n')).toThrow('several lines')
})
