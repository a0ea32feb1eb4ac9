import { expect, test } from 'vitest'
import { withoutSuppression } from './errors.ts'

test('withoutSuppression reveals the errors that a disposal has hidden, and keeps other failures', () => {
  const [bug, later] = [new TypeError('the cause'), new Error('later')]
  const hiding = (error: Error) => Object.assign(new Error('hidden'), { suppressed: bug, error })
  expect(withoutSuppression(hiding(bug))).toBe(bug)
  expect(withoutSuppression(new AggregateError([bug, hiding(later)]))).toMatchObject({
    message: 'the cause',
    errors: [bug, later],
  })
  const partial = [{ error: bug }, { suppressed: bug }].map((one) =>
    Object.assign(new Error('x'), one),
  )
  for (const other of [new AggregateError([bug]), ...partial, 'text'])
    expect(withoutSuppression(other)).toBe(other)
})
