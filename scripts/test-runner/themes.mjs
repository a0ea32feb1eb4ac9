// @ts-check
/**
 * The themes of `npm test` and `npm run test:long`, in the order in which they run: the fastest first.
 *
 * The build is part of the setup, which `npm test` counts too.
 *
 * @module
 */
import { availableParallelism } from 'node:os'
import { NODES } from '../programs/node-versions.mjs'

/**
 * @typedef {object} Theme
 * @property {string} name
 * @property {string} group A name that selects several themes at once.
 * @property {string} stage The themes of one stage run at the same time.
 * @property {'check' | 'tests'} kind A check counts as one, tests count one by one.
 * @property {readonly string[]} args What Node runs.
 * @property {readonly ('etcd' | 'chromium' | import('../programs/node-versions.mjs').NodeName)[]} [needs] The programs that its tests start.
 */

/**
 * @param {string} name
 * @param {...string} args
 * @returns {Theme}
 */
const check = (name, ...args) => ({ name, group: 'check', stage: 'checks', kind: 'check', args })

/**
 * @param {string} name
 * @param {string} group
 * @param {...string} options
 * @returns {Theme}
 */
const tests = (name, group, ...options) => ({
  name,
  group,
  stage: name,
  kind: 'tests',
  args: [...vitestArgs(name, reportOf(name)), '--reporter=default', ...options],
})

/**
 * Returns the arguments with which Node runs a project of Vitest, and writes its results to `report`.
 *
 * @param {string} project
 * @param {string} report
 */
export function vitestArgs(project, report) {
  return [
    'node_modules/vitest/vitest.mjs',
    'run',
    `--project=${project}`,
    // A test that passes only at the second attempt has failed.
    '--retry=0',
    '--reporter=json',
    `--outputFile.json=${report}`,
  ]
}

/**
 * Returns a theme that runs these test files, whichever projects they belong to.
 *
 * @param {readonly string[]} files
 * @returns {Theme}
 */
export function themeOfFiles(files) {
  const { args, ...theme } = tests('tests', 'tests', ...files)
  return { ...theme, args: args.filter((arg) => !arg.startsWith('--project=')) }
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
 * @param {import('../programs/node-versions.mjs').NodeName} name
 * @returns {Theme}
 */
function onNode(name) {
  const { args, ...theme } = tests(name, 'nodes', '--maxWorkers=1', ...ON_EACH_NODE)
  const ofUnit = args.map((arg) => (arg.startsWith('--project=') ? '--project=unit' : arg))
  return {
    ...theme,
    stage: 'nodes',
    needs: [name],
    args: ['scripts/test-runner/on-node.mjs', name, ...ofUnit],
  }
}

/**
 * Returns the path of the report of a theme.
 *
 * @param {string} name
 */
export function reportOf(name) {
  return `.cache/test/${name}.json`
}

/**
 * Returns the option for more workers than cores, for tests that wait for disks, processes or timers.
 *
 * @param {number} perCore
 */
const workers = (perCore) => `--maxWorkers=${Math.ceil(availableParallelism() * perCore)}`

/**
 * The checks run the same commands as the scripts in `package.json`.
 *
 * @type {readonly Theme[]}
 */
export const THEMES = [
  check('format', 'node_modules/oxfmt/bin/oxfmt', '--check'),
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
  check('build', 'node_modules/typescript-native/bin/tsc', '-b', 'tsconfig.build.json'),
  check('types', 'node_modules/typescript-native/bin/tsc', '-p', 'tsconfig.json'),
  tests('unit', 'check', workers(1.5)),
  { ...tests('simulator', 'simulator'), stage: 'unit' },
  // These tests mostly wait, while the other two mostly compute.
  { ...tests('etcd', 'etcd', workers(2)), stage: 'unit', needs: ['etcd'] },
  ...NODES.map(onNode),
  // Idle nodes use CPU time too. On a slow machine, those of more workers would use most of it.
  { ...tests('process', 'process', workers(1.5)), needs: ['etcd', 'chromium'] },
  tests('alone', 'process'),
]

/** `types` has checked the source of `build`, which adds the declarations of each package. */
const LONG_ONLY = ['unused', 'build', ...NODES, 'alone']

/**
 * Returns the themes of a run.
 *
 * @param {'short' | 'long'} run
 */
export function themesOf(run) {
  return THEMES.filter(({ name, kind }) =>
    LONG_ONLY.includes(name) ? run === 'long' : run === 'short' || kind === 'tests',
  )
}

/**
 * Returns the themes with these names or groups, in their fixed order, or all of the run without names.
 * Returns the first unknown name as a string.
 *
 * @param {readonly string[]} names
 * @param {'short' | 'long'} run
 * @returns {readonly Theme[] | string}
 */
export function selectThemes(names, run) {
  const themes = themesOf(run)
  const isNamed = (/** @type {Theme} */ theme, /** @type {string} */ name) =>
    theme.name === name || theme.group === name
  const unknown = names.find((name) => !themes.some((theme) => isNamed(theme, name)))
  if (unknown !== undefined) return unknown
  if (names.length === 0) return themes
  return themes.filter((theme) => names.some((name) => isNamed(theme, name)))
}
