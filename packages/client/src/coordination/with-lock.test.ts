import {
  limitExceeded,
  QUEUE_LIMIT,
  RegistryError,
  type HeldLock,
  type QueuedLock,
} from '@rollcall/protocol'
import { seededRandom, silentLog } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { errorOf as errorOfResponse } from '../http/problems.ts'
import { noServer } from '../http/unanswered.ts'
import { Servers } from '../http/servers.ts'
import type { Leases } from './leases.ts'
import type { LockRequest, Locks } from './locks.ts'
import { withLock, type OwnLock, type WithLockOptions } from './with-lock.ts'

const TTL_MS = 20_000
/** The ttl without the margin of 15 %. */
const USABLE_MS = 17_000
const TOKEN = 42
const HELD: HeldLock = { name: 'job', owner: 'me', held: true, token: TOKEN }
const QUEUED: QueuedLock = { held: false, token: TOKEN, position: 1 }

/** A fake of the calls, whose answers the test may replace. */
function setUp() {
  const clock = new FakeClock()
  const asked: LockRequest[] = []
  const revoked: number[] = []
  const far = {
    acquire: async (_request: LockRequest): Promise<HeldLock | QueuedLock> => HELD,
    keepAlive: async () => ({ id: 7, ttlMs: TTL_MS }),
    isDown: false,
    failure: new RegistryError('unavailable', 'No.'),
    isCurrent: true,
  }
  const leases: Pick<Leases, 'grant' | 'keepAlive' | 'revoke'> = {
    grant: async ({ ttlMs, name = '' }) => {
      if (far.isDown) throw far.failure
      return { id: 7, name, ttlMs, state: 'CREATE' }
    },
    keepAlive: () => far.keepAlive(),
    revoke: async (id) => {
      revoked.push(id)
    },
  }
  const locks: Pick<Locks, 'acquire' | 'check'> = {
    acquire: (_name, request) => {
      asked.push(request)
      return far.acquire(request)
    },
    check: async () => ({ current: far.isCurrent, token: TOKEN }),
  }
  const client = { leases: leases as Leases, locks: locks as Locks }
  const parts = { client, clock, random: seededRandom(1), log: silentLog }
  const run = <T>(work: (lock: OwnLock) => Promise<T> | T, options: WithLockOptions = {}) =>
    withLock(parts, { ttlMs: TTL_MS, ...options, name: 'job' }, work)
  return { clock, asked, revoked, far, run }
}

/** Returns the error of a call, which may reject before the test awaits it. */
function errorOf(call: Promise<unknown>): Promise<unknown> {
  return call.then(
    () => undefined,
    (error: unknown) => error,
  )
}

/** Work that ends when its signal aborts, and records when. */
function untilAborted(clock: FakeClock) {
  const seen: { lock?: OwnLock; abortedMs?: number } = {}
  const work = (lock: OwnLock) => {
    seen.lock = lock
    return new Promise<string>((resolve) => {
      lock.signal.addEventListener('abort', () => {
        seen.abortedMs = clock.monotonicMs()
        resolve('stopped')
      })
    })
  }
  return { seen, work }
}

test('runs the work with the token, and releases the lock after it', async () => {
  const { clock, asked, revoked, run } = setUp()
  const result = run(async ({ token, isHeld }) => {
    await clock.sleep(60_000, new AbortController().signal)
    expect(revoked).toEqual([])
    return [token, isHeld]
  })
  await clock.advance(0)
  await clock.advance(60_000)
  expect(await result).toEqual([TOKEN, true])
  expect(asked).toMatchObject([{ lease: 7, keepsPlace: true }])
  expect(revoked).toEqual([7])
})

test('releases the lock if the work fails', async () => {
  const { revoked, run } = setUp()
  await expect(run(() => Promise.reject(new Error('broken')))).rejects.toThrow('broken')
  expect(revoked).toEqual([7])
})

