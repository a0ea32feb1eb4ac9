import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { PacedMessages } from './paced-messages.ts'

function setUp() {
  const received: string[] = []
  const source = {
    isPaused: false,
    pause: () => void (source.isPaused = true),
    resume: () => void (source.isPaused = false),
  }
  const paced = new PacedMessages(source, (text) => void received.push(text.trim()))
  const add = (name: string, bytes = 0) => paced.add(Buffer.from(name.padEnd(bytes)))
  return { received, source, paced, add }
}

test('passes on one large message in each turn, with the short ones before it', async () => {
  const { received, source, add } = setUp()
  add('ack 1')
  add('batch 1', 100_000)
  expect(source.isPaused).toBe(false)
  add('ack 2')
  add('batch 2', 100_000)
  add('batch 3', 100_000)
  expect([received, source.isPaused]).toEqual([['ack 1', 'batch 1'], true])
  await nextTurn()
  expect([received.slice(2), source.isPaused]).toEqual([['ack 2', 'batch 2'], true])
  await nextTurn()
  expect([received.slice(4), source.isPaused]).toEqual([['batch 3'], false])
  await nextTurn()
  add('ack 3')
  expect(received.at(-1)).toBe('ack 3')
})

test('passes on 64 short messages in a turn', async () => {
  const { received, add } = setUp()
  const names = Array.from({ length: 130 }, (_, at) => `ack ${at}`)
  for (const name of names) add(name)
  expect(received).toHaveLength(64)
  await nextTurn()
  expect(received).toHaveLength(128)
  await nextTurn()
  expect(received).toEqual(names)
})

test('passes on the waiting messages once at the end of the channel', async () => {
  const { received, paced, add } = setUp()
  add('batch', 100_000)
  add('goodbye')
  paced.flush()
  expect(received).toEqual(['batch', 'goodbye'])
  await nextTurn()
  expect(received).toHaveLength(2)
})
