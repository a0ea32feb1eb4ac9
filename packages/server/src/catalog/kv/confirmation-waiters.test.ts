import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { ConfirmationWaiters } from './confirmation-waiters.ts'

function setUp() {
  const clock = new FakeClock()
  const stopping = new AbortController()
  const attempts: ((isConfirmed: boolean) => void)[] = []
  const confirm = () => new Promise<boolean>((resolve) => attempts.push(resolve))
  const waiters = new ConfirmationWaiters({ confirm, clock, stopping: stopping.signal })
  const called: string[] = []
  const add = (name: string) => waiters.add(() => called.push(name))
  const endAttempt = async (isConfirmed: boolean) => {
    attempts.at(-1)?.(isConfirmed)
    await clock.advance(0)
  }
  return { clock, stopping, attempts, called, add, endAttempt }
}

test('waiters share the attempts, and are called once after the first success', async () => {
  const { clock, attempts, called, add, endAttempt } = setUp()
  add('a')
  add('b')
  await clock.advance(500)
  await endAttempt(false)
  expect(called).toEqual([])

  await clock.advance(500)
  await endAttempt(true)
  await clock.advance(10_000)
  expect(called).toEqual(['a', 'b'])
  expect(attempts).toHaveLength(2)
})

test('a waiter that arrives during an attempt waits for the next attempt', async () => {
  const { clock, called, add, endAttempt } = setUp()
  add('early')
  await clock.advance(500)
  add('late')
  await endAttempt(true)
  expect(called).toEqual(['early'])

  await clock.advance(500)
  await endAttempt(true)
  expect(called).toEqual(['early', 'late'])
})

test('a waiter that is cancelled during an attempt is not called', async () => {
  const { clock, called, add, endAttempt } = setUp()
  const cancel = add('cancelled')
  add('kept')
  await clock.advance(500)
  cancel()
  await endAttempt(true)
  expect(called).toEqual(['kept'])
})

test('attempts pause without waiters, resume for a new waiter, and end when the node stops', async () => {
  const { clock, stopping, attempts, add, endAttempt } = setUp()
  add('cancelled')()
  await clock.advance(10_000)
  expect(attempts).toHaveLength(0)

  add('new')
  await clock.advance(500)
  await endAttempt(false)
  stopping.abort()
  await clock.advance(10_000)
  expect(attempts).toHaveLength(1)
})
