import { expect, test } from 'vitest'
import { isForgetful, isOutdated, stepProblem, type ListedMember } from './version-step.ts'

function problemOf(version: string, cluster: string, isListOutdated = false): string | undefined {
  const program = { path: '/bin/etcd', version }
  return stepProblem({ program, clusterVersions: cluster.split(' '), isListOutdated })
}

test.each([
  ['3.4.23', '3.4.0'],
  ['3.5.16', '3.4.0'],
  ['3.6.18', '3.5.0'],
  ['3.7.5', '3.6.0'],
  ['3.10.1', '3.9.0'],
  // A database that is behind its cluster.
  ['3.7.5', '3.4.0 3.6.0 3.5.0'],
  // New clusters.
  ['3.7.5', ''],
  ['3.7.5', 'not_decided 3.0.0'],
])('lets etcd %s run in a cluster at "%s"', (version, cluster) => {
  expect(problemOf(version, cluster)).toBeUndefined()
})

test.each([
  ['3.6.18', '3.4.0', 'Install etcd 3.4 or 3.5,'],
  ['3.7.5', '3.4.0', 'Install etcd 3.4 or 3.5,'],
  ['3.7.5', '3.5.0 not_decided', 'Install etcd 3.5 or 3.6,'],
  ['4.0.0', '3.7.0', 'Install etcd 3.7 or 3.8,'],
  ['3.4.23', '3.5.0', 'earlier release. Install etcd 3.5,'],
  ['3.5.37', '3.5.0 3.6.0', 'earlier release. Install etcd 3.6,'],
  ['3.9.0', '3.10.0', 'earlier release. Install etcd 3.10,'],
])(
  'refuses etcd %s in a cluster at "%s", and names the step that works',
  (version, cluster, step) => {
    expect(problemOf(version, cluster)).toContain(step)
  },
)

test('an outdated list of members prevents only the step to 3.6', () => {
  expect(problemOf('3.6.18', '3.5.0', true)).toContain('First run etcd 3.5.32 or a later 3.5')
  expect(problemOf('3.5.37', '3.5.0', true)).toBeUndefined()
  expect(problemOf('3.5.16', '3.4.0', true)).toBeUndefined()
  expect(problemOf('3.6.18', '3.6.0', true)).toBeUndefined()
})

test('knows the versions that do not update their list of members', () => {
  const versions = ['3.4.23', '3.5.0', '3.5.1', '3.5.9', '3.5.19', '3.5.20', '3.6.1']
  expect(versions.filter((version) => isForgetful(version))).toEqual(['3.5.1', '3.5.9', '3.5.19'])
})

/** Each word is a member: `L` marks a learner, `?` a record from before its start, `@` a move. */
function listOf(words: string): ListedMember[] {
  return (words.match(/\S+/g) ?? []).map((word) => ({
    id: Number.parseInt(word),
    url: word.includes('@') ? 'http://new' : 'http://old',
    isLearner: word.includes('L'),
    hasStarted: !word.includes('?'),
  }))
}

test.each([
  ['founded and joined with 3.5.16', '1? 2L? 3L?', '', true],
  ['two such members', '1? 2L?', '', true],
  ['the last one that got a late 3.5', '1? 2L? 3', '', true],
  ['recovered on a member that had joined', '2L?', '', true],
  ['founded with 3.4, one joined with 3.5.16', '1 2 3L?', '1 2 3', true],
  ['moved with 3.5.16', '1 2 3', '1 2@ 3', true],
  ['a founder alone', '1?', '1', false],
  ['founded and joined with 3.4', '1 2 3', '1 2 3', false],
  ['a node is about to join', '1 2 3L?', '1 2 3L?', false],
  ['the same, and no member runs', '1 2 3L?', '', false],
  ['stopped during a join that is complete now', '1 2 3L', '1 2 3 4', false],
  ['stopped before a removal', '1 2 3', '1 2', false],
])('recognizes an outdated list: %s', (...[, stored, current, expected]) => {
  expect(isOutdated(listOf(stored), listOf(current))).toBe(expected)
})

test.each([
  ['3.4.23', '3.6.0', false, 'Set --etcd-bin to /libexec/etcd, the included etcd 3.6.17.'],
  ['3.7.5', '3.5.0', false, 'Set --etcd-bin to /libexec/etcd, the included etcd 3.6.17,'],
  ['3.7.5', '3.5.0', true, 'Install etcd 3.5,'],
  ['3.4.23', '3.5.0', false, 'Install etcd 3.5,'],
  ['3.7.5', '3.4.0', false, 'Install etcd 3.4 or 3.5,'],
])(
  'never asks to install the included release: etcd %s in a cluster at %s (outdated list: %s)',
  (...[version, cluster, isListOutdated, advice]) => {
    const included = { path: '/libexec/etcd', version: '3.6.17' }
    const program = { path: '/bin/etcd', version, included }
    expect(stepProblem({ program, clusterVersions: [cluster], isListOutdated })).toContain(advice)
  },
)
