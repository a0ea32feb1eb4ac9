/**
 * Engines on a running etcd, for the tests of a file.
 *
 * @module
 */

import { silentLog, start, systemClock, systemRandom, type Clock } from '@rollcall/runtime'
import { afterAll, beforeAll, onTestFinished } from 'vitest'
import { openEtcdEngine, type EtcdEngine } from '../../engines/etcd/index.ts'
import { EtcdMembers } from './etcd-members.ts'

/** One member of etcd for all tests of a file. */
export interface EtcdOfFile {
  readonly url: string
  /** Returns a new prefix for the keys of one test. */
  readonly newPrefix: () => string
}

/** Starts etcd before the first test of the calling file, and stops it after the last. */
export function etcdOfFile(name: string): EtcdOfFile {
  let etcd: EtcdMembers | undefined
  let prefixes = 0
  beforeAll(async () => {
    etcd = await EtcdMembers.start({ members: 1 })
  })
  afterAll(async () => {
    await etcd?.[Symbol.asyncDispose]()
  })
  return {
    get url() {
      return etcd?.endpoints[0] ?? ''
    },
    newPrefix: () => `/${name}/${(prefixes += 1)}`,
  }
}

export interface RunningEngineOptions {
  readonly url: string
  readonly prefix: string
  readonly node?: string
  readonly user?: { readonly name: string; readonly password: string }
  readonly clock?: Clock
  readonly needsEtcdExpiry?: () => boolean
}

/** Opens an engine, and runs it until the end of the test. */
export async function runEtcdEngine(options: RunningEngineOptions): Promise<EtcdEngine> {
  const { url, prefix, node = 'n1', user, clock = systemClock, ...more } = options
  const parts = { clock, random: systemRandom, log: silentLog }
  const access = { endpoints: [url], ...(user && { user }) }
  const engine = await openEtcdEngine({ ...parts, ...more, prefix, node, access })
  const running = start(engine)
  running.ended.catch(() => {})
  onTestFinished(async () => {
    await Promise.allSettled([running[Symbol.asyncDispose]()])
  })
  return engine
}
