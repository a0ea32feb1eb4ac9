import { stepwise } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { edited, shownIn, totalsOf, type KeptRow, type Part } from './row-parts.ts'

/** A few rows fill a part, so the rows of one key span several. */
const keptRow = (id: number, count: number): KeptRow => {
  const [key, rank] = [`k\n${id % 7}`, id % 5]
  const json = `"${id % 3} ${'ä'.repeat(3_000 * (id % 4))}"`
  return { key, rank, json, unsent: '', zone: '', isNear: false, count, hash: 0 }
}
const apply = (parts: readonly Part[], edits: KeptRow[]) =>
  stepwise(new FakeClock(), edited(parts, edits)) as readonly Part[]

test('shows the first row of each key, with totals that do not depend on the order of edits', () => {
  const batches = fc.array(fc.uniqueArray(fc.nat(499), { maxLength: 30, size: 'max' }), {
    maxLength: 4,
  })
  fc.assert(
    fc.property(batches, (all) => {
      const present = new Set<number>()
      let parts: readonly Part[] = []
      for (const ids of [...all, ...all.slice(0, 2)]) {
        const toggled = ids.map((id) => keptRow(id, present.delete(id) ? -1 : present.add(id) && 1))
        parts = apply(parts, toggled)
      }
      const rows = [...present].map((id) => keptRow(id, 1))
      const lines = rows.map(({ key, rank, json }) => `${key} ${rank} ${json}`).sort()
      const shown = parts.flatMap((part, at) => shownIn(part, parts[at - 1]))
      expect(shown.map(({ key, rank, json }) => `${key} ${rank} ${json}`)).toEqual(
        lines.filter((line, at) => line.slice(0, 3) !== lines[at - 1]?.slice(0, 3)),
      )
      expect(totalsOf(parts)).toEqual(totalsOf(apply([], rows)))
    }),
    { numRuns: 25 },
  )
})
