// @ts-check
/**
 * The themes of `npm test`, `npm run check` and `npm run test:long`, in the order in which they run.
 *
 * @module
 */
import { availableParallelism } from 'node:os'
import { NODES } from '../programs/node-versions.mjs'
import { COMPILER } from '../setup.mjs'

/**
 * @typedef {'short' | 'check' | 'long'} Run
 *
 * @typedef {object} Theme
 * @property {string} name
 * @property {string} stage The themes of one stage run at the same time.
 * @property {'check' | 'tests'} kind A check counts as one, tests count one by one.
 * @property {readonly string[]} args What Node runs.
 * @property {readonly string[]} [needs] The programs that its tests start.
 */

/**
 * @param {string} name
 * @param {...string} args
 * @returns {Theme}
 */
const check = (name, ...args) => ({ name, stage: 'checks', kind: 'check', args })

/**
 * Returns a theme that runs Vitest with these options or files.
 *
 * @param {string} name
 * @param {readonly string[]} options
 * @returns {Theme}
 */
export function testsTheme(name, options) {
  return { name, stage: name, kind: 'tests', args: [...vitestArgs(reportOf(name)), ...options] }
}

/**
 * Returns a theme that runs a project of Vitest. Tests that wait for disks, processes or timers need
 * more workers than cores.
 *
 * @param {string} name
 * @param {number} workersPerCore
 */
function project(name, workersPerCore) {
  const workers = Math.ceil(availableParallelism() * workersPerCore)
  return testsTheme(name, [`--project=${name}`, `--maxWorkers=${workers}`])
}

/**
 * Returns the arguments with which Node runs Vitest, and writes its results to `report`.
 *
 * @param {string} report
 */
export function vitestArgs(report) {
  // A test that passes only at the second attempt has failed.
  return ['node_modules/vitest/vitest.mjs', 'run', '--retry=0', `--outputFile.json=${report}`]
}

/**
 * Returns the path of the report of a theme.
 *
 * @param {string} name
 */
export function reportOf(name) {
  return `.cache/test/${name}.json`
}

/** The code of these files depends on how Node.js reads HTTP/1 and HTTP/2. */
const ON_EACH_NODE = [
  'http/fast-path/fast-connection.property',
  'http/http-server',
  'http/fast-path/parser-hooks',
  'http/order/request-order',
  'fronts/frequent-calls',
  'fronts/nacos/grpc/',
].map((path) => `packages/server/src/${path}`)

/**
 * @param {string} name
 * @returns {Theme}
 */
function onNode(name) {
  const { args, ...theme } = testsTheme(name, ['--project=unit', '--maxWorkers=1', ...ON_EACH_NODE])
  const script = 'scripts/test-runner/on-node.mjs'
  return { ...theme, stage: 'nodes', needs: [name], args: [script, name, ...args] }
}

/** The etcd under test, and the releases between which some long tests upgrade. */
const ETCDS = ['etcd', 'etcd-3.4', 'etcd-3.5']

const ALONE = { ...testsTheme('alone', ['--project=alone']), needs: ['etcd'] }
const FORMAT = check('format', 'node_modules/oxfmt/bin/oxfmt', '--check')
const TYPES = check('types', COMPILER, '-p', 'tsconfig.json')

/**
 * The checks run the same commands as the scripts in `package.json`.
 *
 * @type {Readonly<Record<Run, readonly Theme[]>>}
 */
export const THEMES = {
  short: [
    FORMAT,
    TYPES,
    // The dashboard has the types of a browser, so `tsconfig.json` excludes it.
    check('dashboard', COMPILER, '-b', 'packages/dashboard/tsconfig.json'),
    // Each worker loads the server first, so more workers would only add work.
    project('unit', 1),
    { ...project('simulator', 0.5), stage: 'unit' },
    { ...project('etcd', 0.5), stage: 'unit', needs: ['etcd'] },
    { ...project('process', 0.5), stage: 'unit', needs: ['etcd', 'chromium'] },
  ],
  check: [
    // The linter needs the declarations that this step builds.
    { ...check('build', COMPILER, '-b', 'tsconfig.build.json'), stage: 'build' },
    FORMAT,
    TYPES,
    check('lint', 'node_modules/oxlint/bin/oxlint', '--type-aware', '--deny-warnings'),
    check(
      'imports',
      'node_modules/dependency-cruiser/bin/dependency-cruise.mjs',
      '--config=.dependency-cruiser.cjs',
      '--output-type=err',
      'packages',
      'bench',
      'tests',
      'scripts',
    ),
    // With the dashboard's own tsconfig.json, knip would follow its imports into `dist/`.
    check('unused', 'node_modules/knip/bin/knip.js', '--no-progress', '--tsConfig=tsconfig.json'),
  ],
  long: [
    project('unit', 1.5),
    { ...project('simulator', 0.5), stage: 'unit' },
    // These tests mostly wait, while the other two mostly compute.
    { ...project('etcd', 1), stage: 'unit', needs: ETCDS },
    ...NODES.map(onNode),
    // Idle nodes use CPU time too. On a slow machine, those of more workers would use most of it.
    { ...project('process', 1.5), needs: [...ETCDS, 'chromium'] },
    ALONE,
  ],
}

/**
 * The long run without names. The process tests mostly wait, so the tests that mostly compute run
 * beside them. The repetitions on other versions of Node.js are left to the release.
 *
 * @type {readonly Theme[]}
 */
const WHOLE_LONG_RUN = [
  { ...project('unit', 0.5), stage: 'shared' },
  { ...project('simulator', 0.5), stage: 'shared' },
  { ...project('etcd', 0.5), stage: 'shared', needs: ETCDS },
  // With more workers, a slow machine stalls the nodes for longer than their ttls and leases.
  { ...project('process', 1.5), stage: 'shared', needs: [...ETCDS, 'chromium'] },
  ALONE,
]

/**
 * Returns the themes with these names in their fixed order, or the whole run without names. Returns
 * the first unknown name as a string.
 *
 * @param {readonly string[]} names
 * @param {Run} run
 * @returns {readonly Theme[] | string}
 */
export function selectThemes(names, run) {
  if (run === 'long' && names.length === 0) return WHOLE_LONG_RUN
  const themes = THEMES[run]
  const unknown = names.find((name) => !themes.some((theme) => theme.name === name))
  return unknown ?? themes.filter(({ name }) => names.length === 0 || names.includes(name))
}
