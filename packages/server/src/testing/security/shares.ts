/**
 * A node with several principals, for the tests of their shares of the node's limits.
 *
 * @module
 */

import type { LimitUse } from '@rollcall/protocol'
import { chunksOf } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect } from 'vitest'
import type { Operation } from '../../catalog/engine.ts'
import { putRecord } from '../../catalog/json-record.ts'
import { aliveKey, sessionKey } from '../../catalog/sessions/records.ts'
import { accessText, as, setUpApp, withLimits, type Answer, type AppSetUp } from '../index.ts'
import type { TestIssuer } from './issuer.ts'

const AREAS = ['services', 'keys', 'coordination', 'namespaces', 'sentinel'] as const
const rulesOf = (prefix: string) => AREAS.map((area) => ({ area, prefix, may: 'write' }) as const)
const ALL_FOUR = { instances: 500, keyBytes: '1MiB', writesPerSecond: 100_000, watchers: 500 }
export const times = <T>(length: number, of: (at: number) => T) =>
  Array.from({ length }, (_, at) => of(at))
export const SESSION = 'PUT /v1/session/create'

/** `pay` and `hr` have limits, and `free` has none. */
export async function setUp(more: AppSetUp = {}, issuer?: TestIssuer) {
  const rules = { pay: rulesOf('pay'), hr: rulesOf('hr'), free: rulesOf('free') }
  const access = withLimits(accessText(rules, issuer), { pay: ALL_FOUR, hr: ALL_FOUR })
  const t = await setUpApp({ fronts: ['consul', 'raftd'], access, token: 'root', ...more })
  t.cluster.hidesOthers = true
  const later = async () => {
    await t.catalog.clock.advance(10)
    await t.clock.advance(0)
    return undefined
  }
  const settled = <T>(asked: Promise<T>): Promise<T> =>
    until('the answer is there', () => Promise.race([asked, later()]), { everyMs: 1 })
  const call = (line: string, body?: unknown, who = 'pay') =>
    settled(t.ask(line.replace(' ~', ' /registry/v1'), { ...as(who), body }))
  const shares = async (who = 'pay') => {
    const { shares: all = [] } = (await call('GET ~/whoami', undefined, who)).body
    return Object.fromEntries((all as LimitUse[]).map((one) => [one.limit, [one.used, one.max]]))
  }
  /** Repeats a request until it is refused. */
  const flood = async (ask: (at: number) => Promise<Answer>) => {
    for (let passed = 0; passed < 50; passed += 1) {
      const answer = await ask(passed)
      if (answer.status >= 300) return { passed, status: answer.status, text: answer.text }
    }
    throw new Error('no request was refused')
  }
  const restore = async () => {
    const { bytes: body } = await call('GET ~/backup', undefined, 'root')
    const headers = { ...as('root').headers, 'content-type': 'application/x-ndjson' }
    expect((await settled(t.api('POST /restore', { headers, body }))).status).toBe(200)
  }
  /** Writes records straight into the engine, which is faster than requests. */
  const store = async (records: readonly Operation[], together = 4_000) => {
    for (const then of chunksOf(records, together)) {
      const { revision } = await settled(t.catalog.engine.commit({ compares: [], then }))
      await settled(t.catalog.catalog.readable({ minRevision: revision }))
    }
  }
  /** The records are those of 0.4.0. */
  const storeSessions = (count: number, owner: string) => {
    const record = { atEnd: 'release', lockDelayMs: 0, note: '', owner }
    const ids = times(count, (at) => `${owner}-${at}`)
    return store(
      ids.flatMap((id) => [putRecord(sessionKey(id), record), putRecord(aliveKey(id), {})]),
    )
  }
  return Object.assign(t, { call, settled, shares, flood, restore, store, storeSessions })
}

type SetUp = Awaited<ReturnType<typeof setUp>>

export function refusalOf(passed: number, what: string, status = 413): object {
  return {
    passed,
    status,
    text: expect.stringMatching(`over its share of \\\\?"${what}`) as string,
  }
}

export interface Loop {
  readonly limits?: AppSetUp['limits']
  /** What others have. */
  readonly others?: () => Operation[]
  readonly ask: (t: SetUp, team: string, at: number) => Promise<Answer>
  readonly passed: number
}

export async function expectStopAtShare(
  what: string,
  { limits = {}, others, ask, passed }: Loop,
): Promise<void> {
  await using t = await setUp({ limits })
  await t.store(others?.() ?? [])
  expect(await t.flood((at) => ask(t, 'pay', at))).toMatchObject(refusalOf(passed, what))
  expect((await ask(t, 'hr', 0)).status).toBeLessThan(300)
  const before = (await t.shares())[what]

  await t.restore()

  // A backup has no locks.
  if (what === 'coordinationBytes') expect((await t.shares())[what]?.[0]).toBe(0)
  else {
    const use = await until('the node has counted', async () =>
      t.clock.advance(0).then(async () => (await t.shares())[what]),
    )
    expect(use).toEqual(before)
    expect((await ask(t, 'pay', passed)).status).toBe(413)
  }
}
