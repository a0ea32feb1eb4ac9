/**
 * The steps that prove a release, in the order in which they run.
 *
 * @module
 */

import { ETCD_RELEASES, type EtcdRelease } from '../programs/etcd.mjs'
import type { NodeName } from '../programs/node-versions.mjs'
import { RELEASES } from '../programs/releases.ts'
import { THEMES } from '../test-runner/themes.mjs'
import { MAIN_VERSIONS, type Versions } from './versions.ts'

export type Group =
  | 'check'
  | 'test'
  | 'long'
  | 'node'
  | 'etcd'
  | 'upgrade'
  | 'conformance'
  | 'guard'

export interface Step {
  /** The group, or the group and a part of it: `upgrade/0.4.0`. */
  readonly name: string
  readonly group: Group
  readonly job: Job
  readonly versions: Versions
  /** Whether other steps may run at the same time. Test runs, upgrades and the guard use all cores. */
  readonly sharesMachine: boolean
}

/** What a step runs. Paths are relative to the root of the checkout. */
export type Job =
  | {
      readonly kind: 'themes'
      readonly run: 'check' | 'short' | 'long'
      readonly themes: readonly string[]
    }
  | {
      readonly kind: 'test-file'
      readonly project: string
      /** A test file, or a folder with a slash at its end. */
      readonly file: string
      readonly run?: 'long'
    }
  | { readonly kind: 'script'; readonly file: string; readonly args: readonly string[] }

export const CONFORMANCE = 'tests/src/conformance/'
const SHORT_RUN: Job = { kind: 'themes', run: 'short', themes: [] }
/** The oldest supported version, and the one for which the command sets further options of V8. */
const OTHER_NODES: readonly NodeName[] = ['node-20', 'node-24']
const OTHER_ETCDS = ETCD_RELEASES.filter((release) => !MAIN_VERSIONS.etcd.includes(release))
/** The releases through which the operator's origins `upgrade-etcd-…` take a cluster. */
const ETCD_UPGRADES: readonly Versions['etcd'][] = [
  ['3.4', '3.5', '3.6', '3.7'],
  ['3.5', '3.5.37', '3.6', '3.7'],
]
/** These files run several clusters at once, whose nodes a further load would make late. */
const USE_ALL_CORES: ReadonlySet<string> = new Set(['conformance/doctor/mistakes'])

/** Returns all steps. `files` are the files of the checkout, among which it finds the conformance tests. */
export function releaseSteps(files: readonly string[]): Step[] {
  const conformanceTests = files.filter(
    (file) => file.startsWith(CONFORMANCE) && file.endsWith('.test.ts'),
  )
  return [
    alone('check', 'check', { kind: 'themes', run: 'check', themes: [] }),
    alone('test', 'test', SHORT_RUN),
    ...longSteps(),
    ...OTHER_NODES.map(nodeStep),
    ...OTHER_ETCDS.flatMap(etcdSteps),
    ...RELEASES.map(upgradeStep),
    ...ETCD_UPGRADES.map((etcd) => on({ etcd }, upgradeStep(`etcd-${etcd[0]}`))),
    ...conformanceTests.map(conformanceStep),
    alone('guard', 'guard', { kind: 'script', file: 'bench/src/main.ts', args: ['guard'] }),
  ]
}

/** Whether `selector` is the name of a step, or a leading part of it, such as `conformance/nacos`. */
export function isSelectedBy({ name }: Step, selector: string): boolean {
  return name === selector || name.startsWith(`${selector}/`)
}

/** The long process tests install the package from git, which has only the committed files. */
export function needsCommit({ job }: Step): boolean {
  return job.kind === 'themes' && job.run === 'long' && job.themes.includes('process')
}

/** Each stage of the long run is a step, so that an interruption loses only one stage. */
function longSteps(): Step[] {
  const all = THEMES.long
  return [...new Set(all.map(({ stage }) => stage))].map((stage) => {
    const themes = all.filter((theme) => theme.stage === stage).map(({ name }) => name)
    return alone(`long/${stage}`, 'long', { kind: 'themes', run: 'long', themes })
  })
}

function nodeStep(node: NodeName): Step {
  return on({ node }, alone(node.replace('-', '/'), 'node', SHORT_RUN))
}

function etcdSteps(release: EtcdRelease): Step[] {
  return [
    alone(`etcd/${release}/engine`, 'etcd', longTests('etcd', 'packages/server/src/engines/etcd/')),
    alone(`etcd/${release}/members`, 'etcd', longTests('process', 'tests/src/members/')),
  ].map((step) => on({ etcd: [release] }, step))
}

function upgradeStep(release: string): Step {
  // The operator always completes its first cluster, and starts no other one after this short time.
  const args = ['--operator', '--only', `upgrade-${release}`, '--minutes', '0.01']
  const file = 'tests/src/robustness/main.ts'
  return alone(`upgrade/${release}`, 'upgrade', { kind: 'script', file, args })
}

function conformanceStep(file: string): Step {
  const name = `conformance/${file.slice(CONFORMANCE.length, -'.test.ts'.length)}`
  const step = USE_ALL_CORES.has(name) ? alone : shared
  return step(name, 'conformance', { kind: 'test-file', project: 'conformance', file })
}

function longTests(project: string, folder: string): Job {
  return { kind: 'test-file', project, file: folder, run: 'long' }
}

function on(versions: Partial<Versions>, step: Step): Step {
  return { ...step, versions: { ...step.versions, ...versions } }
}

function alone(name: string, group: Group, job: Job): Step {
  return { name, group, job, versions: MAIN_VERSIONS, sharesMachine: false }
}

function shared(name: string, group: Group, job: Job): Step {
  return { name, group, job, versions: MAIN_VERSIONS, sharesMachine: true }
}
