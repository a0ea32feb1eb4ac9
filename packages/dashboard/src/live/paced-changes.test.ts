import { expect, onTestFinished, test, vi } from 'vitest'
import { PacedChanges } from './paced-changes.ts'

function setUp() {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const sent: string[] = []
  const paced = new PacedChanges<string>({ size: 50_000 }, (changes) => sent.push(changes.join('')))
  for (const change of ['a', 'b', 'c']) paced.add([change])
  return { paced, sent }
}

test('sends the first change at once, and later ones together after the pause', () => {
  const { sent } = setUp()
  vi.advanceTimersByTime(1_999)
  expect(sent).toEqual(['a'])
  vi.advanceTimersByTime(1)
  expect(sent).toEqual(['a', 'bc'])
})

test('sends no event for dropped changes, and the next change after a quiet pause at once', () => {
  const { paced, sent } = setUp()
  paced.clear()
  vi.advanceTimersByTime(2_000)
  paced.add(['d'])
  expect(sent).toEqual(['a', 'd'])
})
