import { expect, test } from 'vitest'
import { PrefixListeners } from './prefix-listeners.ts'

test('finds each prefix of a key, and no other', () => {
  const listeners = new PrefixListeners<string>()
  for (const prefix of ['', 'a', 'a/b', 'a/c', 'b']) listeners.add(prefix, () => {})
  expect(listeners.prefixesOf('a/b/c')).toEqual(['', 'a', 'a/b'])
  expect(listeners.prefixesOf('c')).toEqual([''])
})

test('a removed listener gets no more messages, even if it is removed during a notification', () => {
  const listeners = new PrefixListeners<string>()
  const received: string[] = []
  const off = { second: () => {} }
  listeners.add('a', (message) => {
    received.push(`first ${message}`)
    off.second()
  })
  off.second = listeners.add('a', (message) => received.push(`second ${message}`))
  listeners.notify('a', '1')
  listeners.notify('a', '2')
  expect(received).toEqual(['first 1', 'first 2'])
})

test('a listener that is added during a notification gets the next message first', () => {
  const listeners = new PrefixListeners<string>()
  const received: string[] = []
  let isFirst = true
  listeners.add('a', () => {
    if (isFirst) listeners.add('a', (message) => received.push(message))
    isFirst = false
  })
  listeners.notify('a', '1')
  listeners.notify('a', '2')
  expect(received).toEqual(['2'])
})

test('a function that is added twice is called twice, and removed one at a time', () => {
  const listeners = new PrefixListeners<string>()
  const received: string[] = []
  const listener = (message: string) => received.push(message)
  const first = listeners.add('a', listener)
  const second = listeners.add('a', listener)
  listeners.notify('a', '1')
  expect(received).toEqual(['1', '1'])
  first()
  first()
  listeners.notify('a', '2')
  expect(received).toEqual(['1', '1', '2'])
  second()
  expect(listeners.isEmpty).toBe(true)
  expect(listeners.prefixesOf('a')).toEqual([])
})
