/**
 * Engines on a running etcd, for the tests of a file.
 *
 * @module
 */

import { silentLog, start, systemClock, systemRandom, type Clock } from '@rollcall/runtime'
import { afterAll, beforeAll, onTestFinished } from 'vitest'
import {
  openEtcdEngine,
  type EtcdEngine,
  type EtcdEngineOptions,
} from '../../engines/etcd/index.ts'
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
  /** A further endpoint, through which a node with its own member reaches the other members. */
  readonly tunnel?: string
  readonly needsEtcdExpiry?: () => boolean
  readonly isLasting?: (key: string) => boolean
}

const UNDISPUTED: NonNullable<EtcdEngineOptions['own']> = {
  tls: undefined,
  refusal: () => undefined,
  isDisplaced: () => false,
  remembered: () => [],
  obstacle: () => undefined,
}

/** Opens an engine, and runs it until the end of the test. */
export async function runEtcdEngine(options: RunningEngineOptions): Promise<EtcdEngine> {
  const { url, prefix, node = 'n1', user, clock = systemClock, tunnel, ...more } = options
  const parts = { clock, random: systemRandom, log: silentLog }
  const access = { endpoints: tunnel === undefined ? [url] : [url, tunnel], ...(user && { user }) }
  const own = tunnel === undefined ? {} : { own: UNDISPUTED }
  const isExternal = tunnel === undefined && !url.startsWith('unix:')
  const external = isExternal ? { isLasting: () => true } : {}
  const engine = await openEtcdEngine({
    ...parts,
    ...external,
    ...more,
    ...own,
    prefix,
    node,
    access,
  })
  const running = start(engine)
  running.ended.catch(() => {})
  onTestFinished(async () => {
    await Promise.allSettled([running[Symbol.asyncDispose]()])
  })
  return engine
}
