import { expect, test } from 'vitest'
import { Listeners } from './listeners.ts'

test('a second listener does not replace the first, and each ends with its own removal', () => {
  const changes = new Listeners<[name: string]>()
  const heard: string[] = []
  const removeFirst = changes.add((name) => heard.push(`first ${name}`))
  const removeSecond = changes.add((name) => heard.push(`second ${name}`))

  changes.notify('a')
  removeFirst()
  changes.notify('b')
  expect(changes.isEmpty).toBe(false)
  removeSecond()
  changes.notify('c')

  expect(heard).toEqual(['first a', 'second a', 'second b'])
  expect(changes.isEmpty).toBe(true)
})
