import { expect, test } from 'vitest'
import { RELEASES } from '../programs/releases.ts'
import { allFiles } from '../changed/changed-files.ts'
import { ROOT } from '../processes/run-step.mjs'
import { THEMES } from '../test-runner/themes.mjs'
import { isSelectedBy, releaseSteps } from './steps.ts'

const TEST_FILES = allFiles(ROOT).filter((file) => file.endsWith('.test.ts'))
const STEPS = releaseSteps(TEST_FILES)
const namesIn = (selector: string) =>
  STEPS.filter((step) => isSelectedBy(step, selector)).map(({ name }) => name)

test('the steps cover each theme of the long run, each release and each conformance file once', () => {
  const jobs = STEPS.map(({ job }) => job)
  const themes = jobs.flatMap((job) => (job.kind === 'themes' ? job.themes : []))
  expect(themes.sort()).toEqual(THEMES.long.map(({ name }) => name).sort())
  expect(namesIn('upgrade')).toEqual(RELEASES.map((release) => `upgrade/${release}`))
  const files = jobs.flatMap((job) => (job.kind === 'test-file' ? job.file : []))
  const isConformance = (file: string) => file.includes('/conformance/')
  expect(files.filter(isConformance)).toEqual(TEST_FILES.filter(isConformance))
  expect(files.filter((file) => !TEST_FILES.includes(file))).toEqual([])
})

test('the long run omits exactly the files that have steps of their own', () => {
  const jobs = STEPS.map(({ job }) => job)
  const omitted = jobs.flatMap((job) => (job.kind === 'themes' ? (job.omitted ?? []) : []))
  const own = jobs.flatMap((job) => (job.kind === 'test-file' && job.run ? job.file : []))
  expect(new Set(omitted)).toEqual(new Set(own))
})

test('a selector matches whole parts of a name', () => {
  expect(namesIn('conformance/consul')).toContain('conformance/consul/keys')
  expect(namesIn('conformance/consul/keys')).toEqual(['conformance/consul/keys'])
  expect(namesIn('conformance/consu')).toEqual([])
})

test('the benchmark, the upgrades and the test runs have the machine to themselves', () => {
  const groups = STEPS.filter((step) => !step.sharesMachine).map(({ group }) => group)
  expect(new Set(groups)).toEqual(new Set(['test', 'long', 'upgrade', 'guard']))
})
