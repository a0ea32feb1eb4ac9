import { expect, test } from 'vitest'
import { isExpectedMember, type ProbeResult } from './expected-member.ts'

/** In these tests, the address of a node is what its probe returns. */
const probe = async (address: string) => address as ProbeResult

function member(name: string, http?: string, isLearner = false) {
  return { ID: name, name, peerURLs: [], isLearner, ...(http !== undefined && { http }) }
}

test.each([
  ['joined joined', true],
  ['joined silent', true],
  ['joined failing', true],
  ['joined passing silent silent', true],
  // The majority is lost.
  ['silent silent', false],
  ['joined silent silent', false],
  ['joined silent silent silent', false],
  // All nodes have restarted, and none of them would take the traffic.
  ['failing failing', false],
  ['passing failing', false],
  ['', false],
])('a member whose other voters are "%s" is expected: %s', async (others, expected) => {
  const voters = others.match(/\w+/g)?.map((http, index) => member(`n${index}`, http)) ?? []
  const cluster = { members: [member('own'), ...voters] }
  expect(await isExpectedMember({ id: 'own', cluster, join: ['joined'] }, probe)).toBe(expected)
})

test('learners do not count, and a voter without an address counts as down', async () => {
  const expects = (...others: ReturnType<typeof member>[]) =>
    isExpectedMember(
      { id: 'own', cluster: { members: [member('own'), ...others] }, join: [] },
      probe,
    )
  expect(await expects(member('a', 'silent'), member('b', 'joined', true))).toBe(false)
  expect(await expects(member('a', 'joined'), member('b'), member('c'))).toBe(false)
})

test.each([
  ['failing failing failing', true],
  ['failing joined silent', true],
  ['failing failing silent', false],
  ['failing failing passing', false],
])('a new node whose --join is "%s" is expected: %s', async (list, expected) => {
  const node = { id: 'own', cluster: undefined, join: list.split(' ') }
  expect(await isExpectedMember(node, probe)).toBe(expected)
})
