import { expect, test } from 'vitest'
import { KEEP_S, usesThatFit, UseTable } from './use-table.ts'

test('counts the memory of callers and names until they are forgotten', () => {
  const table = new UseTable(100, () => false)
  const growthBy = (name: string, address: string): number => {
    const before = table.heldBytes
    const who = { address, principal: '', protocol: 'native', claim: '' }
    table.add({ kind: 'key', env: '', name }, who, { pool: 'keys', nowS: 0 })
    return table.heldBytes - before
  }
  const name = 'x'.repeat(1_000)
  expect(growthBy(name, '10.0.0.1')).toBeGreaterThan(1_700)
  expect(growthBy(name, '10.0.0.2')).toBeLessThan(300)

  Array.from(table.sweep(KEEP_S + 1) as Iterable<number>)

  expect(table.heldBytes).toBe(0)
})

test('the default number of callers fits into a memory limit of 1 GiB', () => {
  expect(usesThatFit(1_024 ** 3)).toBeGreaterThan(100_000)
  expect(usesThatFit(256 * 1_024 ** 2)).toBeLessThan(30_000)
})
