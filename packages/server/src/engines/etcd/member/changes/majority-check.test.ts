import { expect, test } from 'vitest'
import type { EtcdMember } from '../../client/messages.ts'
import { assertMayGrow, assertMayShrink } from './majority-check.ts'

/** Each letter is a voter, and the capitals are available. */
const votersOf = (letters: string): EtcdMember[] =>
  letters
    .split('')
    .map((name) => ({ ID: name, name, peerURLs: [], clientURLs: [], isLearner: false }))
const isAvailable = ({ name }: EtcdMember) => Promise.resolve(name === name.toUpperCase())
const REFUSAL = { code: 'unavailable', details: { reason: 'unhealthy' } }

test.each(['A', 'AB', 'ABC', 'ABCd'])('%s may get another member', async (voters) => {
  await expect(assertMayGrow(votersOf(voters), isAvailable)).resolves.toBeUndefined()
})

test.each(['Ab', 'ABc', 'ABcd'])('%s may not get another member', async (voters) => {
  await expect(assertMayGrow(votersOf(voters), isAvailable)).rejects.toMatchObject(REFUSAL)
})

test.each(['A', 'AB', 'ABc', 'ABCd'])('a removal may leave %s', async (voters) => {
  await expect(assertMayShrink(votersOf(voters), isAvailable)).resolves.toBeUndefined()
})

test.each(['a', 'Ab', 'ABcd'])('a removal may not leave %s', async (voters) => {
  await expect(assertMayShrink(votersOf(voters), isAvailable)).rejects.toMatchObject(REFUSAL)
})

test('names the members that do not respond', async () => {
  await expect(assertMayShrink(votersOf('AbCd'), isAvailable)).rejects.toThrow('respond: "b", "d".')
})
