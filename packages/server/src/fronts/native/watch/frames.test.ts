import { expect, test } from 'vitest'
import { frame } from '../../../http/event-stream.ts'
import { joinFrames, withRevision } from './frames.ts'

const events = (revision: number, ...names: string[]) => {
  const [first = '', ...others] = names
  const all: [Buffer, ...Buffer[]] = [frame(first, {}), ...others.map((name) => frame(name, {}))]
  return withRevision(all, revision, names.length)
}
const textOf = (bytes: Buffer | undefined) => bytes?.toString() ?? ''
const idOf = (text: string) =>
  [...text.matchAll(/^id: (\d+)\nevent: (\w+)$/gm)].map((m) => [m[1], m[2]])

test('only the last event of a revision has an id', () => {
  const one = events(7, 'a', 'b', 'c')
  expect(idOf(textOf(one.eventWithId))).toEqual([['7', 'c']])
  expect(textOf(one.earlier) + textOf(one.event)).not.toContain('id:')
  expect([one.changes, one.revision]).toEqual([3, 7])
})

test('joined frames keep the events and their order, with and without ids', () => {
  const all = joinFrames([events(7, 'a', 'b'), events(8, 'c'), events(9, 'd', 'e')])
  const withIds = textOf(all?.eventWithId)
  expect([...withIds.matchAll(/^event: (\w+)$/gm)].map((m) => m[1])).toEqual([
    'a',
    'b',
    'c',
    'd',
    'e',
  ])
  expect(idOf(withIds)).toEqual([
    ['7', 'b'],
    ['8', 'c'],
    ['9', 'e'],
  ])
  expect(textOf(all?.earlier) + textOf(all?.event)).toBe(withIds.replaceAll(/^id: .*\n/gm, ''))
  expect(textOf(all?.event)).toBe(textOf(frame('e', {})))
  expect([all?.changes, all?.revision]).toEqual([5, 9])
})

test('joining one frame returns it, joining none returns undefined', () => {
  const one = events(7, 'a')
  expect(joinFrames([one])).toBe(one)
  expect(one.earlier).toBeUndefined()
  expect(joinFrames([])).toBeUndefined()
})
