import { expect, test } from 'vitest'
import { BacklogShare } from './backlog.ts'

const MIB = 1_024 ** 2

function setUp(memoryBytes: number) {
  const makeRoom = (bytes: number): boolean => backlog.bytes + bytes <= memoryBytes
  const backlog = { maxBytes: 256 * MIB, memory: { makeRoom }, bytes: 0 }
  const [first, second] = [new BacklogShare(backlog), new BacklogShare(backlog)]
  const tick = (count: number) => {
    for (let n = 0; n < count; n += 1) first.tick()
  }
  return { first, second, tick }
}

test('a node without memory serves small calls, and large calls of one client at a time', () => {
  const { first, second, tick } = setUp(0)
  expect(first.hasRoom(MIB)).toBe(true)
  first.set(MIB)
  tick(3)
  expect([first.hasRoom(2 * MIB), first.isHoarding]).toEqual([true, false])
  expect([second.hasRoom(65_536), second.hasRoom(65_537)]).toEqual([true, false])
})

test('a connection needs room only for its growth', () => {
  const { first, second } = setUp(3 * MIB)
  first.set(MIB)
  second.set(MIB)
  expect([first.hasRoom(2 * MIB), first.hasRoom(3 * MIB)]).toEqual([true, false])
})

test.for([
  [5 * MIB, true],
  [6 * MIB, false],
] as const)('with %i bytes of memory, a slow client hoards: %s', ([memoryBytes, isHoarding]) => {
  const { first, second, tick } = setUp(memoryBytes)
  first.set(MIB)
  second.set(MIB)
  tick(2)
  expect(first.isHoarding).toBe(false)
  tick(1)
  expect(first.isHoarding).toBe(isHoarding)
})
