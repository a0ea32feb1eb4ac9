/**
 * `npm run mutate`: puts small faults into the source, one at a time, and lists those that no unit
 * test notices. Fails if less than 85 % of them are noticed.
 *
 *     npm run mutate -- PATH...                files or folders
 *     npm run mutate                           the files that differ from the last release
 *     npm run mutate -- PATH --near            with only the tests in the folder of each file
 *     npm run mutate -- PATH --tests FOLDER    with those and the tests in FOLDER
 *     npm run mutate -- PATH --since REF       only the lines that differ from a commit
 *     npm run mutate -- PATH --fresh           without the results of earlier runs
 *
 * A killed mutant is not tried again while its file and the test file that killed it are unchanged.
 *
 * @module
 */

import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { crc32 } from 'node:zlib'
import { LAST_RELEASE_COMMIT } from '../programs/releases.ts'
import { ROOT } from '../processes/run-step.mjs'
import { changedLinesIn } from './changed-lines.ts'
import { Hunt, isNear, type Killers } from './hunt.ts'
import { mutateFiles, type MutatedFile } from './mutants.ts'
import { Trials } from './trials.ts'

const KILLED_MIN_PERCENT = 85
const RESULTS = join(ROOT, '.cache/mutants')

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    near: { type: 'boolean' },
    since: { type: 'string' },
    fresh: { type: 'boolean' },
    tests: { type: 'string', multiple: true },
  },
})

const print = (line: string): void => void process.stdout.write(`${line}\n`)
const note = (line: string): void => void process.stderr.write(`${line}\n`)
const fromRoot = (path: string): string => relative(ROOT, resolve(path))
const git = (...args: string[]): string[] =>
  execFileSync('git', args, { cwd: ROOT, encoding: 'utf8' }).split('\n')

function sourceFiles(): string[] {
  const paths =
    positionals.length > 0
      ? git('ls-files', '-co', '--exclude-standard', '--', ...positionals.map(fromRoot))
      : git('diff', '--name-only', options.since ?? LAST_RELEASE_COMMIT, '--', 'packages/*/src/*')
  return paths.filter(
    (path) =>
      /\.tsx?$/.test(path) &&
      !/\.test\.|\.d\.ts$|\/testing\//.test(path) &&
      existsSync(join(ROOT, path)),
  )
}

/** Applies `--since`. A file that git does not track yet has only new lines. */
function withSelectedMutants(file: MutatedFile): MutatedFile {
  if (options.since === undefined || !git('ls-files', '--', file.path).includes(file.path))
    return file
  const isChanged = changedLinesIn(git('diff', '-U0', options.since, '--', file.path).join('\n'))
  return { ...file, mutants: file.mutants.filter(({ line }) => isChanged(line)) }
}

const digests = new Map<string, string>()

/** Returns the digest that a file had at the first call, since it may be edited during a run. */
function digestOf(path: string): string {
  const text = (): Buffer | '' =>
    existsSync(join(ROOT, path)) ? readFileSync(join(ROOT, path)) : ''
  const digest = digests.get(path) ?? createHash('sha256').update(text()).digest('hex').slice(0, 24)
  digests.set(path, digest)
  return digest
}

type SavedKiller = [index: string, testFile: string, digest: string]

/** Killers are stored by the index of their mutant, so each selection of lines has its own file. */
function resultsFileOf({ path, mutants }: MutatedFile): string {
  const selection = crc32(mutants.map(({ line }) => line).join())
  return join(RESULTS, `${digestOf(path)}-${selection}.killers.json`)
}

function savedKillers(mutated: MutatedFile): Killers {
  const file = resultsFileOf(mutated)
  if (!existsSync(file) || options.fresh === true) return {}
  const saved = JSON.parse(readFileSync(file, 'utf8')) as SavedKiller[]
  const valid = saved.filter(([, testFile, digest]) => digestOf(testFile) === digest)
  return Object.fromEntries(valid.map(([index, testFile]) => [index, testFile]))
}

function saveKillers(mutated: MutatedFile, killers: Killers): void {
  const saved = Object.entries(killers).map(([index, test]) => [index, test, digestOf(test)])
  mkdirSync(RESULTS, { recursive: true })
  writeFileSync(resultsFileOf(mutated), JSON.stringify(saved))
}

/** Returns the test files in the folder of a source file, and the others that it may get. */
function testsFor(file: MutatedFile, all: readonly string[]): string[][] {
  const near = all.filter((test) => isNear(test, file))
  const ownPackage = `${file.path.split('/', 2).join('/')}/`
  const starts = options.tests?.map(fromRoot) ?? (options.near === true ? [] : [ownPackage])
  const far = all.filter((test) => starts.some((start) => test.startsWith(start)))
  return [near, far.filter((test) => !near.includes(test))]
}

function shorten(code: string): string {
  const line = code.replaceAll(/\s+/g, ' ')
  return line.length > 70 ? `${line.slice(0, 69)}…` : line
}

const score = (killed: number, all: number): string =>
  `${killed} of ${all} killed (${(Math.floor((1000 * killed) / all) / 10).toFixed(1)} %)`

async function main(): Promise<number> {
  const files = (await mutateFiles(sourceFiles()))
    .map(withSelectedMutants)
    .filter(({ mutants }) => mutants.length > 0)
  const count = files.reduce((sum, { mutants }) => sum + mutants.length, 0)
  if (count === 0) {
    note('Found nothing to mutate. Name TypeScript files of this repository, or their folders.')
    return 2
  }
  note(`${count} mutants in ${files.length} ${files.length === 1 ? 'file' : 'files'}`)
  await using trials = await Trials.open(files)
  const testFiles = await trials.testFiles()
  for (const path of [...files.map((file) => file.path), ...testFiles]) digestOf(path)
  const hunt = new Hunt(trials, note)
  let killed = 0
  for (const file of files) {
    let killers = savedKillers(file)
    for (const tests of testsFor(file, testFiles)) {
      killers = await hunt.run(file, tests, killers)
      saveKillers(file, killers)
    }
    const alive = file.mutants.filter((_, index) => !(index in killers))
    killed += file.mutants.length - alive.length
    print(`${file.path}: ${score(file.mutants.length - alive.length, file.mutants.length)}`)
    for (const { id, line, original, replacement } of alive) {
      const state = hunt.reached.has(id) ? 'survived' : 'not reached'
      print(`  ${line} ${state}: ${shorten(original)}  →  ${shorten(replacement)}`)
    }
  }
  print(score(killed, count))
  return 100 * killed >= KILLED_MIN_PERCENT * count ? 0 : 1
}

process.exitCode = await main()
