import { expect, test } from 'vitest'
import { RELEASES } from '../programs/releases.ts'
import { allFiles } from '../changed/changed-files.ts'
import { ROOT } from '../processes/run-step.mjs'
import { THEMES } from '../test-runner/themes.mjs'
import { isSelectedBy, needsCommit, releaseSteps } from './steps.ts'

const TEST_FILES = allFiles(ROOT).filter((file) => file.endsWith('.test.ts'))
const STEPS = releaseSteps(TEST_FILES)
const namesIn = (selector: string) =>
  STEPS.filter((step) => isSelectedBy(step, selector)).map(({ name }) => name)

test('the steps cover each theme of the long run, each release and each conformance file once', () => {
  const jobs = STEPS.map(({ job }) => job)
  const themes = jobs.flatMap((job) => (job.kind === 'themes' ? job.themes : []))
  expect(themes.sort()).toEqual(THEMES.long.map(({ name }) => name).sort())
  expect(namesIn('upgrade')).toEqual(
    [...RELEASES, 'etcd-3.4', 'etcd-3.5'].map((release) => `upgrade/${release}`),
  )
  const files = jobs.flatMap((job) => (job.kind === 'test-file' ? job.file : []))
  const isConformance = (file: string) => file.includes('/conformance/')
  expect(files.filter(isConformance)).toEqual(TEST_FILES.filter(isConformance))
  expect(files.filter((file) => !TEST_FILES.some((one) => one.startsWith(file)))).toEqual([])
})

test('a step runs on Node 26 with etcd 3.6, unless its name has another version', () => {
  const lines = STEPS.map(
    ({ name, versions }) => `${name}: ${versions.node} ${versions.etcd.join()}`,
  )
  expect(lines.filter((line) => !line.endsWith(': node-26 3.6'))).toEqual([
    'node/20: node-20 3.6',
    'node/24: node-24 3.6',
    'etcd/3.4/engine: node-26 3.4',
    'etcd/3.4/members: node-26 3.4',
    'etcd/3.5/engine: node-26 3.5',
    'etcd/3.5/members: node-26 3.5',
    'etcd/3.7/engine: node-26 3.7',
    'etcd/3.7/members: node-26 3.7',
    'upgrade/etcd-3.4: node-26 3.4,3.5,3.6,3.7',
    'upgrade/etcd-3.5: node-26 3.5,3.5.37,3.6,3.7',
  ])
})

test('one stage of the long run installs from git, and so needs all changes committed', () => {
  expect(STEPS.filter(needsCommit)).toMatchObject([{ group: 'long' }])
})

test('a selector matches whole parts of a name', () => {
  expect(namesIn('conformance/consul')).toContain('conformance/consul/keys')
  expect(namesIn('conformance/consul/keys')).toEqual(['conformance/consul/keys'])
  expect(namesIn('conformance/consu')).toEqual([])
})

test('the benchmark, the upgrades, the test runs and the mistakes for doctor have the machine to themselves', () => {
  const groups = STEPS.filter((step) => !step.sharesMachine).map(({ group, name }) =>
    group === 'conformance' ? name : group,
  )
  expect(new Set(groups)).toEqual(
    new Set([
      'check',
      'test',
      'long',
      'node',
      'etcd',
      'upgrade',
      'conformance/doctor/mistakes',
      'guard',
    ]),
  )
})
