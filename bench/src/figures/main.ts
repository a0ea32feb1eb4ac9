/**
 * `npm run figures [-- BENCHMARK…]`: measures the figures of the manual with the recommended
 * releases of Node.js and etcd. It saves each result at once, so a failure loses only one benchmark.
 *
 * @module
 */

import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '@rollcall/runtime/testing'
import { launchOn, MAIN_VERSIONS } from '../../../scripts/release/versions.ts'
import type { Report } from '../suite/scenario.ts'
import { temporaryFolder } from '../tools/temporary-folder.ts'
import { BENCHMARKS } from './benchmarks.ts'
import { readResults, resultOf, RESULTS_FILE, RUNS, writeResults } from './results.ts'

const BENCH = ['--import', 'tsx', '--conditions=rollcall-source', 'bench/src/main.ts']

process.exitCode = await main(process.argv.slice(2))

async function main(chosen: readonly string[]): Promise<number> {
  if (chosen.some((name) => !Object.hasOwn(BENCHMARKS, name))) {
    console.error(`Usage: npm run figures [-- BENCHMARK…]\n\n${Object.keys(BENCHMARKS).join('\n')}`)
    return 2
  }
  const failed: string[] = []
  for (const [name, args] of Object.entries(BENCHMARKS)) {
    if (chosen.length > 0 && !chosen.includes(name)) continue
    const reports = await runRepeatedly(args)
    if (reports) writeResults({ ...readResults(), [name]: resultOf(args, reports) })
    else failed.push(name)
  }
  if (failed.length > 0) {
    console.error(
      `Some benchmarks failed. Repeat them with: npm run figures -- ${failed.join(' ')}`,
    )
    return 1
  }
  console.log(`Wrote ${RESULTS_FILE}. Run "npm run docs" to update the manual.`)
  return 0
}

/** Returns undefined if a run fails. */
async function runRepeatedly(args: string): Promise<Report[] | undefined> {
  await using folder = await temporaryFolder()
  const file = join(folder.path, 'report.json')
  const { program, env } = launchOn(MAIN_VERSIONS)
  const reports: Report[] = []
  while (reports.length < RUNS) {
    console.log(`\nRun ${reports.length + 1} of ${RUNS}: npm run bench -- ${args}`)
    const all = [...BENCH, ...args.split(' '), '--json', file]
    if (spawnSync(program, all, { cwd: ROOT, env, stdio: 'inherit' }).status !== 0) return undefined
    reports.push(JSON.parse(readFileSync(file, 'utf8')) as Report)
  }
  return reports
}
