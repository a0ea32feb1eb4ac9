/**
 * Refuses to start an etcd program whose version would harm its cluster. Changes nothing.
 *
 * @module
 */

import type { RegistryError } from '@rollcall/protocol/errors'
import { unavailable } from '../../../catalog/engine/refusals.ts'
import type { EtcdProgram } from './find-etcd.ts'
import type { RaftTls } from './raft-api.ts'
import { releaseOf } from './releases.ts'
import { askRunning, readStored, type ClusterFacts } from './version-facts.ts'
import { isForgetful, isOutdated, stepProblem, type ClusterVersions } from './version-step.ts'

export interface MemberFolder {
  /** The folder of the member. */
  readonly folder: string
  /** The certificate of this node, if the cluster has a secret. */
  readonly tls?: RaftTls | undefined
}

export interface LaunchOptions extends MemberFolder {
  readonly program: EtcdProgram
}

/** Rejects with `unavailable` if the program must not run with the data in the folder. */
export async function assertMayLaunch(options: LaunchOptions): Promise<void> {
  refuse(await launchProblem(options))
}

/**
 * Returns why the program must not run with the data in the folder. Returns undefined if it may
 * run, or if there is no data.
 */
export async function launchProblem(options: LaunchOptions): Promise<string | undefined> {
  const { folder, program, tls } = options
  const stored = await readStored(folder)
  // An ordinary restart does not wait for other members.
  if (!stored || releaseOf(stored.clusterVersion) === releaseOf(program.version)) return undefined
  return stepProblem({ program, ...(await compared(stored, tls)) })
}

/**
 * Asks the members with these peer URLs for the versions that a new member must fit. Rejects with
 * `unavailable` if none of them answers.
 */
export async function askVersions(
  urls: readonly string[],
  tls: RaftTls | undefined,
): Promise<ClusterVersions> {
  const running = await askRunning(urls, tls)
  if (running.length === 0) throw unreachable(urls)
  return {
    clusterVersions: running.map(({ clusterVersion }) => clusterVersion),
    // A new member may get a copy of the database of any other one.
    isListOutdated: running.some(({ version }) => isForgetful(version)),
  }
}

/** Throws `unavailable` if the program must not join a cluster with these versions. */
export function assertMayJoin(program: EtcdProgram, versions: ClusterVersions): void {
  refuse(stepProblem({ program, ...versions }))
}

/**
 * Whether a member on etcd 3.5 needs a repair before the upgrade to etcd 3.6. This can be called
 * while the member is running.
 */
export async function needsRepair({ folder, tls }: MemberFolder): Promise<boolean> {
  const stored = await readStored(folder)
  if (!stored || releaseOf(stored.clusterVersion) !== '3.5') return false
  return (await compared(stored, tls)).isListOutdated
}

async function compared(
  { clusterVersion, members }: ClusterFacts,
  tls: RaftTls | undefined,
): Promise<ClusterVersions> {
  const running = await askRunning(
    members.map(({ url }) => url),
    tls,
  )
  const lists = [[], ...running.map((facts) => facts.members)]
  return {
    clusterVersions: [clusterVersion, ...running.map((facts) => facts.clusterVersion)],
    isListOutdated: lists.some((current) => isOutdated(members, current)),
  }
}

function refuse(problem: string | undefined): void {
  if (problem === undefined) return
  throw unavailable(problem, 'etcd_version')
}

function unreachable(urls: readonly string[]): RegistryError {
  const tried = urls.filter((url) => url.startsWith('http')).join(', ')
  const message = `No member of the catalog answers at its raft port (${tried}); check that this node can reach these ports.`
  return unavailable(message, 'raft_unreachable')
}
