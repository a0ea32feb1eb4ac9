/**
 * An etcd of one or three members with default settings.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { Child, freePort, type Core } from '@rollcall/runtime/testing'
import type { Tools } from '../../../scripts/programs/debian/bench-tools.ts'
import { grpcCall } from './grpc-call.ts'
import { METHODS, serializableRange } from './grpc-frame.ts'
import { Leftovers } from './leftovers.ts'
import { temporaryFolder } from './temporary-folder.ts'

const READY_WITHIN_MS = 30_000
const ASK_EVERY_MS = 50
const never = new AbortController().signal

/** A running etcd. Disposing of it kills the process and removes its data. */
export interface Etcd extends AsyncDisposable {
  readonly url: string
  readonly pid: number
}

/** Disposing of the cluster kills the members and removes their data. */
export interface EtcdCluster extends AsyncDisposable {
  /** The URL of each member for clients. */
  readonly urls: readonly [string, string, string]
  readonly pids: readonly number[]
}

/** Starts one member on loopback and waits until it answers. */
export async function startEtcd(tools: Tools, core: Core): Promise<Etcd> {
  const etcd = await startEtcdCluster(tools, core, ['bench'])
  return { ...etcd, url: etcd.urls[0], pid: etcd.pids[0] ?? 0 }
}

/** Starts the members on loopback, and waits until each answers. */
export async function startEtcdCluster(
  { etcd, env }: Tools,
  core: Core,
  names: readonly string[] = ['a', 'b', 'c'],
): Promise<EtcdCluster> {
  await using started = new Leftovers()
  const freeUrl = async () => `http://127.0.0.1:${await freePort()}`
  const places: { name: string; client: string; peer: string }[] = []
  for (const name of names) places.push({ name, client: await freeUrl(), peer: await freeUrl() })
  const children: Child[] = []
  for (const { name, client, peer } of places) {
    const options = {
      name,
      'data-dir': started.use(await temporaryFolder()).path,
      'listen-client-urls': client,
      'advertise-client-urls': client,
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
      'initial-cluster': places.map((place) => `${place.name}=${place.peer}`).join(','),
      'log-level': 'error',
    }
    const args = Object.entries(options).map(([option, value]) => `--${option}=${value}`)
    children.push(started.use(new Child({ program: etcd, args, core, env })))
  }
  for (const [at, child] of children.entries())
    await untilEtcdAnswers(places[at]?.client ?? '', child)
  const leftovers = started.move()
  return {
    urls: places.map(({ client }) => client) as unknown as EtcdCluster['urls'],
    pids: children.map(({ pid }) => pid),
    [Symbol.asyncDispose]: () => leftovers[Symbol.asyncDispose](),
  }
}

/** Waits until a member answers. Rejects if it ends or takes too long. */
async function untilEtcdAnswers(url: string, child: Child): Promise<void> {
  const deadlineMs = systemClock.monotonicMs() + READY_WITHIN_MS
  for (;;) {
    try {
      await grpcCall(url, METHODS.range, serializableRange('ready'))
      return
    } catch (error) {
      if (child.hasEnded || systemClock.monotonicMs() > deadlineMs) {
        throw new Error(`etcd does not answer:\n${child.output}`, { cause: error })
      }
    }
    await systemClock.sleep(ASK_EVERY_MS, never)
  }
}
