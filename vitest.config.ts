import { posix } from 'node:path'
import { normalizePath } from 'vite'
import { defineConfig, type Plugin } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { ROOT } from './scripts/run-step.mjs'
import { omittedFrom, sourceInLongRun } from './scripts/test-runs.ts'

/** Runs at the end of a module. V8 gives fast properties to an object that is used as a prototype. */
const SETTLE_EXPORTS = `
;for (const [name, value] of Object.entries(__vite_ssr_exports__)) {
  if (value !== undefined) Object.defineProperty(__vite_ssr_exports__, name, { value, writable: true })
}
for (const name in Object.create(__vite_ssr_exports__));`

/** Vitest makes each export a getter, which V8 cannot inline. No module assigns to its exports. */
const plainExports: Plugin = {
  name: 'plain-exports',
  enforce: 'post',
  transform: (code, id) => (id.endsWith('.ts') ? { code: code + SETTLE_EXPORTS, map: null } : null),
}

// Packages resolve each other to their sources, so that tests need no build.
const fromSource = {
  resolve: { conditions: ['rollcall-source'] },
  ssr: { resolve: { conditions: ['rollcall-source', 'node', 'default'] } },
}

/**
 * These run one by one. The pressure tests use up what a machine has, and measure the effect on others.
 * The comparison keeps many nodes busy, which would starve other tests.
 */
const ALONE = ['tests/src/*pressure.test.ts', 'tests/src/comparison/last-release.test.ts']

/** Short files whose tests take long. */
const LONG =
  /(tests\/src\/(catalog-crash|cluster-(acceptance|failover|home-loss|join)|dashboard(-access)?|etcd-restore|foreign|groups|members(-\w+)?|one-owner|package|robustness|secret-rotation)|test\/cluster\/cluster|(engine|member-in-cluster|own-member)\.etcd)\.test\.ts$/

/** Starts the long files first, so that the last ones are short and all workers end together. */
class LongFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files)
    const isLong = ({ moduleId }: TestSpecification) => LONG.test(moduleId)
    return [...sorted.filter(isLong), ...sorted.filter((file) => !isLong(file))]
  }
}

/** `scripts/test.mjs` names the run. Without one, every file can be run, in its short form. */
const RUN = process.env['TEST_RUN']
const OMITTED = [
  '**/node_modules/**',
  ...(RUN === 'short' || RUN === 'long' ? omittedFrom(RUN) : []),
  // `npm run release` runs some files as steps of their own, and `.ci/run` omits the slowest.
  ...(process.env['TEST_OMITTED']?.split(',') ?? []),
]

/** Removes the tests that `npm test` has run in the same form. They are not declared, so not skipped. */
const omitRepeatedTests: Plugin = {
  name: 'omit-repeated-tests',
  enforce: 'pre',
  transform(source, id) {
    if (RUN !== 'long') return null
    const code = sourceInLongRun(posix.relative(normalizePath(ROOT), id), source)
    return code === source ? null : { code, map: null }
  },
}

const COMMON = {
  exclude: OMITTED,
  setupFiles: ['tests/src/support/seed-properties.ts'],
  // Detects tests that hang. A busy machine may take ten times as long as an idle one.
  testTimeout: 300_000,
  hookTimeout: 300_000,
  // Modules have no state of their own, so that files may share them: each would load them anew.
  isolate: false,
  // CommonJS packages are imported as Node imports them.
  deps: { interopDefault: false },
}

/** `npm run mutate` runs them too. */
export const UNIT_TESTS = {
  ...fromSource,
  plugins: [omitRepeatedTests, plainExports],
  test: {
    ...COMMON,
    name: 'unit',
    // The slowest takes 6 s. A wait gives up before its test, and says what it waited for.
    testTimeout: 60_000,
    hookTimeout: 60_000,
    env: { TEST_WAIT_MS: '40000' },
    include: [
      'packages/*/src/**/*.test.ts',
      'scripts/**/*.test.ts',
      'bench/src/**/*.test.ts',
      'tests/src/{comparison/judge,robustness/validation,robustness/operator,soak}/**/*.test.ts',
    ],
    exclude: [...OMITTED, '**/*.etcd.test.ts'],
  },
}

export default defineConfig({
  test: {
    // By default a machine of two cores gets one.
    maxWorkers: '100%',
    sequence: { sequencer: LongFirst },
    coverage: {
      include: ['packages/*/src/**/*.{ts,tsx}'],
      exclude: ['**/testing/**'],
      reporter: ['text-summary', 'html'],
    },
    projects: [
      UNIT_TESTS,
      {
        ...fromSource,
        plugins: [omitRepeatedTests, plainExports],
        test: {
          ...COMMON,
          name: 'simulator',
          include: ['packages/server/test/**/*.test.ts'],
        },
      },
      {
        ...fromSource,
        plugins: [omitRepeatedTests],
        test: {
          ...COMMON,
          // What needs an etcd that runs: real time, and one process of it a file.
          name: 'etcd',
          include: ['packages/server/src/engines/etcd/**/*.etcd.test.ts'],
        },
      },
      {
        ...fromSource,
        plugins: [omitRepeatedTests],
        test: {
          ...COMMON,
          name: 'process',
          globalSetup: 'scripts/setup.mjs',
          include: ['tests/src/**/*.test.ts'],
          exclude: [
            ...OMITTED,
            ...ALONE,
            'tests/src/{comparison/judge,conformance,robustness/validation,robustness/operator,soak}/**',
          ],
        },
      },
      {
        ...fromSource,
        test: {
          ...COMMON,
          name: 'alone',
          globalSetup: 'scripts/setup.mjs',
          include: ALONE,
          fileParallelism: false,
        },
      },
      {
        ...fromSource,
        test: {
          ...COMMON,
          // Needs the programs of other projects, and root. Not part of `npm test`.
          name: 'conformance',
          globalSetup: 'scripts/setup.mjs',
          include: ['tests/src/conformance/**/*.test.ts'],
          fileParallelism: false,
        },
      },
    ],
  },
})
