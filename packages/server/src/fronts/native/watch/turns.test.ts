import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { Turns } from './turns.ts'

/** Runs workers with these numbers of steps of 4 ms each. Returns the steps of each turn. */
async function work(workers: Readonly<Record<string, number>>): Promise<string> {
  const clock = new FakeClock()
  let done = ''
  const turns = new Turns({
    monotonicMs: () => clock.monotonicMs(),
    after: (ms, act) =>
      clock.after(ms, () => {
        done += ' '
        act()
      }),
  })
  const goOn = (name: string, left: number) => {
    for (let at = left; at > 0; at -= 1) {
      if (!turns.mayGoOn(() => goOn(name, at))) return
      done += name
      clock.stall(4)
    }
  }
  for (const [name, steps] of Object.entries(workers)) goOn(name, steps)
  await clock.advance(100)
  return done
}

test('runs short work at once', async () => {
  expect(await work({ a: 1, b: 1 })).toBe('ab ')
})

test('divides long work into turns, in order', async () => {
  expect(await work({ a: 4, b: 2, c: 1 })).toBe('aaa abb c ')
})
