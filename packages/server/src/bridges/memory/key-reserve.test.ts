import { expect, test } from 'vitest'
import { KeyReserve } from './key-reserve.ts'

/** A key of 976 bytes costs 2,000, so one folder of one principal has room for 32 keys. */
const [KEY_BYTES, MAX_BYTES] = [976, 125_000]

function setUp() {
  const view = { isBehind: false }
  const reserve = new KeyReserve(view)
  const sizes = new Map<string, number>()
  const begin = (principal: string, names: readonly string[], bytes = KEY_BYTES) => {
    const keys = names.map((name) => ({ name, bytes, currentBytes: () => sizes.get(name) ?? 0 }))
    return reserve.take(principal, keys, MAX_BYTES)
  }
  const write = (principal: string, name: string, bytes = KEY_BYTES): boolean => {
    const finish = begin(principal, [name], bytes)
    if (finish) sizes.set(name, bytes)
    finish?.()
    return finish !== undefined
  }
  /** Returns how many keys were accepted. */
  const leak = (principal: string, nameOf: (count: number) => string): number => {
    let count = 0
    while (count < 1_000 && write(principal, nameOf(count))) count += 1
    return count
  }
  return { view, reserve, sizes, begin, write, leak }
}

test('a leak leaves room in other folders, and for other principals', () => {
  const t = setUp()
  expect(t.leak('pay', (n) => `service/a/${n}/x`)).toBe(32)
  expect(t.leak('pay', (n) => `service/b/${n}`)).toBe(6)
  expect(t.leak('pay', (n) => `jobs/${n}`)).toBe(7)
  expect(t.leak('hr', (n) => `service/a/hr-${n}`)).toBe(8)
})

test('a leak in ever new folders stops at the share of its principal', () => {
  const t = setUp()
  expect(t.leak('pay', (n) => `${n}/x`)).toBe(49)
  expect(t.write('hr', 'lock')).toBe(true)
})

test('a key pays for its growth since its first write from the reserve', () => {
  const t = setUp()
  t.sizes.set('log', 500_000)
  for (const bytes of [500_001, 530_000, 562_976]) expect(t.write('pay', 'log', bytes)).toBe(true)
  expect(t.write('pay', 'log', 562_977)).toBe(false)
  expect(t.write('pay', 'log', 562_976)).toBe(true)
})

test('keys that are deleted or shrink return their room', () => {
  const t = setUp()
  t.sizes.set('list', 10)
  t.write('pay', 'list', 10 + KEY_BYTES)
  t.leak('pay', (n) => `a${n}`)
  t.sizes.set('list', 10).delete('a3')
  // Growth through another node does not count here.
  t.sizes.set('a4', 50_000)
  t.reserve.sweep()
  expect(t.leak('pay', (n) => `b${n}`)).toBe(2)
  t.sizes.clear()
  t.reserve.sweep()
  expect(t.leak('pay', (n) => `c${n}`)).toBe(32)
})

test('a key that is created again starts from nothing', () => {
  const t = setUp()
  t.sizes.set('log', 500_000)
  t.write('pay', 'log', 500_001)
  t.sizes.delete('log')
  t.reserve.sweep()
  expect(t.write('pay', 'log', 500_000)).toBe(false)
})

test('a running write keeps its room, and returns it if the write fails', () => {
  const t = setUp()
  const [first, second] = [t.begin('pay', ['a'], 62_976), t.begin('pay', ['a'], 1)]
  second?.()
  t.reserve.sweep()
  expect(t.write('pay', 'b')).toBe(false)
  first?.()
  expect(t.leak('pay', String)).toBe(32)
})

test('a key keeps its room while the view may lack its write', () => {
  const t = setUp()
  t.view.isBehind = true
  t.begin('pay', ['a'], 62_976)?.()
  t.reserve.sweep()
  expect(t.write('pay', 'b')).toBe(false)
  t.view.isBehind = false
  t.reserve.sweep()
  expect(t.write('pay', 'b')).toBe(true)
})

test('a write of several keys that do not all fit takes nothing', () => {
  const t = setUp()
  expect(t.begin('pay', ['a', 'b'], 40_000)).toBeUndefined()
  expect(t.leak('pay', String)).toBe(32)
})

test('each sweep checks a limited number of keys, and continues where the last one ended', () => {
  const reserve = new KeyReserve({ isBehind: false })
  let checks = 0
  let bytes = 0
  const currentBytes = (): number => {
    checks += 1
    return bytes
  }
  const keys = Array.from({ length: 1_500 }, (_, n) => ({ name: `${n}`, bytes: 1, currentBytes }))
  const finish = reserve.take('pay', keys, 1e9)
  bytes = 1
  finish?.()
  const checksOfSweep = (): number => {
    checks = 0
    reserve.sweep()
    return checks
  }
  expect([checksOfSweep(), checksOfSweep(), checksOfSweep()]).toEqual([1_000, 500, 1_000])
})
