/**
 * Own members with temporary data, for tests.
 *
 * @module
 */

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { start, systemClock, type RunningActor } from '@rollcall/runtime'
import { freePort, until } from '@rollcall/runtime/testing'
import { onTestFinished } from 'vitest'
import { etcdProgram, type EtcdRelease } from '../../../../../../../scripts/programs/etcd.mjs'
import { recordingLog } from '../../../../testing/observers/recording-log.ts'
import { Endpoint } from '../../client/endpoint.ts'
import { METHODS, type Method } from '../../client/methods.ts'
import { AnyMember } from '../any-member.ts'
import { Membership, type MembershipOptions } from '../membership.ts'
import { OwnMember, type OwnMemberOptions } from '../own-member.ts'
import { isRunningAt } from '../raft-api.ts'

export const FOUND = { kind: 'found', token: 'one' } as const

export interface MemberSetUp extends Partial<OwnMemberOptions> {
  /** Default: the etcd under test. */
  readonly release?: EtcdRelease | undefined
  readonly host?: string
}

/** A place for one member. Each opened member ends with the test. */
export async function setUpMember({ release, host = '127.0.0.1', ...options }: MemberSetUp = {}) {
  const root = mkdtempSync(join(tmpdir(), 'rollcall-own-'))
  onTestFinished(() => {
    rmSync(root, { recursive: true, force: true })
  })
  const etcd = etcdProgram(release)
  const port = await freePort()
  const raft = `${host}:${port}`
  const { log, lines } = recordingLog()
  const all = {
    name: 'n1',
    folder: join(root, 'member'),
    listen: raft,
    advertise: raft,
    program: () => Promise.resolve(etcd),
    clock: systemClock,
    log,
    ...options,
  }
  const open = () => {
    // gRPC would delay connections to a path that has failed before.
    const member = new OwnMember({ ...all, sockets: mkdtempSync(join(root, 's')) })
    onTestFinished(() => member.close())
    return member
  }
  return { root, raft, lines, open, options: all }
}

/** Sends one request to a member. */
export async function ask<Request, Response>(
  url: string,
  method: Method<Request, Response>,
  request: Request,
): Promise<Response> {
  const endpoint = new Endpoint({ url, tls: {}, clock: systemClock })
  try {
    return await endpoint.call(method, request, { timeoutMs: 5_000, token: undefined })
  } finally {
    endpoint.close()
  }
}

/** Changes the membership through the member at this client URL. */
export function membershipAt(url: string, options: Partial<MembershipOptions> = {}): Membership {
  const any = new AnyMember([url], systemClock)
  onTestFinished(() => any[Symbol.dispose]())
  return new Membership({
    any,
    prefix: '/rollcall',
    scheme: 'http',
    isRunning: (member) => isRunningAt(member, {}),
    isAvailable: (member) => isRunningAt(member, {}),
    ...options,
  })
}

/** Adds a member to the cluster of another one, and returns when it has a vote. */
export async function joinCluster(
  member: OwnMember,
  raft: string,
  founder: Founder,
): Promise<string> {
  const { url, name, raft: founderRaft, scheme = 'http' } = founder
  const peerURLs = [`${scheme}://${raft}`]
  const { member: added } = await until('the cluster accepts a learner', () =>
    ask(url, METHODS.memberAdd, { peerURLs, isLearner: true }),
  )
  const initialCluster = [
    { name, url: `${scheme}://${founderRaft}` },
    { name: 'n2', url: `${scheme}://${raft}` },
  ]
  await member.begin({ kind: 'join', token: FOUND.token, initialCluster })
  await until('the learner is promoted', () => ask(url, METHODS.memberPromote, { ID: added.ID }))
  return added.ID
}

interface Founder {
  readonly url: string
  readonly name: string
  readonly raft: string
  readonly scheme?: string
}

const KEY = { key: Buffer.from('key') }

export async function put(url: string, value: string): Promise<void> {
  await ask(url, METHODS.txn, {
    compare: [],
    success: [{ request_put: { ...KEY, value: Buffer.from(value) } }],
  })
}

export async function valueAt(url: string): Promise<string | undefined> {
  const { kvs } = await ask(url, METHODS.range, KEY)
  return kvs[0]?.value.toString()
}

/** Runs the member until the end of the test. */
export function run(member: OwnMember): RunningActor {
  const running = start(member)
  running.ended.catch(() => {})
  return running
}
