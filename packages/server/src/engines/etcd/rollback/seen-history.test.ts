import { expect, test } from 'vitest'
import { EVENT } from '../client/messages.ts'
import { hasHappened, isBehind, SeenHistory } from './seen-history.ts'

const generation = { number: 1, base: 100, modRevision: 2 }
const SEEN = { generation, revision: 9, laneRevision: 5 }

const stored = (revision: number, value = '') => ({
  key: Buffer.from('k'),
  value: Buffer.from(value),
  create_revision: '1',
  mod_revision: String(revision),
  lease: '0',
})
const putAt = (revision: number) => ({ type: EVENT.put, kv: stored(revision, 'a') })
const deleteAt = (revision: number) => ({ type: EVENT.delete, kv: stored(revision) })

test.each([
  [{}, false],
  [{ revision: 10, laneRevision: 10 }, false],
  [{ revision: 8 }, true],
  [{ revision: 99, laneRevision: 4 }, true],
  [{ revision: 99, generation: { ...generation, base: 0 } }, true],
])('a state with %j is behind: %s', (changes, expected) => {
  expect(isBehind({ ...SEEN, ...changes }, SEEN)).toBe(expected)
})

test('keeps the highest revision, and the last put and delete', () => {
  const seen = new SeenHistory(generation)
  expect([seen.point.revision, seen.witnesses, seen.isLost]).toEqual([2, [], false])
  seen.noteLane(5)
  expect(seen.point.revision).toBe(5)

  for (const event of [putAt(6), deleteAt(7), putAt(9)]) seen.noteEvent(event)
  seen.noteRevision(8)

  expect(seen.point).toEqual(SEEN)
  expect(seen.witnesses).toEqual([putAt(9), deleteAt(7)])
})

test.each([
  ['the same put', { event: putAt(7), found: stored(7, 'a') }, true],
  ['another value', { event: putAt(7), found: stored(7, 'b') }, false],
  ['an earlier put', { event: putAt(7), found: stored(6, 'a') }, false],
  ['a missing key', { event: putAt(7), found: undefined }, false],
  ['a deleted key', { event: deleteAt(7), found: undefined }, true],
  ['a key that is back', { event: deleteAt(7), found: stored(6) }, false],
])('compares an event with %s', (_case, { event, found }, expected) => {
  expect(hasHappened(event, found)).toBe(expected)
})
