import { expect, test } from 'vitest'
import type { Round } from '../reports.ts'
import { misconfiguredNodes, type MisconfigurationFacts } from './misconfigured-nodes.ts'
import { member, report } from '../testing/reports.ts'

const OWN = { token: 'own', foundedAtMs: 1 }
const OTHER = { token: 'other', foundedAtMs: 2 }
const members = [{ ID: '2', name: 'n2', peerURLs: [], isLearner: false, http: 'n2:1' }]

function foundWith(more: Partial<Round>, facts: Partial<MisconfigurationFacts> = {}) {
  const none = { reports: [], own: [], silent: new Map(), rejecting: new Map(), ofOtherZones: [] }
  const record = { ...OWN, nodes: [], members }
  const others = [{ id: 'n4', address: 'n4:1' }]
  return misconfiguredNodes({ zone: 'east', record, others, round: { ...none, ...more }, ...facts })
}

test('names a node with another secret by its member, or by the instance plane', () => {
  const rejecting = new Map(['n2:1', 'n4:1', 'n5:1'].map((address) => [address, 'why']))
  const found = foundWith({ rejecting })
  expect(found.map(({ cause, id }) => `${cause} ${id}`)).toEqual([
    'secret n2',
    'secret n4',
    'secret undefined',
  ])
  expect(found[0]?.message).toBe(
    'The node "n2" runs at n2:1, but cannot connect to this node: why. If only one node differs from the others, correct that node.',
  )
  expect(found[2]?.message).toMatch(/^A node runs at n5:1/)
  expect(foundWith({ rejecting }, { record: undefined })).toHaveLength(3)
})

test('a node of another zone is a mistake only if it has the catalog of this node', () => {
  const ofOtherZones = [OWN, OTHER, undefined].map((identity, at) => {
    return { ...report(`n${at}`, { identity }), zone: 'west' }
  })
  expect(foundWith({ ofOtherZones })).toEqual([
    { cause: 'zone', id: 'n0', message: expect.stringContaining('"west" instead of "east"') },
  ])
  expect(foundWith({ ofOtherZones }, { record: undefined })).toEqual([])
})

test('names a node with the data of another cluster', () => {
  const reports = [
    report('n2', { identity: OTHER, member: member('starting') }),
    report('n3', { identity: OWN, member: member('running') }),
    report('n4', { identity: OTHER, member: member('empty') }),
  ]
  expect(foundWith({ reports })).toEqual([
    { cause: 'cluster', id: 'n2', message: expect.stringContaining('--data, --join and --peers') },
  ])
  expect(foundWith({ reports }, { record: undefined })).toEqual([])
})