test('keeps its place in the queue until the time is over', async () => {
  const { clock, asked, revoked, far, run } = setUp()
  far.acquire = async ({ waitMs = 0, keepsPlace }) => {
    await clock.sleep(waitMs, new AbortController().signal)
    if (keepsPlace) return QUEUED
    throw new RegistryError('lock_held', 'Held.')
  }
  const refused = errorOf(run(() => {}, { waitMs: 70_000 }))
  await clock.advance(0)
  await clock.advance(70_000)
  expect(await refused).toMatchObject({ code: 'lock_held' })
  expect(asked.map(({ waitMs, keepsPlace }) => [waitMs, keepsPlace])).toEqual([
    [30_000, true],
    [30_000, true],
    [10_000, false],
  ])
  expect(new Set(asked.map(({ owner }) => owner)).size).toBe(1)
  expect(revoked).toEqual([7])
})

test('aborts the work before the ttl ends if no renewal is confirmed', async () => {
  const { clock, far, run } = setUp()
  far.keepAlive = () => Promise.reject(new RegistryError('unavailable', 'No.'))
  const { seen, work } = untilAborted(clock)
  const lost = errorOf(run(work))
  await clock.advance(0)
  await clock.advance(USABLE_MS - 1)
  expect(seen.lock?.isHeld).toBe(true)
  await clock.advance(1)
  expect(await lost).toMatchObject({ code: 'lease_lost' })
  expect(seen.abortedMs).toBe(USABLE_MS)
  expect(seen.lock?.isHeld).toBe(false)
})

test('aborts the work if the lock was released although the lease lives', async () => {
  const { clock, far, revoked, run } = setUp()
  const { seen, work } = untilAborted(clock)
  const lost = errorOf(run(work))
  await clock.advance(0)
  await clock.advance(TTL_MS)
  expect(seen.abortedMs).toBeUndefined()
  far.isCurrent = false
  await clock.advance(TTL_MS / 3)
  expect(await lost).toMatchObject({ code: 'not_holder' })
  expect(revoked).toEqual([7])
})

test('names the lease as a cause if it is revoked between a renewal and the check of the token', async () => {
  const { clock, far, run } = setUp()
  const renewedAtMs: number[] = []
  far.keepAlive = async () => {
    renewedAtMs.push(clock.monotonicMs())
    far.keepAlive = () => Promise.reject(new RegistryError('lease_not_found', 'No.'))
    far.isCurrent = false
    return { id: 7, ttlMs: TTL_MS }
  }
  const lost = errorOf(run(untilAborted(clock).work))
  await clock.advance(0)
  await clock.advance(TTL_MS / 3)
  expect(renewedAtMs).toHaveLength(1)
  expect(await lost).toMatchObject({
    code: 'not_holder',
    message: expect.stringContaining('the lock "job": its lease has ended, it left the queue, or'),
  })
})

test('the signal of the caller ends the wait, or the work with its result', async () => {
  const { clock, far, revoked, run } = setUp()
  const stop = new AbortController()
  const { work } = untilAborted(clock)
  const result = run(work, { signal: stop.signal })
  await clock.advance(0)
  stop.abort()
  expect(await result).toBe('stopped')

  far.acquire = ({ signal }) =>
    new Promise((_, reject) => {
      signal?.addEventListener('abort', () => {
        reject(new Error('aborted'))
      })
    })
  const other = new AbortController()
  const refused = errorOf(run(work, { signal: other.signal }))
  await clock.advance(0)
  other.abort(new Error('enough'))
  expect(await refused).toMatchObject({ message: 'enough' })
  expect(revoked).toEqual([7, 7])
})

test('a wait outlasts an outage that ends its lease', async () => {
  const { clock, far, run } = setUp()
  const { keepAlive } = far
  const refuse = () => Promise.reject(new RegistryError('unavailable', 'No.'))
  Object.assign(far, { keepAlive: refuse, acquire: refuse })
  const result = run(() => 'done')
  await clock.advance(0)
  far.isDown = true
  await clock.advance(10 * TTL_MS)
  Object.assign(far, { isDown: false, keepAlive, acquire: async () => HELD })
  await clock.advance(TTL_MS)
  expect(await result).toBe('done')
})

test('waits for a registry that has never answered only if the wait has a limit', async () => {
  const { clock, far, run } = setUp()
  far.isDown = true
  expect(await errorOf(run(() => {}))).toMatchObject({ code: 'unavailable' })
  const short = errorOf(run(() => {}, { waitMs: 5_000 }))
  const long = run(() => 'done', { waitMs: 60_000 })
  await clock.advance(0)
  await clock.advance(5_000)
  expect(await short).toMatchObject({ code: 'unavailable' })
  far.isDown = false
  await clock.advance(10_000)
  expect(await long).toBe('done')
})

