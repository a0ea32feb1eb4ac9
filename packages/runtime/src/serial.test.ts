import { expect, test } from 'vitest'
import { Serial } from './serial.ts'

test('starts a task after the earlier ones, also if one of them fails', async () => {
  const serial = new Serial()
  const steps: string[] = []
  const failing = serial.run(async () => {
    await new Promise((resolve) => setImmediate(resolve))
    steps.push('first')
    throw new Error('broken')
  })
  const failure = failing.catch(String)
  const second = serial.run(async () => steps.push('second'))
  await serial.idle()
  expect(steps).toEqual(['first', 'second'])
  expect(await second).toBe(2)
  expect(await failure).toBe('Error: broken')
})
