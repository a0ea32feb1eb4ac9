/**
 * The steps that prove a release, in the order in which they run.
 *
 * @module
 */

import { RELEASES } from '../programs/releases.ts'
import { THEMES } from '../test-runner/themes.mjs'

export type Group = 'test' | 'long' | 'install' | 'comparison' | 'upgrade' | 'conformance' | 'guard'

export interface Step {
  /** The group, or the group and a part of it: `upgrade/0.4.0`. */
  readonly name: string
  readonly group: Group
  readonly job: Job
  /** Whether other steps may run at the same time. Test runs, upgrades and the guard use all cores. */
  readonly sharesMachine: boolean
}

/** What a step runs. Paths are relative to the root of the checkout. */
export type Job =
  | {
      readonly kind: 'themes'
      readonly run: 'short' | 'long'
      readonly themes: readonly string[]
      /** Test files of these themes that other steps run. */
      readonly omitted?: readonly string[]
    }
  | {
      readonly kind: 'test-file'
      readonly project: string
      readonly file: string
      readonly run?: 'long'
    }
  | { readonly kind: 'script'; readonly file: string; readonly args: readonly string[] }

export const CONFORMANCE = 'tests/src/conformance/'
const INSTALLATION = 'tests/src/package/package.test.ts'
const COMPARISON = 'tests/src/comparison/last-release.alone.test.ts'

/** Returns all steps. `files` are the files of the checkout, among which it finds the conformance tests. */
export function releaseSteps(files: readonly string[]): Step[] {
  const conformanceTests = files.filter(
    (file) => file.startsWith(CONFORMANCE) && file.endsWith('.test.ts'),
  )
  return [
    alone('test', 'test', { kind: 'themes', run: 'short', themes: [] }),
    ...longSteps(),
    shared('install', 'install', longTest('process', INSTALLATION)),
    shared('comparison', 'comparison', longTest('alone', COMPARISON)),
    ...RELEASES.map(upgradeStep),
    ...conformanceTests.map(conformanceStep),
    alone('guard', 'guard', { kind: 'script', file: 'bench/src/main.ts', args: ['guard'] }),
  ]
}

/** Whether `selector` is the name of a step, or a leading part of it, such as `conformance/nacos`. */
export function isSelectedBy({ name }: Step, selector: string): boolean {
  return name === selector || name.startsWith(`${selector}/`)
}

/** Each stage of the long run is a step, so that an interruption loses only one stage. */
function longSteps(): Step[] {
  const all = THEMES.long
  const omitted = [INSTALLATION, COMPARISON]
  return [...new Set(all.map(({ stage }) => stage))].map((stage) => {
    const themes = all.filter((theme) => theme.stage === stage).map(({ name }) => name)
    return alone(`long/${stage}`, 'long', { kind: 'themes', run: 'long', themes, omitted })
  })
}

function upgradeStep(release: string): Step {
  // The operator always completes its first cluster, and starts no other one after this short time.
  const args = ['--operator', '--only', `upgrade-${release}`, '--minutes', '0.01']
  const file = 'tests/src/robustness/main.ts'
  return alone(`upgrade/${release}`, 'upgrade', { kind: 'script', file, args })
}

function conformanceStep(file: string): Step {
  const name = `conformance/${file.slice(CONFORMANCE.length, -'.test.ts'.length)}`
  return shared(name, 'conformance', { kind: 'test-file', project: 'conformance', file })
}

/** The long form of a test file has all its cases, such as the installation from git. */
function longTest(project: string, file: string): Job {
  return { kind: 'test-file', project, file, run: 'long' }
}

function alone(name: string, group: Group, job: Job): Step {
  return { name, group, job, sharesMachine: false }
}

function shared(name: string, group: Group, job: Job): Step {
  return { name, group, job, sharesMachine: true }
}