const ELECTING = errorOfResponse({
  status: 503,
  body: { code: 'unavailable', detail: 'The catalog has no leader.' },
  server: 'http://a',
})
const REFUSED = new RegistryError('unavailable', 'Failed.', { cause: new Error('ECONNREFUSED') })
const OF_PROXY = errorOfResponse({ status: 503, body: undefined, server: 'http://a' })

/** Returns the error of a call that has failed on two servers. */
function failureOfBoth(...errors: [RegistryError, RegistryError]): RegistryError {
  const servers = [...new Servers(['http://a', 'http://b']).inTurn()]
  return noServer(servers.map((server, at) => ({ server, error: errors[at] ?? REFUSED })))
}

test.each([
  ['its only node', ELECTING],
  ['one of its nodes, while the other is down', failureOfBoth(REFUSED, ELECTING)],
  ['an unconfirmed write', new RegistryError('outcome_unknown', 'No.', { cause: ELECTING })],
])('waits without a limit through an election of the catalog, seen at %s', async (_, failure) => {
  const { clock, far, run } = setUp()
  Object.assign(far, { isDown: true, failure })
  const result = run(() => 'done')
  await clock.advance(60_000)
  far.failure = REFUSED
  await clock.advance(60_000)
  far.isDown = false
  await clock.advance(5_000)
  expect(await result).toBe('done')
})

test('waits while the queue is full, as in a deployment of thousands of copies', async () => {
  const { clock, far, run } = setUp()
  far.acquire = () => Promise.reject(limitExceeded(QUEUE_LIMIT, 1_000, 1_001))
  const [short, long] = [errorOf(run(() => {}, { waitMs: 5_000 })), run(() => 'done')]
  await clock.advance(0)
  await clock.advance(5_000)
  expect(await short).toMatchObject({ code: 'limit_exceeded' })
  far.acquire = async () => HELD
  await clock.advance(10_000)
  expect(await long).toBe('done')

  far.acquire = () => Promise.reject(limitExceeded('bytes of a name', 512, 600))
  expect(await errorOf(run(() => {}))).toMatchObject({ code: 'limit_exceeded' })
})

test('does not wait without a limit if only a proxy has answered', async () => {
  const { far, run } = setUp()
  Object.assign(far, { isDown: true, failure: failureOfBoth(REFUSED, OF_PROXY) })
  expect(await errorOf(run(() => {}))).toBe(far.failure)
})

test('renews the lease while the work stops, and reports a loss in that time', async () => {
  const { clock, far, revoked, run } = setUp()
  const stop = new AbortController()
  let lock: OwnLock | undefined
  const work = (own: OwnLock) => clock.sleep(10 * TTL_MS, (lock = own).lost)
  const result = run(work, { signal: stop.signal })
  await clock.advance(0)
  stop.abort()
  await clock.advance(3 * TTL_MS)
  expect([lock?.signal.aborted, lock?.lost.aborted, revoked]).toEqual([true, false, []])
  far.isCurrent = false
  await clock.advance(TTL_MS / 3)
  expect(await result).toBe(false)
})

test('does not begin the work if the grant arrives after a suspension longer than the lease', async () => {
  const { clock, far, run } = setUp()
  far.acquire = async () => {
    clock.stall(TTL_MS)
    return HELD
  }
  let hasBegun = false
  expect(await errorOf(run(() => (hasBegun = true), { waitMs: 1_000 }))).toMatchObject({
    code: 'lease_lost',
  })
  expect(hasBegun).toBe(false)
})

test('waits for a late token also at its first request', async () => {
  const { clock, far, run } = setUp()
  const failure = new RegistryError('unauthenticated', 'No.', { details: { awaitsToken: true } })
  Object.assign(far, { isDown: true, failure })
  const result = run(() => 'done')
  await clock.advance(60_000)
  far.isDown = false
  await clock.advance(5_000)
  expect(await result).toBe('done')
})
