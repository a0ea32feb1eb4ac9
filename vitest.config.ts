import { defineConfig, type Plugin } from 'vitest/config'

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

/** `scripts/test.mjs` names the run. Without a name, every file can be run, with few rounds. */
const OMITTED = [
  '**/node_modules/**',
  ...(process.env['TEST_RUN'] === 'short' ? ['**/*.long.test.ts'] : []),
  // `npm run release` runs some files as steps of their own.
  ...(process.env['TEST_OMITTED']?.split(',') ?? []),
]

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
  plugins: [plainExports],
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
    exclude: [...OMITTED, '**/*.etcd{,.long}.test.ts'],
  },
}

export default defineConfig({
  test: {
    // By default a machine of two cores gets one.
    maxWorkers: '100%',
    coverage: {
      include: ['packages/*/src/**/*.{ts,tsx}'],
      exclude: ['**/testing/**'],
      reporter: ['text-summary', 'html'],
    },
    projects: [
      UNIT_TESTS,
      {
        ...fromSource,
        plugins: [plainExports],
        test: {
          ...COMMON,
          name: 'simulator',
          include: ['packages/server/test/**/*.test.ts'],
        },
      },
      {
        ...fromSource,
        test: {
          ...COMMON,
          // What needs an etcd that runs: real time, and one process of it a file.
          name: 'etcd',
          include: ['packages/server/src/engines/etcd/**/*.etcd{,.long}.test.ts'],
        },
      },
      {
        ...fromSource,
        test: {
          ...COMMON,
          name: 'process',
          globalSetup: 'scripts/setup.mjs',
          include: ['tests/src/**/*.test.ts'],
          exclude: [
            ...OMITTED,
            '**/*.alone.test.ts',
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
          include: ['tests/src/**/*.alone.test.ts'],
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
