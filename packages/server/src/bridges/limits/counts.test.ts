import type { AccessRule } from '@rollcall/protocol'
import { seededRandom, type Clock } from '@rollcall/runtime'
import { testSeed } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import {
  accessText,
  ChangingAccess,
  NODE_LIMITS,
  withLimits,
} from '../../testing/security/access.ts'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { Limits } from './limits.ts'

const TEAMS = ['p', 'q', 'r']
const ENVS = ['default', 'prod']

/** Each look at this clock ends a slice, and the next one runs when the test says so. */
function steppedClock() {
  const waiting: (() => void)[] = []
  let nowMs = 0
  const clock = {
    after: (_ms: number, act: () => void) => void waiting.push(act),
    monotonicMs: () => (nowMs += 10),
  }
  return { clock: clock as unknown as Clock, step: () => waiting.shift()?.() }
}

test('the use equals a plain count, while reloads count in slices and the planes change', async () => {
  const seed = testSeed()
  const random = seededRandom(seed)
  const pick = <T>(from: readonly T[]) => from[Math.floor(random() * from.length)] as T
  const word = (length: number) => Array.from({ length }, () => pick(['a', 'b', 'c', 'd'])).join('')
  const rule = (area: 'keys' | 'services'): Omit<AccessRule, 'policy'> => ({
    area,
    prefix: word(pick([0, 1, 1, 2])),
    may: pick(['write', 'write', 'read', 'none']),
    ...(area === 'services' && random() < 0.3 && { env: pick(ENVS) }),
  })
  const file = () => {
    const rules = () => [1, 2, 3].flatMap(() => [rule('keys'), rule('services')])
    const limits = { instances: 1, keyBytes: 1 }
    const byTeam = <T>(of: () => T) => Object.fromEntries(TEAMS.map((name) => [name, of()]))
    return withLimits(
      accessText(byTeam(rules)),
      byTeam(() => limits),
    )
  }
  await using harness = await setUpCatalog()
  const { catalog } = harness
  const { plane, register } = setUpPlane()
  const { clock, step } = steppedClock()
  const access = new ChangingAccess(file())
  const limits = new Limits({ instances: plane, catalog, access, clock, ofNode: NODE_LIMITS })
  const sizes = new Map<string, number>()
  const live = new Map<string, { service: string; env: string }>()
  const leases: { id: number; name: string; bytes: number }[] = []
  const change = async (key: string) => {
    const ref = { service: word(4), env: pick(ENVS), id: pick(['1', '2']) }
    if (live.delete(JSON.stringify(ref))) plane.cancel(ref)
    else {
      register(ref)
      live.set(JSON.stringify(ref), ref)
    }
    const bytes = pick([0, 1, 2_000])
    if (bytes === 0 && sizes.delete(key)) await catalog.kv.delete(key)
    else {
      sizes.set(key, Buffer.byteLength(key) + bytes)
      await catalog.kv.put(key, new Uint8Array(bytes))
    }
  }
  const changeLease = async () => {
    const name = word(3)
    const { id } = await catalog.keyedLeases.grant({ name, ttlMs: 60_000 })
    for (const bytes of [9, 5])
      await catalog.keyedLeases.keepAlive(id, { key: 'é', value: new Uint8Array(bytes) })
    leases.push({ id, name, bytes: 7 })
    if (random() < 0.4) await catalog.keyedLeases.revoke(leases.shift()?.id ?? 0)
  }
  const keys = [...new Set(Array.from({ length: 900 }, () => `${word(5)}é`))]
  await Promise.all(keys.map(change))
  for (let count = 0; count < 120; count += 1) await changeLease()

  for (let round = 0; round < 4; round += 1) {
    access.write(file())
    expect(limits.useOf('p').map(({ used }) => used)).toEqual([undefined, undefined])
    for (let steps = 0; limits.useOf('p').some(({ used }) => used === undefined); steps += 1) {
      expect(steps, `seed ${seed}: the count does not end`).toBeLessThan(200)
      for (const _ of TEAMS) await change(pick(keys))
      await changeLease()
      step()
    }
    await change(pick(keys))
    await changeLease()
    for (const { name: team, rights } of access.current.principals.values()) {
      const instances = [...live.values()].filter(({ service: name, env }) =>
        rights.allows({ area: 'services', may: 'write', name, env }),
      )
      const keyBytes = [...sizes, ...leases.map(({ name, bytes }) => [name, bytes] as const)]
        .filter(([name]) => rights.allows({ area: 'keys', may: 'write', name }))
        .reduce((sum, [, bytes]) => sum + bytes, 0)
      const used = limits.useOf(team).map((one) => one.used)
      expect(used, `seed ${seed}`).toEqual([instances.length, keyBytes])
    }
  }
})
