import { expect, test } from 'vitest'
import { assertMayRecover, type RecoveryFacts } from './recovery.ts'
import { member, report } from './testing/reports.ts'

const waiting = (node: string, revision: number) =>
  report(node, { member: member('starting', { revision }) })

const ALONE: RecoveryFacts = {
  id: 'n1',
  folder: '/data',
  own: member('starting', { revision: 50 }),
  hasMajority: false,
  voters: ['n1', 'n2', 'n3', 'n4', 'n5'],
  reports: [],
  rejecting: [],
}

test.each<[string, Partial<RecoveryFacts>]>([
  ['has a majority', { hasMajority: true }],
  ['no running member', { own: undefined }],
  ['no running member', { own: member('removed') }],
  [
    'Most members of the catalog run (n1, n2, n3)',
    { reports: [waiting('n2', 1), waiting('n3', 1)] },
  ],
  ['"rollcall members detach --data /data"', { rejecting: [{ message: 'One.' }] }],
  ['Otherwise: One. Two. If', { rejecting: [{ message: 'One.' }, { message: 'Two.' }] }],
  ['has a majority', { hasMajority: true, own: member('failed', { isLastCopy: true }) }],
  [
    '"n3" has its last copy; recover there, with --server http://n3:1',
    {
      reports: [
        report('n2', { member: undefined }),
        report('n3', { member: member('failed', { isLastCopy: true }) }),
      ],
    },
  ],
  ['has not finished joining', { voters: ['n2', 'n3'] }],
  ['recover there, with --server http://n2:1', { reports: [waiting('n2', 51)] }],
  [
    '"n3" has newer writes (revision 52, against 50 here)',
    {
      voters: ['n1', 'n5', 'n6'],
      reports: [waiting('n2', 49), waiting('n3', 52), waiting('n4', 51)],
    },
  ],
  ['"n2" has newer', { reports: [report('n2', { member: member('running', { revision: 51 }) })] }],
  ['that has one. Its disk is full.', { own: member('failed', { reason: 'Its disk is full.' }) }],
])('refuses a recovery: %s', (text, facts) => {
  expect(() => assertMayRecover({ ...ALONE, ...facts })).toThrow(
    expect.objectContaining({
      code: 'precondition_failed',
      message: expect.stringContaining(text),
    }),
  )
})

test('allows a recovery on the most current survivor, beside nodes that have lost their data', () => {
  const emptied = ['n3', 'n4'].map((node) => report(node, { member: member('empty') }))
  const reports = [waiting('n2', 50), ...emptied]
  expect(() => assertMayRecover({ ...ALONE, reports })).not.toThrow()
})

test('allows a recovery while exactly half of the voters run', () => {
  const facts = { ...ALONE, voters: ['n1', 'n2', 'n3', 'n4'], reports: [waiting('n2', 50)] }
  expect(() => assertMayRecover(facts)).not.toThrow()
})

test('allows a recovery on the last removed member, beside one that has missed its own removal', () => {
  const own = member('failed', { isLastCopy: true })
  const facts = { ...ALONE, own, voters: [], reports: [waiting('n2', 50)] }
  expect(() => assertMayRecover(facts)).not.toThrow()
})
