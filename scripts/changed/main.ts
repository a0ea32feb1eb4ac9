/**
 * `npm run check:changed` formats, lints and type-checks a change, and runs the tests near it.
 * The last line of the output is `N passed, N failed`.
 *
 * @module
 */

import { existsSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { performance } from 'node:perf_hooks'
import { parseArgs } from 'node:util'
import { stopRequests } from '../processes/child.mjs'
import { ROOT } from '../processes/run-step.mjs'
import { runThemes } from '../test-runner/run-themes.mjs'
import { formatSummary, sumUp } from '../test-runner/tally.mjs'
import {
  allFiles,
  changesSince,
  filesAt,
  pendingChanges,
  UsageError,
  type Changes,
} from './changed-files.ts'
import { chooseTests, isHelper, isTest, type TestSources } from './choose-tests.ts'
import { themesOfChange } from './themes-of-change.ts'

const USAGE = `Usage: npm run check:changed -- [--since REF] [--list] [PATH...]

Without arguments, checks the uncommitted changes and the commits that the upstream
branch (or main) lacks. If there are none, checks the last commit.

  --since REF  checks all changes since this commit, branch or tag
  --list       only prints the files and the chosen tests
  PATH         checks this file or folder, even if it has not changed`

const OPTIONS = {
  since: { type: 'string' },
  list: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
} as const

/** A long list of files that do not run would hide the rest of the output. */
const OMITTED_SHOWN_MAX = 5

try {
  process.exitCode = await main()
} catch (error) {
  const isBadOption =
    error instanceof TypeError && 'code' in error && String(error.code).startsWith('ERR_PARSE_ARGS')
  if (!(error instanceof UsageError) && !isBadOption) throw error
  console.error(`${error.message}\n\n${USAGE}`)
  process.exitCode = 2
}

async function main(): Promise<number> {
  const { values, positionals } = parseArgs({ options: OPTIONS, allowPositionals: true })
  if (values.help) {
    console.log(USAGE)
    return 0
  }
  const { files: changed, origin } = changesOf(values.since, positionals)
  const { chosen, omitted } = chooseTests(changed, readTestSources())
  printList(`Files ${origin}`, changed)
  if (chosen.size === 0) console.log('No tests are chosen.')
  printByReason(chosen, 'Tests')
  printByReason(omitted, 'Not run', values.list ? Infinity : OMITTED_SHOWN_MAX)
  if (values.list) return 0

  const present = changed.filter((file) => existsSync(join(ROOT, file)))
  const themes = themesOfChange({ changed, present, tests: [...chosen.keys()] })
  const rows = await runThemes(themes, { run: undefined, stop: stopRequests() })
  console.log(`\n${formatSummary(rows, performance.now())}`)
  return sumUp(rows).failed === 0 ? 0 : 1
}

function changesOf(since: string | undefined, paths: readonly string[]): Changes {
  if (paths.length === 0) {
    return since === undefined ? pendingChanges(ROOT) : changesSince(ROOT, since)
  }
  // npm runs the script in the root, and names the folder of the caller in INIT_CWD.
  const absolute = paths.map((path) => resolve(process.env['INIT_CWD'] ?? '.', path))
  const named = filesAt(ROOT, absolute)
  if (since === undefined) return named
  const { files, origin } = changesSince(ROOT, since)
  return { files: [...new Set([...files, ...named.files])], origin: `named, or ${origin}` }
}

function readTestSources(): TestSources {
  const files = allFiles(ROOT).filter(
    (file) => isTest(file) || (isHelper(file) && file.endsWith('.ts')),
  )
  return new Map(files.map((file) => [file, readFileSync(join(ROOT, file), 'utf8')]))
}

function printByReason(reasons: ReadonlyMap<string, string>, title: string, max = Infinity): void {
  for (const reason of new Set(reasons.values())) {
    const tests = [...reasons.keys()].filter((test) => reasons.get(test) === reason)
    printList(`${title} (${reason})`, tests, max)
  }
}

function printList(title: string, files: readonly string[], max = Infinity): void {
  console.log(`${title}:${files.length === 0 ? ' none' : ''}`)
  for (const file of files.slice(0, max)) console.log(`  ${file}`)
  if (files.length > max) console.log(`  and ${files.length - max} more, which --list shows`)
}
