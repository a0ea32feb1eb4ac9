import { expect, test } from 'vitest'
import { chooseTests } from './choose-tests.ts'

const CLI = 'packages/cli/src'
const SERVER = 'packages/server/src'

/** Files without a text, or pairs of a path and its text. */
type Files = readonly (string | readonly [string, string])[]

function choose(changed: readonly string[], files: Files) {
  const sources = new Map(files.map((file) => (typeof file === 'string' ? [file, ''] : file)))
  const { chosen, omitted } = chooseTests(changed, sources)
  return { chosen: Object.fromEntries(chosen), omitted: Object.fromEntries(omitted) }
}

const numbered = (start: string, count: number) =>
  Array.from({ length: count }, (_, at) => `${start}${at}.test.ts`)

test('chooses the tests in and near the folder of a source file, and says why', () => {
  const { chosen, omitted } = choose(
    [`${CLI}/mirror/kubernetes/objects.ts`],
    [
      `${CLI}/mirror/kubernetes/objects.property.test.ts`,
      `${CLI}/mirror/kubernetes/exports.test.ts`,
      `${CLI}/mirror/kubernetes/watch/list.test.ts`,
      `${CLI}/mirror/planner.test.ts`,
      `${CLI}/commands/mirror-kubernetes.test.ts`,
      [`${CLI}/io/table.test.ts`, "import { pathOf } from '../mirror/kubernetes/objects.ts'"],
      [`${CLI}/io/output.test.ts`, "import { other } from './objects.ts'"],
      `${CLI}/mirror/nacos/side.test.ts`,
      `${SERVER}/kubernetes.test.ts`,
    ],
  )

  expect(chosen).toEqual({
    [`${CLI}/mirror/kubernetes/objects.property.test.ts`]: 'tests a changed file',
    [`${CLI}/mirror/kubernetes/exports.test.ts`]: 'in a changed folder',
    [`${CLI}/io/table.test.ts`]: 'uses a changed file',
    [`${CLI}/commands/mirror-kubernetes.test.ts`]: 'named after a changed folder',
    [`${CLI}/mirror/kubernetes/watch/list.test.ts`]: 'near a changed folder',
    [`${CLI}/mirror/planner.test.ts`]: 'near a changed folder',
  })
  expect(omitted).toEqual({})
})

test('chooses only a changed test itself, and nothing for a deleted test or no change', () => {
  const files = [`${CLI}/io/a.test.ts`, `${CLI}/io/b.test.ts`]

  expect(choose([`${CLI}/io/a.test.ts`], files).chosen).toEqual({
    [`${CLI}/io/a.test.ts`]: 'changed',
  })
  expect(choose([`${CLI}/io/deleted.test.ts`], files)).toEqual({ chosen: {}, omitted: {} })
  expect(choose([], files)).toEqual({ chosen: {}, omitted: {} })
})

test('runs all tests of the folder, but only a limited number of near tests', () => {
  const [inFolder, below] = [numbered(`${CLI}/io/t`, 20), numbered(`${CLI}/io/more/t`, 10)]

  const { chosen, omitted } = choose([`${CLI}/io/a.ts`, `${CLI}/io/b.ts`], [...inFolder, ...below])

  expect(Object.keys(chosen)).toEqual([...inFolder, ...below.slice(0, 8)])
  expect(Object.keys(omitted)).toEqual(below.slice(8))
})

test('gives each changed folder its own share of near tests', () => {
  const files = [...numbered(`${CLI}/io/more/t`, 8), ...numbered(`${CLI}/help/more/t`, 8)]

  expect(choose([`${CLI}/io/a.ts`, `${CLI}/help/a.ts`], files).omitted).toEqual({})
})

