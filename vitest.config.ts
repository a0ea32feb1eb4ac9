import { defineConfig, type Plugin } from 'vitest/config'
import type { ProjectConfig } from 'vitest/node'
import { progressReporter } from './scripts/test-runner/progress-reporter.ts'
import { repeatedInCheckout } from './scripts/test-runner/repeated-files.ts'
import { SlowFirst } from './scripts/test-runner/slow-first.ts'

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

/** `scripts/test.mjs` names the run. Without a name, every file can be run, with few rounds. */
const OMITTED = process.env['TEST_RUN'] === 'short' ? ['**/*.long.test.ts'] : []

/** `.ci/run` sets the variable for its long run, which follows the short run. */
const IS_LEAN = process.env['TEST_RUN'] === 'long' && process.env['TEST_LEAN'] !== undefined
const REPEATED = IS_LEAN ? repeatedInCheckout() : []

const ETCD_TESTS = 'packages/server/src/**/*.etcd{,.long}.test.ts'
const ALONE_TESTS = 'tests/src/**/*.alone.test.ts'
const CONFORMANCE_TESTS = 'tests/src/conformance/**/*.test.ts'
/** These test the checkers that judge real clusters, and start no process themselves. */
const CHECKER_TESTS =
  'tests/src/{comparison/judge,robustness/validation,robustness/operator,soak}/**/*.test.ts'

/** All projects compile a module in the same way, so that they share one cache. */
function project({ exclude = [], ...options }: ProjectConfig) {
  return {
    // Packages resolve each other to their sources, so that tests need no build.
    resolve: { conditions: ['rollcall-source'] },
    ssr: { resolve: { conditions: ['rollcall-source', 'node', 'default'] } },
    plugins: [plainExports],
    test: {
      // Detects tests that hang. A busy machine may take ten times as long as an idle one.
      testTimeout: 300_000,
      hookTimeout: 300_000,
      // Modules have no state of their own, so that files may share them: each would load them anew.
      isolate: false,
      // CommonJS packages are imported as Node imports them.
      deps: { interopDefault: false },
      experimental: { fsModuleCache: true },
      ...options,
      setupFiles: ['tests/src/support/seed-properties.ts'],
      exclude: ['**/node_modules/**', ...OMITTED, ...REPEATED, ...exclude],
    },
  }
}

/** `npm run mutate` runs them too. */
export const UNIT_TESTS = project({
  name: 'unit',
  include: ['{packages/*/src,scripts,bench/src}/**/*.test.ts', CHECKER_TESTS],
  exclude: [ETCD_TESTS],
  // A wait gives up before its test, and says what it waited for.
  testTimeout: 60_000,
  hookTimeout: 60_000,
  env: { TEST_WAIT_MS: '40000' },
  // The server of a test is then collected while it is young. The workers already use all cores.
  execArgv: ['--min-semi-space-size=64', '--max-semi-space-size=64', '--single-threaded-gc'],
})

const WITH_BUILD = { globalSetup: 'scripts/setup.mjs' }

export default defineConfig({
  test: {
    // By default a machine of two cores gets one.
    maxWorkers: '100%',
    sequence: { sequencer: SlowFirst },
    reporters: ['minimal', progressReporter(), 'json'],
    outputFile: { json: '.cache/test/last.json' },
    coverage: {
      include: ['packages/*/src/**/*.{ts,tsx}'],
      exclude: ['**/testing/**'],
      reporter: ['text-summary', 'html'],
    },
    projects: [
      UNIT_TESTS,
      project({ name: 'simulator', include: ['packages/server/test/**/*.test.ts'] }),
      project({ name: 'etcd', include: [ETCD_TESTS] }),
      project({
        ...WITH_BUILD,
        name: 'process',
        include: ['tests/src/**/*.test.ts'],
        exclude: [ALONE_TESTS, CHECKER_TESTS, CONFORMANCE_TESTS],
        // The longest take over a minute on an idle machine. Each of their waits has its own limit.
        testTimeout: 1_200_000,
        hookTimeout: 1_200_000,
        // These workers mostly wait, so helper threads and a second compiler only cost CPU time.
        execArgv: ['--min-semi-space-size=16', '--no-maglev', '--single-threaded'],
      }),
      project({ ...WITH_BUILD, name: 'alone', include: [ALONE_TESTS], fileParallelism: false }),
      // Needs the programs of other projects, and root.
      project({
        ...WITH_BUILD,
        name: 'conformance',
        include: [CONFORMANCE_TESTS],
        fileParallelism: false,
      }),
    ],
  },
})
