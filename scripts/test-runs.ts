/**
 * Divides the test files between `npm test` and `npm run test:long`. A file is in the short run
 * unless it is listed here. The long run has the listed files. Of the other files, it repeats only
 * the tests that have other seeds, rounds or rows in it; see `repeated-tests.ts`.
 *
 * @module
 */

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { RUN_DEPENDENT_EXPORTS, withoutRepeatedTests } from './repeated-tests.ts'
import { ROOT } from './run-step.mjs'

const filesIn = (folder: string, names: string): string[] =>
  names
    .trim()
    .split(/\s+/)
    .map((name) => `${folder}/${name}.test.ts`)

/** Files, and folders with a slash. The short run has another real case of each behaviour. */
export const ONLY_LONG: readonly string[] = [
  // Tests of the checkers, and of the tools that measure.
  'bench/src/',
  'scripts/mutate/mutate.test.ts',
  'packages/server/test/cluster/ablation/',
  'packages/server/test/cluster/checks/',
  'packages/server/test/cluster/regressions.test.ts',
  'tests/src/robustness/',
  'tests/src/soak/',
  // Pressure.
  ...filesIn(
    'tests/src',
    'catalog-pressure cluster-join memory memory-churn open-files pressure uploads working-memory',
  ),
  'packages/server/src/fronts/nacos/naming/large.test.ts',
  // The same question to each route or option.
  ...filesIn('packages/cli/src', 'help/examples options/every-option'),
  ...filesIn(
    'packages/server/src/fronts',
    `bad-input bounded-work empty-bodies frequent-calls machine-rights machine-rights.property`,
  ),
  'tests/src/crossing/neighbours.test.ts',
  'tests/src/comparison/last-release.test.ts',
  // Faults and operations in real time.
  ...filesIn('packages/cli/src/commands/coordination', 'group-scale leader work'),
  ...filesIn('packages/cli/src/commands/keys', 'kv-copy-races lease-run'),
  'packages/agent/src/run-agent.test.ts',
  'packages/client/src/http/lost-answers.test.ts',
  ...filesIn('packages/server/src/engines/lmdb', 'disk-full folder restore-crash'),
  ...filesIn('packages/server/src/http', 'members/tunnel connections/stalled-handshakes'),
  'packages/server/test/cluster/directed.test.ts',
  'tests/src/routine/',
  ...filesIn(
    'packages/server/src/engines/etcd',
    `late-copies.etcd lost-answers.etcd member-probes members.etcd tunnel.etcd
     member/maintenance.etcd member/member-in-cluster.etcd member/move-catalog.etcd
     member/own-member.etcd member/recover-catalog.etcd member/version-check.etcd`,
  ),
  ...filesIn(
    'tests/src',
    `catalog-crash catalog-faults catalog-restore cluster-acceptance cluster-failover cluster-home-loss
     cluster-operate cluster-partition cluster-replacement cluster-restart etcd-nodes etcd-restore faults lost-backups lost-catalog
     members-apart members-disk members-founding members-joining members-moving members-recover
     members-rollout nacos-connections one-owner robustness secret-rotation`,
  ),
  // The package `inventory` and the dashboard have the same imports.
  'packages/cli/src/commands/resources/resource-import.test.ts',
  // Real processes for what unit tests and the simulator show in one process.
  ...filesIn(
    'tests/src',
    `access agent-rules catalog-cli catalog-limits catalog-raftd catalog-watch cluster-admission
     consul-nodes dashboard-access dashboard-audit dashboard-charts dashboard-consul dashboard-consumers
     dashboard-editing dashboard-fields dashboard-filters dashboard-keys dashboard-transfer dashboard-weights
     doctor foreign groups late-token locks lodastack lodastack-nodes log
     mirror nacos-config-client persistent raftd-command register-program reload resource-journey sdk-examples
     sentinel settings sign-in sign-off terminal timeline tutorial warm-start work-example zones`,
  ),
]

const DEPENDS_ON_RUN = new RegExp(`\\b(?:${RUN_DEPENDENT_EXPORTS.join('|')})\\b|'fast-check'`)

/** Returns the TypeScript files of the packages, tests and tools, relative to the root. */
export function sourceFiles(): string[] {
  const below = (folder: string): string[] =>
    readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
      const path = `${folder}/${entry.name}`
      if (entry.isDirectory())
        return /^(?:node_modules|dist|\..*)$/.test(entry.name) ? [] : below(path)
      return path.endsWith('.ts') ? [path] : []
    })
  return ['bench', 'packages', 'scripts', 'tests'].flatMap(below)
}

export function testFiles(): string[] {
  return sourceFiles().filter((file) => file.endsWith('.test.ts'))
}

/** Whether `npm test` omits this test file. */
export function isOnlyLong(file: string): boolean {
  return ONLY_LONG.some((start) => file.startsWith(start))
}

/** Whether the text of a file names something that differs between the two runs. */
export function mayDependOnRun(file: string): boolean {
  return DEPENDS_ON_RUN.test(readFileSync(join(ROOT, file), 'utf8'))
}

/** Returns the test files that a run omits. */
export function omittedFrom(run: 'short' | 'long'): string[] {
  return testFiles().filter((file) =>
    run === 'short' ? isOnlyLong(file) : !isOnlyLong(file) && !mayDependOnRun(file),
  )
}

/** Returns the source of a module as the long run executes it. `file` is relative to the root. */
export function sourceInLongRun(file: string, source: string): string {
  return file.endsWith('.test.ts') && !isOnlyLong(file) ? withoutRepeatedTests(source) : source
}