test('follows a helper through other helpers and packages to its tests', () => {
  const { chosen } = choose(
    [`${SERVER}/testing/harness.ts`],
    [
      [`${SERVER}/testing/index.ts`, "export { setUp } from './harness.ts'"],
      [`${CLI}/testing/registry.ts`, "import { setUp } from '@rollcall/server/testing'"],
      [`${CLI}/io/a.test.ts`, "import { open } from '../testing/registry.ts'"],
      [`${SERVER}/http/b.test.ts`, "import { setUp } from '../testing/harness.ts'"],
      `${SERVER}/http/unrelated.test.ts`,
    ],
  )

  expect(Object.keys(chosen)).toEqual([`${SERVER}/http/b.test.ts`, `${CLI}/io/a.test.ts`])
})

test('chooses the tests of the folder above a fixture in `testing`', () => {
  const { chosen } = choose([`${CLI}/io/testing/data/a.json`], [`${CLI}/io/a.test.ts`])

  expect(chosen).toEqual({ [`${CLI}/io/a.test.ts`]: 'in a changed folder' })
})

test('runs only two process tests for a helper that all of them use', () => {
  const files = numbered('tests/src/t', 5).map((file) => [file, "'./support/http.ts'"] as const)

  const { chosen, omitted } = choose(['tests/src/support/http.ts'], files)

  expect(Object.keys(chosen)).toHaveLength(2)
  expect(Object.values(omitted)).toEqual(Array(3).fill('left to "npm test"'))
})

test.each(['docs/reference/errors.md', `${SERVER}/http/DESIGN.md`, 'deploy/alerts.yaml'])(
  'chooses the tests of the manual for %s, and the tests that read the file',
  (page) => {
    const manual = ['scripts/manual/manual.test.ts', 'scripts/advice/advice.test.ts']
    const reader = [`${CLI}/errors.test.ts`, `read('${page}')`] as const

    const { chosen } = choose([page], [...manual, reader, `${SERVER}/http/server.test.ts`])

    expect(Object.keys(chosen)).toEqual([...manual, `${CLI}/errors.test.ts`])
  },
)

test('chooses the browser test for a page of the dashboard', () => {
  const files = ['tests/src/dashboard/dashboard.test.ts', 'tests/src/instances/journey.test.ts']

  const { chosen } = choose(['packages/dashboard/src/pages/keys.tsx'], files)

  expect(Object.keys(chosen)).toEqual(['tests/src/dashboard/dashboard.test.ts'])
})

test('chooses the tests of the scripts for a file in the root', () => {
  const { chosen } = choose(
    ['package.json'],
    ['scripts/test-runner/themes.test.ts', `${CLI}/a.test.ts`],
  )

  expect(Object.keys(chosen)).toEqual(['scripts/test-runner/themes.test.ts'])
})

test('runs a file of the long run only if it or its subject has changed', () => {
  const [etcd, slow] = [`${SERVER}/engines/etcd`, `${SERVER}/engines/etcd/tunnel.etcd.long.test.ts`]
  const files = [slow, `${etcd}/engine.etcd.test.ts`]

  expect(choose([`${etcd}/restore.ts`], files)).toEqual({
    chosen: { [`${etcd}/engine.etcd.test.ts`]: 'in a changed folder' },
    omitted: { [slow]: 'left to "npm run test:long"' },
  })
  expect(choose([`${etcd}/restore.ts`, `${etcd}/tunnel.ts`], files).omitted).toEqual({})
  expect(choose([slow], files).chosen).toEqual({ [slow]: 'changed' })
})

test('never runs conformance tests, or tests that need the whole machine', () => {
  const files = [
    'tests/src/conformance/dns/bind.test.ts',
    'tests/src/pressure/pressure.alone.test.ts',
  ]

  const { chosen, omitted } = choose(files, files)

  expect(chosen).toEqual({})
  expect(Object.values(omitted)).toEqual([
    'left to "npm run conformance"',
    'left to "npm run test:long"',
  ])
})

test('chooses the tests of the command that runs a changed package', () => {
  const files = [`${CLI}/commands/mirror/status.test.ts`, `${CLI}/commands/keys/kv.test.ts`]

  expect(choose(['packages/mirror/src/planner.ts'], files).chosen).toEqual({
    [`${CLI}/commands/mirror/status.test.ts`]: 'tests the command of a changed package',
  })
})
