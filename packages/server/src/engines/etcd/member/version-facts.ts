/**
 * Reads the version and the members of a cluster: from the database of a member, which need not
 * run, and from the raft ports of running members, which need no majority.
 *
 * @module
 */

import { join } from 'node:path'
import { tryJson } from '@rollcall/runtime'
import { readBuckets } from './bolt-file.ts'
import { FILES } from './etcd-arguments.ts'
import { bodyOf, type RaftTls } from './raft-api.ts'
import type { ListedMember } from './version-step.ts'

export interface ClusterFacts {
  /** The oldest release among the members when they were last all running, for example `3.5.0`. */
  readonly clusterVersion: string
  readonly members: readonly ListedMember[]
}

export interface RunningFacts extends ClusterFacts {
  /** The version of the program that has answered. */
  readonly version: string
}

/** Returns undefined if the folder of the member has no readable database. */
export async function readStored(folder: string): Promise<ClusterFacts | undefined> {
  const [cluster, members] =
    (await readBuckets(join(folder, FILES.database), ['cluster', 'members'])) ?? []
  if (!cluster || !members) return undefined
  return {
    clusterVersion: cluster.get('clusterVersion')?.toString() ?? '',
    members: Array.from(members.values(), (member) => listed(tryJson(member.toString()))),
  }
}

/** Returns the answers of the members that run. Skips the URLs of unix sockets. */
export async function askRunning(
  urls: readonly string[],
  tls: RaftTls | undefined,
): Promise<readonly RunningFacts[]> {
  const asked = urls.filter((url) => /^https?:/.test(url))
  return (await Promise.all(asked.map((url) => askOne(url, tls)))).flat()
}

async function askOne(url: string, tls: RaftTls | undefined): Promise<readonly RunningFacts[]> {
  const [versions, members] = await Promise.all(
    ['/version', '/members'].map(async (path) => tryJson((await bodyOf({ url, tls }, path)) ?? '')),
  )
  const { etcdserver: version, etcdcluster: clusterVersion } = fieldsOf(versions)
  if (typeof version !== 'string' || typeof clusterVersion !== 'string') return []
  return [{ version, clusterVersion, members: Array.isArray(members) ? members.map(listed) : [] }]
}

function listed(record: unknown): ListedMember {
  const { id, peerURLs, isLearner, clientURLs } = fieldsOf(record)
  const urls: readonly unknown[] = Array.isArray(peerURLs) ? peerURLs : []
  return {
    // JSON parsing rounds the 64-bit id, but in the same way in every list.
    id: Number(id),
    url: urls.map(String).find((url) => url.startsWith('http')) ?? '',
    isLearner: isLearner === true,
    hasStarted: Array.isArray(clientURLs),
  }
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return Object(value) as Readonly<Record<string, unknown>>
}
