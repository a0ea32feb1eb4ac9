/**
 * Reads the version and the members of a cluster: from the database of a member, which need not
 * run, and from the raft ports of running members, which need no majority.
 *
 * @module
 */

import { once } from 'node:events'
import { get as getPlain, type IncomingMessage } from 'node:http'
import { get as getSecure } from 'node:https'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { readBuckets } from './bolt-file.ts'
import { FILES } from './etcd-arguments.ts'
import type { RaftTls } from './raft-probes.ts'
import type { ListedMember } from './version-step.ts'

const DATABASE = join(FILES.data, 'member', 'snap', 'db')
const ANSWER_WITHIN_MS = 2_000

export interface ClusterFacts {
  /** For example `3.5.0`: the earliest release among the members, when all of them last ran. */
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
    (await readBuckets(join(folder, DATABASE), ['cluster', 'members'])) ?? []
  if (!cluster || !members) return undefined
  return {
    clusterVersion: cluster.get('clusterVersion')?.toString() ?? '',
    members: Array.from(members.values(), (member) => listed(parse(member.toString()))),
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
  const [versions, members] = await Promise.all([
    getJson(`${url}/version`, tls),
    getJson(`${url}/members`, tls),
  ])
  const { etcdserver: version, etcdcluster: clusterVersion } = fieldsOf(versions)
  if (typeof version !== 'string' || typeof clusterVersion !== 'string') return []
  return [{ version, clusterVersion, members: Array.isArray(members) ? members.map(listed) : [] }]
}

async function getJson(url: string, tls: RaftTls | undefined): Promise<unknown> {
  const options = { agent: false, signal: AbortSignal.timeout(ANSWER_WITHIN_MS) }
  try {
    // Only the authority matters: every node has the secret from which it is derived.
    const request = url.startsWith('https:')
      ? getSecure(url, { ...options, ...tls, checkServerIdentity: () => undefined })
      : getPlain(url, options)
    // A failure after the headers also ends the answer.
    request.on('error', () => {})
    const [answer] = (await once(request, 'response')) as [IncomingMessage]
    return parse(await text(answer))
  } catch {
    return undefined
  }
}

function listed(record: unknown): ListedMember {
  const { id, peerURLs, isLearner, clientURLs } = fieldsOf(record)
  const urls: readonly unknown[] = Array.isArray(peerURLs) ? peerURLs : []
  return {
    // JSON rounds the 64 bits, but alike in all lists.
    id: Number(id),
    url: urls.map(String).find((url) => url.startsWith('http')) ?? '',
    isLearner: isLearner === true,
    hasStarted: Array.isArray(clientURLs),
  }
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return Object(value) as Readonly<Record<string, unknown>>
}

function parse(json: string): unknown {
  try {
    return JSON.parse(json)
  } catch {
    return undefined
  }
}
