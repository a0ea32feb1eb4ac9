// @ts-check
/**
 * Installs the packages and builds the project. Takes a moment if everything is up to date.
 *
 * `npm start` and tests with real processes run it first; `node scripts/setup.mjs` runs it alone.
 * `node scripts/setup.mjs etcd chromium` only downloads these programs; `node-22` is one too.
 *
 * @module
 */
import { existsSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import {
  INSTALLED_NOTE,
  STAMP,
  isInstalledFrom,
  isSamePlatform,
  stampFor,
} from './programs/installed-packages.mjs'
import { NODES, nodeOf, prefixOf } from './programs/node-versions.mjs'
import { ROOT, StepFailure, runStep } from './processes/run-step.mjs'

/** The files that each program has after its download. */
const PROGRAMS = {
  etcd: ['bookworm/usr/bin/etcd', 'trixie/usr/bin/etcd'],
  chromium: [process.env['CHROMIUM'] ?? 'chromium'],
}
export const COMPILER = 'node_modules/typescript-native/bin/tsc'
/** An npm that runs this script passes its own options on. */
const UNINHERITED = ['--no-dry-run', '--no-global']
const NODE_MIN = { major: 20, minor: 19 }

/** Throws `StepFailure` after it has printed the error. */
export function setUp() {
  checkNode()
  installPackages()
  build()
}

/** Throws `StepFailure` after it has printed the error. */
export function build() {
  // Always run the compiler, which detects changes itself in less than a second.
  runStep({
    name: 'build',
    doing: 'compiling what changed',
    command: process.execPath,
    // The bundle needs only the types of the SDK.
    args: [COMPILER, '-b', 'packages/client/tsconfig.build.json'],
    advice: 'Correct the errors above, then run it again.',
  })
  runStep({
    name: 'bundle',
    doing: 'joining the files of the command',
    command: process.execPath,
    args: ['scripts/bundle.mjs'],
    advice: 'Correct the errors above, then run it again.',
  })
}

/**
 * The name that the test runner looks for.
 *
 * @public
 */
export { setUp as setup }

/** @param {keyof typeof PROGRAMS} name */
export function hasProgram(name) {
  return PROGRAMS[name].every((file) => existsSync(resolve(ROOT, '.cache/debian', name, file)))
}

/**
 * Downloads a program for the tests. A failure is only printed; the tests that need it then fail.
 *
 * @param {keyof typeof PROGRAMS} name
 */
export function fetchProgram(name) {
  if (hasProgram(name)) return
  tryStep({
    name,
    doing: 'downloading its packages with apt (nothing is installed)',
    command: process.execPath,
    args: ['node_modules/tsx/dist/cli.mjs', `scripts/programs/debian/${name}.ts`],
    advice: `This step needs Debian with working package sources. The tests that need ${name} will fail.`,
  })
}

/** @param {import('./programs/node-versions.mjs').NodeName} name */
export function fetchNode(name) {
  if (existsSync(nodeOf(name))) return
  const wanted = name.replace('node-', 'nodejs=')
  tryStep({
    name,
    doing: 'downloading it from conda-forge into .cache/',
    command: 'micromamba',
    args: ['create', '-y', '-q', '-p', prefixOf(name), '-c', 'conda-forge', wanted],
    advice: `This step needs micromamba on the PATH. The tests on ${name} will fail.`,
  })
}

/** @param {import('./processes/run-step.mjs').Step} step */
function tryStep(step) {
  try {
    runStep(step)
  } catch (error) {
    if (!(error instanceof StepFailure)) throw error
  }
}

function checkNode() {
  const [major = 0, minor = 0] = process.versions.node.split('.').map(Number)
  if (major > NODE_MIN.major || (major === NODE_MIN.major && minor >= NODE_MIN.minor)) return
  process.stderr.write(
    `Rollcall needs Node ${NODE_MIN.major}.${NODE_MIN.minor} or later; this is ${process.version} ` +
      `(${process.execPath}).\nInstall a newer Node from https://nodejs.org and run it again.\n`,
  )
  throw new StepFailure('Node is too old')
}

/** Throws `StepFailure` after it has printed the error. */
export function installPackages() {
  const lockText = readFileSync(join(ROOT, 'package-lock.json'), 'utf8')
  const stamp = stampFor(lockText, process)
  if (read(STAMP) === stamp || adopt(lockText, stamp)) {
    console.log('packages: up to date')
    return
  }
  runStep({
    name: 'packages',
    doing: 'installing with "npm ci"',
    command: 'npm',
    // The compiler and the test runner are development packages, which NODE_ENV may exclude.
    args: ['ci', '--include=dev', '--include=optional', '--no-audit', '--no-fund', ...UNINHERITED],
    advice:
      'npm must be on the PATH. It needs access to its registry (see "npm config get registry") or a cache with the packages.',
  })
  writeFileSync(join(ROOT, STAMP), stamp)
}

/**
 * Accepts a manual install if it matches the lock file, and writes its stamp.
 *
 * @param {string} lockText
 * @param {string} stamp
 */
function adopt(lockText, stamp) {
  const before = read(STAMP)
  const note = read(INSTALLED_NOTE)
  if (note === undefined || (before !== undefined && !isSamePlatform(before, stamp))) return false
  if (!isInstalledFrom(parseLock(lockText), parseLock(note))) return false
  writeFileSync(join(ROOT, STAMP), stamp)
  return true
}

/** @param {string} text */
function parseLock(text) {
  return /** @type {import('./programs/installed-packages.mjs').LockFile} */ (JSON.parse(text))
}

/** @param {string} path */
function read(path) {
  const file = join(ROOT, path)
  return existsSync(file) ? readFileSync(file, 'utf8') : undefined
}

const [, script, ...names] = process.argv
if (script !== undefined && realpathSync(script) === fileURLToPath(import.meta.url)) {
  try {
    if (names.length === 0) setUp()
    for (const name of /** @type {const} */ (['etcd', 'chromium']))
      if (names.includes(name)) fetchProgram(name)
    for (const name of NODES) if (names.includes(name)) fetchNode(name)
  } catch (error) {
    if (!(error instanceof StepFailure)) throw error
    process.exitCode = 1
  }
}
