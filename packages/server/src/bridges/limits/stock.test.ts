import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { accessText, ChangingAccess } from '../../testing/security/access.ts'
import { Stock } from './stock.ts'

function writerOf(prefix: string) {
  const { current } = new ChangingAccess(
    accessText({ p: [{ area: 'keys', prefix, may: 'write' }] }),
  )
  return current.principals.get('p')?.rights ?? expect.unreachable()
}

/** The plane has one byte under each of the names `a1`, `a2` and `b`. */
function setUp({ stepMs }: { stepMs: number }) {
  const clock = new FakeClock()
  const calls: string[] = []
  const source = {
    *census(add: (name: string, amount: number) => void) {
      for (const name of ['a1', 'a2', 'b']) {
        calls.push(name)
        add(name, 1)
        clock.stall(stepMs)
        yield 64
      }
    },
    endCensus: () => void calls.push('end'),
  }
  return { clock, calls, stock: new Stock('keys', source, clock) }
}

test('walks the plane again only for other rights, and not at all without any', () => {
  const { stock, calls } = setUp({ stepMs: 0 })
  const walkFor = (...prefixes: string[]) => {
    stock.follow(prefixes.map(writerOf))
    expect(stock.isComplete).toBe(true)
    return calls.splice(0).join(' ')
  }
  expect(walkFor()).toBe('')
  expect(walkFor('a', 'b')).toBe('end a1 a2 b')
  expect(walkFor('b', 'a', 'a')).toBe('')
  expect(walkFor('a', 'c')).toBe('end a1 a2 b')
  expect(walkFor('a')).toBe('end a1 a2 b')
  expect([stock.of(writerOf('a')), stock.of(writerOf('b'))]).toEqual([2, 0])
  expect(walkFor()).toBe('end')
})

test('a long count works in slices, and a new count ends it', async () => {
  const { stock, calls, clock } = setUp({ stepMs: 10 })
  stock.follow([writerOf('a')])
  expect([stock.isComplete, stock.of(writerOf('a'))]).toEqual([false, 1])
  stock.follow([writerOf('')])
  await clock.advance(100)
  expect([stock.isComplete, stock.of(writerOf(''))]).toEqual([true, 3])
  expect(calls).toEqual(['end', 'a1', 'end', 'a1', 'a2', 'b'])
})
