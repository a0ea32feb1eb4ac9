/**
 * Chooses the tests for a change, from the paths and texts of the files alone.
 *
 * The import graph is of no use for this, because most files reach most tests through index files.
 * But a fault is usually caught by the tests in the same folder or near it.
 *
 * @module
 */

import { posix } from 'node:path'

/** The text of each test file and each test helper, by path. */
export type TestSources = ReadonlyMap<string, string>

export interface TestChoice {
  /** The reason for each test file that runs. */
  readonly chosen: ReadonlyMap<string, string>
  /** The reason for each test file that is related to the change, but does not run. */
  readonly omitted: ReadonlyMap<string, string>
}

interface Candidate {
  readonly test: string
  readonly reason: string
  /** `own` tests always run, `folder` tests unless they are slow, and `near` tests within a budget. */
  readonly rank: 'own' | 'folder' | 'near'
}

/** The cost of the `near` tests of one changed folder. A file of unit tests costs 1. */
const NEAR_BUDGET = 8
/** The cost of a file that starts processes, or simulates a cluster. */
const SLOW_COST = 4
const SLOW = /^tests\/|^packages\/server\/test\/|\.etcd\./
const MANUAL_TESTS = /^scripts\/(?:manual|advice)\//
const BROWSER_TEST = 'tests/src/dashboard/dashboard.test.ts'

export function isTest(file: string): boolean {
  return file.endsWith('.test.ts')
}

/** Whether a file exists only to support tests. */
export function isHelper(file: string): boolean {
  return !isTest(file) && /(?:^|\/)(?:testing|tests?)\//.test(file)
}

/** Returns the tests to run for these files, which may have been deleted. */
export function chooseTests(changed: readonly string[], sources: TestSources): TestChoice {
  const chosen = new Map<string, string>()
  const omitted = new Map<string, string>()
  const spentByFolder = new Map<string, number>()
  const all = changed.flatMap((file) =>
    candidatesFor(file, sources).map((one) => ({ ...one, folder: posix.dirname(file) })),
  )
  for (const wanted of ['own', 'folder', 'near']) {
    for (const { test, reason, rank, folder } of all) {
      if (rank !== wanted || chosen.has(test) || omitted.has(test)) continue
      const cost = rank === 'near' ? costOf(test) : 0
      const spent = (spentByFolder.get(folder) ?? 0) + cost
      const obstacle = obstacleOf(test, rank)
      if (obstacle !== undefined) omitted.set(test, obstacle)
      else if (spent <= NEAR_BUDGET) {
        chosen.set(test, reason)
        spentByFolder.set(folder, spent)
      }
    }
  }
  for (const { test } of all) {
    if (!chosen.has(test) && !omitted.has(test)) omitted.set(test, 'left to "npm test"')
  }
  return { chosen, omitted }
}

function costOf(test: string): number {
  return SLOW.test(test) ? SLOW_COST : 1
}

/** Returns why a test does not run, although it is related to the change. */
function obstacleOf(test: string, rank: Candidate['rank']): string | undefined {
  if (test.startsWith('tests/src/conformance/')) return 'left to "npm run conformance"'
  const isTooSlow =
    test.endsWith('.alone.test.ts') || (rank !== 'own' && test.endsWith('.long.test.ts'))
  return isTooSlow ? 'left to "npm run test:long"' : undefined
}

/** Returns the tests that are related to one file, the most promising first. */
function candidatesFor(file: string, sources: TestSources): Candidate[] {
  if (isTest(file)) return sources.has(file) ? [{ test: file, reason: 'changed', rank: 'own' }] : []
  const tests = [...sources.keys()].filter(isTest)
  const nearestFirst = tests.toSorted((a, b) => sharedDepth(b, file) - sharedDepth(a, file))
  const where = (rank: Candidate['rank'], reason: string, fits: (test: string) => boolean) =>
    nearestFirst.filter(fits).map((test): Candidate => ({ test, reason, rank }))
  const users = usersOf(file, sources)
  const using = where('near', 'uses a changed file', (test) => users.has(test))
  if (/\.md$|^(?:docs|deploy)\//.test(file)) {
    return [...where('folder', 'checks the manual', (test) => MANUAL_TESTS.test(test)), ...using]
  }
  // The files in the root configure the scripts.
  const folder = file.includes('/') ? testedFolderOf(file) : 'scripts'
  const stem = file.replace(/\.\w+$/, '')
  const isPage = file.startsWith('packages/dashboard/')
  return [
    ...where('own', 'tests a changed file', (test) => test.startsWith(`${stem}.`)),
    ...where(
      'folder',
      'tests the dashboard in a browser',
      (test) => isPage && test === BROWSER_TEST,
    ),
    ...where('folder', 'in a changed folder', (test) => posix.dirname(test) === folder),
    ...using,
    ...where('near', 'tests the command of a changed package', (test) => isOfCommand(test, file)),
    ...where('near', 'named after a changed folder', (test) => isNamedAfter(test, folder)),
    ...(isHelper(file)
      ? []
      : where('near', 'near a changed folder', (test) => isNear(test, folder))),
  ]
}

/** The helpers in a `testing` folder belong to the tests in the folder above. */
function testedFolderOf(file: string): string {
  return posix.dirname(file).replace(/\/testing(?:\/.*)?$/, '')
}

/** Whether a test is below the folder or in the folder above it, and in the same package. */
function isNear(test: string, folder: string): boolean {
  if (packageOf(test) !== packageOf(`${folder}/`)) return false
  return test.startsWith(`${folder}/`) || posix.dirname(test) === posix.dirname(folder)
}

/** For example, the tests in `cli/src/commands/mirror/` run the package `mirror`. */
function isOfCommand(test: string, file: string): boolean {
  const [, command] = /^packages\/cli\/src\/commands\/([^/]+)\//.exec(test) ?? []
  return command !== undefined && packageOf(file) === `packages/${command}/`
}

/** For example, `fronts/native/kv/kv-routes.long.test.ts` is named after `catalog/kv/`. */
function isNamedAfter(test: string, folder: string): boolean {
  const words = posix.basename(test, '.test.ts').split(/[.-]/)
  return packageOf(test) === packageOf(`${folder}/`) && words.includes(posix.basename(folder))
}

function packageOf(path: string): string | undefined {
  return /^(?:packages\/)?[^/]+\//.exec(path)?.[0]
}

/** Returns the number of leading folders that two paths have in common. */
function sharedDepth(left: string, right: string): number {
  const [folders, others] = [left.split('/'), right.split('/')]
  return folders.findIndex((name, at) => name !== others[at])
}

/** Returns the tests and helpers that import or name a file, directly or through helpers. */
function usersOf(file: string, sources: TestSources): ReadonlySet<string> {
  const reached = new Set([file])
  // A set also visits the items that are added during the loop.
  for (const used of reached) {
    if (isTest(used)) continue
    for (const [user, text] of sources) if (refersTo(used, user, text)) reached.add(user)
  }
  return reached
}

function refersTo(used: string, user: string, text: string): boolean {
  const [, name] = /^packages\/([^/]+)\/src\/testing\/index\.ts$/.exec(used) ?? []
  if (name !== undefined && text.includes(`'@rollcall/${name}/testing'`)) return true
  if (!text.includes(posix.basename(used))) return false
  const fromUser = posix.relative(posix.dirname(user), used)
  const paths = [`'${fromUser}'`, `'./${fromUser}'`, `'${used}'`]
  return paths.some((path) => text.includes(path))
}
