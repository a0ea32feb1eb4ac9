import { expect, onTestFinished, test, vi } from 'vitest'
import { systemClock } from './clock.ts'

const DAY_MS = 86_400_000

test('waits for longer than one timer can, and can be cancelled all the time', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const calls: string[] = []
  systemClock.after(60 * DAY_MS, () => calls.push('kept'))
  const cancel = systemClock.after(60 * DAY_MS, () => calls.push('cancelled'))

  vi.advanceTimersByTime(60 * DAY_MS - 1)
  expect(calls).toEqual([])
  cancel()
  vi.advanceTimersByTime(1)

  expect(calls).toEqual(['kept'])
})
