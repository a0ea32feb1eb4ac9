/**
 * Runs the scenarios against two versions, and judges the differences.
 *
 * @module
 */

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ROOT } from '@rollcall/runtime/testing'
import { COMMAND } from '../../../scripts/programs/paths.ts'
import { commandOf, type Release } from '../../../scripts/programs/releases.ts'
import { BASELINE, INTENDED } from './intended.ts'
import { differencesOf, type Difference } from './judge/differences.ts'
import { explain, type Verdict } from './judge/explain.ts'
import type { Build } from './nodes/node.ts'
import { Recording, type Scenario } from './recording.ts'
import { SCENARIOS } from './scenarios/all.ts'

/** A scenario mostly waits for answers, so several together use the cores better. */
const SCENARIOS_AT_ONCE = 4

export const CHECKOUT = 'checkout'
export type Version = Release | typeof CHECKOUT

export interface CompareOptions {
  readonly old: Version
  readonly new: Version
  /** Runs only the scenarios whose names contain this text. */
  readonly only?: string | undefined
  readonly note: (line: string) => void
}

export interface Comparison extends Verdict {
  /** The calls that the new version got. */
  readonly calls: readonly string[]
  readonly intendedCount: number
  /** Valid calls that both versions refused, so that their success is not compared. */
  readonly refused: readonly string[]
}

export async function compare(options: CompareOptions): Promise<Comparison> {
  const { only = '', note } = options
  const builds = [await buildOf(options.old, note), await buildOf(options.new, note)] as const
  const calls: string[] = []
  const refused: string[] = []
  const differences: Difference[] = []
  const waiting = SCENARIOS.filter(({ name }) => name.includes(only))
  const runWaiting = async (): Promise<void> => {
    for (let scenario = waiting.shift(); scenario; scenario = waiting.shift()) {
      const [old, current] = await Promise.all([run(scenario, builds[0]), run(scenario, builds[1])])
      const found = differencesOf(old.transcript, current.transcript)
      note(`${scenario.name}: ${current.transcript.size} calls, ${found.length} differences`)
      calls.push(...current.transcript.keys())
      // The examples come from the checkout, so two releases may both lack a route.
      if (options.new === CHECKOUT) {
        refused.push(...current.refused.filter((call) => old.refused.includes(call)))
      }
      differences.push(...found)
    }
  }
  await Promise.all(Array.from({ length: SCENARIOS_AT_ONCE }, runWaiting))
  const intended = options.old === BASELINE && options.new === CHECKOUT ? INTENDED : []
  const { unexplained, unused } = explain(differences, intended)
  const intendedCount = differences.length - unexplained.length
  // An entry may belong to a scenario that has not run.
  return { calls, refused, intendedCount, unexplained, unused: only === '' ? unused : [] }
}

async function buildOf(version: Version, note: CompareOptions['note']): Promise<Build> {
  if (version !== CHECKOUT) return { version, command: await commandOf(version, note) }
  const manifest = await readFile(join(ROOT, 'package.json'), 'utf8')
  return { version: (JSON.parse(manifest) as { version: string }).version, command: COMMAND }
}

async function run(scenario: Scenario, build: Build) {
  await using recording = new Recording(scenario.name, build)
  await scenario.run(recording)
  return { transcript: recording.transcript(), refused: recording.refused }
}
