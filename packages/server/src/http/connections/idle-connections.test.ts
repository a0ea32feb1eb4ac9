import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { IdleConnections, type Use } from './idle-connections.ts'

/** A connection is named by the letter of its address and a number. */
function setUp({ scanMs = 0 } = {}) {
  const clock = new FakeClock()
  clock.stall(60_000)
  const uses = new Map<string, Use>()
  const all: { name: string; from: string; openedMs: number; useOf(): Use | undefined }[] = []
  const idle = new IdleConnections(() => {
    clock.stall(scanMs)
    return all
  }, clock)
  const open = (use: Use, names: string) => {
    for (const name of names.split(' ')) {
      uses.set(name, use)
      const openedMs = clock.monotonicMs()
      all.push({ name, from: name.charAt(0), openedMs, useOf: () => uses.get(name) })
    }
  }
  const close = (max = Number.POSITIVE_INFINITY) => {
    const closed: string[] = []
    for (let next; closed.length < max && (next = idle.next());) {
      uses.delete(next.name)
      closed.push(next.name)
    }
    return closed.join(' ')
  }
  return { clock, uses, open, close }
}

test.for([0, 1])('the address with the most idle connections loses its oldest (%i)', (scanMs) => {
  const { open, close } = setUp({ scanMs })
  open('busy', 'a1 a2 a3 a4 a5')
  open('peer', 'p1')
  open('idle', 'a6 b1 c1 c2 c3')
  expect(close()).toBe('c1 c2 a6 b1 c3')
})

test('new connections without a request go last, and each address keeps two for a second', () => {
  const { clock, open, close } = setUp()
  open('opening', 'a1 a2 a3 a4 b1')
  open('idle', 'c1')
  expect(close()).toBe('c1 a1 a2')
  clock.stall(999)
  expect(close()).toBe('')
  clock.stall(1)
  expect(close()).toBe('a3 a4 b1')
})

test('a long scan is not repeated at once, and its result is checked before each close', () => {
  const { clock, uses, open, close } = setUp({ scanMs: 10 })
  open('idle', 'a1 a2 a3')
  expect(close(1)).toBe('a1')
  uses.set('a2', 'busy')
  open('idle', 'b1')
  clock.stall(199)
  expect(close()).toBe('a3')
  clock.stall(1)
  expect(close()).toBe('b1')
})
