import { expect, test } from 'vitest'
import { judgeHashes, type DatabaseHash } from './hash-verdict.ts'

const OWN = { hash: 1, revision: 20, compactRevision: 10, version: '3.5.16' }

function othersWith(hashes: readonly number[], changes: Partial<DatabaseHash> = {}) {
  return hashes.map((hash, at) => ({ ...OWN, ...changes, hash, name: `n${9 - at}` }))
}

test.each([
  [1, [], 'sound'],
  [2, [], 'unknown'],
  [2, [1], 'sound'],
  [2, [2], 'disputed'],
  [3, [1], 'sound'],
  [3, [2], 'disputed'],
  [3, [2, 1], 'sound'],
  [3, [2, 3], 'disputed'],
  [3, [2, 2], 'damaged'],
  [4, [2, 2], 'disputed'],
  [4, [1, 2, 2], 'disputed'],
  [5, [1], 'unknown'],
  [5, [2, 2], 'disputed'],
  [5, [1, 2, 2, 2], 'damaged'],
])('one of %i voters, with hash 1 against %j, is %s', (voters, hashes, kind) => {
  const others = othersWith(hashes)
  expect(judgeHashes({ own: OWN, hasVote: true, voters, others }).kind).toBe(kind)
})

test.each([
  [1, [1], 'sound'],
  [1, [2], 'disputed'],
  [2, [1], 'unknown'],
  [2, [1, 2], 'disputed'],
  [2, [2, 2], 'damaged'],
])('a learner beside %i voters, with hash 1 against %j, is %s', (voters, hashes, kind) => {
  const others = othersWith(hashes)
  expect(judgeHashes({ own: OWN, hasVote: false, voters, others }).kind).toBe(kind)
})

test('names the majority, or else all members that differ', () => {
  const judge = (hashes: number[]) =>
    judgeHashes({ own: OWN, hasVote: true, voters: 5, others: othersWith(hashes) })
  expect(judge([3, 2, 2, 2])).toEqual({ kind: 'damaged', others: ['n6', 'n7', 'n8'] })
  expect(judge([3, 1, 2])).toEqual({ kind: 'disputed', others: ['n7', 'n9'] })
})

test.each([
  [{}, { revision: 21 }, 'unknown'],
  [{}, { compactRevision: 11 }, 'unknown'],
  [{}, { version: '3.99.0' }, 'unknown'],
  [{ version: '3.99.0' }, {}, 'unknown'],
  [{ version: '3.99.0' }, { version: '3.99.0' }, 'damaged'],
  [{}, { version: '3.6.17' }, 'damaged'],
])('only comparable hashes count: %j against %j is %s', (ofOwn, ofOthers, kind) => {
  const facts = { own: { ...OWN, ...ofOwn }, others: othersWith([2, 2], ofOthers) }
  expect(judgeHashes({ ...facts, hasVote: true, voters: 3 }).kind).toBe(kind)
})
