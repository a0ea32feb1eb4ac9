/**
 * Leases: they end after their ttl, not before, and with all their keys at once.
 *
 * @module
 */

import { expect, test } from 'vitest'
import type { Engine } from '../../catalog/engine.ts'
import {
  contentOf,
  doAll,
  expectNothingSince,
  live,
  nextChange,
  put,
  read,
  type EngineKind,
} from './storage.ts'

const ABSENT = 4_711

export function leaseContract(kind: EngineKind): void {
  test('grants whole seconds, never less than requested', async () => {
    const { engine } = await live(kind)
    const granted = async (ttlMs: number) => (await engine.leases.grant({ ttlMs })).ttlMs
    expect(await granted(1)).toBeGreaterThanOrEqual(2_000)
    expect(await granted(5_001)).toBe(6_000)
    for (const ttlMs of [0, -1, Number.NaN, 864_000_001]) {
      await expect(granted(ttlMs)).rejects.toMatchObject({ code: 'invalid_argument' })
    }
  })

  test('accepts a requested id once, and otherwise generates one', async () => {
    const { engine } = await live(kind)
    const asked = { ttlMs: 9_000, id: 2 ** 53 - 1 }
    expect(await engine.leases.grant(asked)).toEqual({ id: asked.id, ttlMs: 9_000 })
    await expect(engine.leases.grant(asked)).rejects.toMatchObject({ code: 'already_exists' })
    for (const id of [0, -1, 1.5, 2 ** 53]) {
      const granting = engine.leases.grant({ ttlMs: 9_000, id })
      await expect(granting).rejects.toMatchObject({ code: 'invalid_argument' })
    }
    const drawn = await Promise.all(
      Array.from({ length: 50 }, () => engine.leases.grant({ ttlMs: 9_000 })),
    )
    expect(new Set(drawn.map(({ id }) => id)).size).toBe(50)
    expect(drawn.every(({ id }) => Number.isSafeInteger(id) && id > 0)).toBe(true)
  })

  test('a lease ends soon after its ttl, not before, and with all its keys at once', async () => {
    const { engine, storage } = await live(kind)
    const { id, ttlMs } = await engine.leases.grant({ ttlMs: 3_000 })
    await doAll(engine, put('stays'))
    const { revision } = await doAll(engine, put('a', '', id), put('b', '', id))
    await storage.elapse(ttlMs - 500)
    expect(await contentOf(engine)).toHaveProperty('a')
    expect((await engine.leases.timeToLive(id))?.remainingMs).toBeGreaterThan(0)
    await storage.elapse(500 + kind.lateMs)
    const [, ...end] = await nextChange(engine, revision + 1)
    expect(end).toEqual(['-a', '-b'])
    expect(await contentOf(engine)).toEqual({ stays: '' })
    expect(await engine.leases.timeToLive(id)).toBeUndefined()
    expect(await engine.leases.keepAlive([id])).toEqual([undefined])
  })

  test('renews many leases at once, and answers in the order of the ids', async () => {
    const { engine, storage } = await live(kind)
    const kept = await engine.leases.grant({ ttlMs: 4_000 })
    const left = await engine.leases.grant({ ttlMs: 4_000 })
    await doAll(engine, put('kept', '', kept.id), put('left', '', left.id))
    for (let times = 0; times < 3; times += 1) {
      await storage.elapse(3_000)
      const renewed = await engine.leases.keepAlive([ABSENT, kept.id])
      expect(renewed).toEqual([undefined, kept])
    }
    await untilGone(engine, 'left')
    expect(Object.keys(await contentOf(engine))).toEqual(['kept'])
    expect(await engine.leases.timeToLive(kept.id)).toMatchObject({ ttlMs: 4_000 })
  })

  test('a revocation ends a lease and its keys in one revision, once', async () => {
    const { engine } = await live(kind)
    const { id } = await engine.leases.grant({ ttlMs: 60_000 })
    const { revision } = await doAll(engine, put('a', '', id), put('b', '', id), put('c'))
    const revoked = await engine.leases.revoke(id)
    expect(revoked.revision).toBeGreaterThan(revision)
    expect(await nextChange(engine, revision + 1)).toEqual([revoked.revision, '-a', '-b'])
    expect(await contentOf(engine)).toEqual({ c: '' })
    await expect(engine.leases.revoke(id)).rejects.toMatchObject({ code: 'lease_not_found' })
    const other = await engine.leases.grant({ ttlMs: 60_000, id })
    const again = await engine.leases.revoke(other.id)
    expect(again.revision).toBeGreaterThanOrEqual(revoked.revision)
    await expectNothingSince(engine, revoked.revision)
  })

  test('rejects a commit with a missing lease, and changes nothing', async () => {
    const { engine } = await live(kind)
    const { id } = await engine.leases.grant({ ttlMs: 60_000 })
    await engine.leases.revoke(id)
    const refusal = { code: 'lease_not_found', details: { lease: id } }
    await expect(doAll(engine, put('a'), put('b', '', id))).rejects.toMatchObject(refusal)
    expect(await contentOf(engine)).toEqual({})
    const unused = { compares: [], then: [put('a')], otherwise: [put('b', '', id)] }
    expect(await engine.commit(unused)).toMatchObject({ succeeded: true })
    await expect(doAll(engine, put('c', '', 1.5))).rejects.toMatchObject({
      code: 'invalid_argument',
    })
  })

  test('a key belongs only to the lease of its last put', async () => {
    const { engine } = await live(kind)
    const one = await engine.leases.grant({ ttlMs: 60_000 })
    const two = await engine.leases.grant({ ttlMs: 60_000 })
    await doAll(engine, put('free', '', one.id), put('moved', '', one.id), put('bound'))
    await doAll(engine, put('free'), put('moved', '', two.id), put('bound', '', one.id))
    await engine.leases.revoke(one.id)
    expect(Object.keys(await contentOf(engine))).toEqual(['free', 'moved'])
    await engine.leases.revoke(two.id)
    expect(Object.keys(await contentOf(engine))).toEqual(['free'])
  })

  test('the end of a lease keeps a key that is written under another lease at the same time', async () => {
    const { engine } = await live(kind)
    const ending = await engine.leases.grant({ ttlMs: 60_000 })
    const other = await engine.leases.grant({ ttlMs: 60_000 })
    await doAll(engine, put('ending', 'a', ending.id))

    await Promise.all([doAll(engine, put('other', 'b', other.id)), engine.leases.revoke(ending.id)])

    expect(await contentOf(engine)).toEqual({ other: 'b' })
  })

  test('requests during the end of a lease get consistent answers', async () => {
    const { engine } = await live(kind)
    const leases = await Promise.all(
      Array.from({ length: 30 }, () => engine.leases.grant({ ttlMs: 60_000 })),
    )
    const asked = leases.map(async ({ id }, at) => {
      const key = `k/${at}`
      const putting = doAll(engine, put(key, '', id)).catch(() => undefined)
      const revoking = engine.leases.revoke(id)
      const [renewed] = await engine.leases.keepAlive([id])
      const late = await doAll(engine, put(`late/${at}`, '', id)).catch(() => undefined)
      await Promise.all([putting, revoking])
      return { renewed, late, key }
    })
    for (const { late } of await Promise.all(asked)) expect(late).toBeUndefined()
    expect(await contentOf(engine)).toEqual({})
    expect(await engine.leases.keepAlive(leases.map(({ id }) => id))).toEqual(
      leases.map(() => undefined),
    )
  })
}

async function untilGone(engine: Engine, key: string): Promise<void> {
  for (let tries = 0; tries < 1_000; tries += 1) {
    const { results } = await doAll(engine, read(key))
    const [result] = results
    if (result?.kind === 'got' && result.entry === undefined) return
  }
  throw new Error(`The key "${key}" still exists.`)
}
