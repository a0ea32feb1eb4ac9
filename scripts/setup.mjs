// @ts-check
/**
 * Installs the packages and builds the project. Takes a moment if everything is up to date.
 *
 * `npm start` and tests with real processes run it first; `node scripts/setup.mjs` runs it alone.
 * `node scripts/setup.mjs etcd chromium` provides these programs instead, or fails with advice. Names
 * such as `etcd-3.6` and `node-22` ask for a certain version.
 *
 * @module
 */
import { existsSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import {
  INSTALLED_NOTE,
  STAMP,
  isInstalledFrom,
  isSamePlatform,
  stampFor,
} from './programs/installed-packages.mjs'
import { provide } from './programs/provide.mjs'
import { ROOT, StepFailure, runStep } from './processes/run-step.mjs'
import { lockSetup } from './processes/setup-lock.mjs'

export const COMPILER = 'node_modules/typescript-native/bin/tsc'
/** Makes the checkout's commands available in a shell. `npx` would check the build at each call. */
export const EXPORT_PATH = 'export PATH="$PWD/node_modules/.bin:$PATH"'
/** An npm that runs this script passes its own options on. */
const UNINHERITED = ['--no-dry-run', '--no-global']
const NODE_MIN = { major: 20, minor: 19 }

/** Throws `StepFailure` after it has printed the error. */
export function setUp() {
  checkNode()
  const release = lockSetup()
  try {
    installPackages()
    build()
  } finally {
    release()
  }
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

/**
 * Throws `StepFailure` after it has printed the error.
 *
 * @param {readonly string[]} names
 */
export function setUpPrograms(names) {
  // The scripts that download from Debian are written in TypeScript.
  const release = lockSetup()
  try {
    if (!existsSync(join(ROOT, COMPILER))) installPackages()
  } finally {
    release()
  }
  if (!provide(names)) throw new StepFailure('a program is missing')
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
    else setUpPrograms(names)
  } catch (error) {
    if (!(error instanceof StepFailure)) throw error
    process.exitCode = 1
  }
}
