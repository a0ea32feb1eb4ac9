import { compareText, stepwise, systemClock } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { sorted } from './sorted.ts'

test('sorts a list of several runs', async () => {
  const ids = Array.from({ length: 5_003 }, (_, at) => String((at * 7_919) % 5_003))
  const steps = sorted(
    ids.map((id) => ({ id })),
    (left, right) => compareText(left.id, right.id),
  )
  expect((await stepwise(systemClock, steps)).map(({ id }) => id)).toEqual(ids.toSorted())
})
