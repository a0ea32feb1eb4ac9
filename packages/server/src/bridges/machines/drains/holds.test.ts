import { expect, test } from 'vitest'
import { markOf } from './holds.ts'
import { HOUR_MS, setUpTeams } from './testing/set-up.ts'

test('a hold is undone once its own record is gone, whatever else the machine has', async () => {
  await using s = await setUpTeams()
  const { holds } = s.machines
  await s.hold('pay')
  const [first = expect.unreachable()] = holds.records.all()
  s.both('a')
  await s.hold('hr')
  expect([holds.isUndone(markOf(first)), holds.undone()]).toEqual([false, []])

  await s.undo('pay')
  s.pass(1)
  await s.hold('pay')

  expect([holds.isUndone(markOf(first)), holds.undone()]).toEqual([true, [first]])
  expect(holds.isUndone(markOf({ ...first, sinceMs: HOUR_MS }))).toBe(false)
})
