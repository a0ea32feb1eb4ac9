import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { DeliveryProgress } from './delivered.ts'

function setUp() {
  const clock = new FakeClock()
  const delivered = new DeliveryProgress(clock)
  const closing = new AbortController()
  const ask = (revision: number) => {
    const asked: { answer?: boolean } = {}
    void delivered.includes(revision, closing.signal).then((answer) => {
      asked.answer = answer
    })
    return asked
  }
  return { clock, delivered, closing, ask }
}

test('waits for a late watch while only the catalog writes to the etcd', async () => {
  const { clock, delivered, ask } = setUp()
  delivered.record(7, 6)
  const [known, late] = [ask(7), ask(8)]
  await clock.advance(400)
  expect([known.answer, late.answer]).toEqual([true, undefined])
  delivered.record(8, 7)
  await clock.advance(2)
  expect(late.answer).toBe(true)
})

test('gives up early once a revision was missing', async () => {
  const { clock, delivered, ask } = setUp()
  const first = ask(8)
  await clock.advance(500)
  expect(first.answer).toBe(false)
  delivered.record(9, 7)
  const second = ask(10)
  await clock.advance(20)
  expect(second.answer).toBe(false)
})

test('does not wait while the engine closes', async () => {
  const { clock, closing, ask } = setUp()
  const asked = ask(1)
  closing.abort()
  await clock.advance(0)
  expect(asked.answer).toBe(false)
})
