import { RegistryError } from '@rollcall/protocol'
import { seededRandom, silentLog } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import type { Campaign, CampaignRequest, Elections } from './elections.ts'
import { lead, type LeadOptions, type OwnLead } from './lead.ts'
import type { Leases } from './leases.ts'

const TTL_MS = 20_000

/** A fake of the calls. The process leads as soon as it campaigns, with the lease as its token. */
function setUp() {
  const clock = new FakeClock()
  const asked: CampaignRequest[] = []
  const revoked: number[] = []
  const far = { isDown: false, isFirst: true, failure: new RegistryError('unavailable', 'No.') }
  const unlessDown = () => {
    if (far.isDown) throw far.failure
  }
  let granted = 0
  const leases: Pick<Leases, 'grant' | 'keepAlive' | 'revoke'> = {
    grant: async ({ name = '' }) => {
      unlessDown()
      granted += 1
      return { id: granted, name, ttlMs: TTL_MS, state: 'CREATE' }
    },
    keepAlive: async (id) => {
      unlessDown()
      return { id, ttlMs: TTL_MS }
    },
    revoke: async (id) => {
      revoked.push(id)
    },
  }
  const elections: Pick<Elections, 'campaign' | 'get'> = {
    campaign: async (_name, request): Promise<Campaign> => {
      asked.push(request)
      return { leading: true, token: request.lease, position: 0, leader: null }
    },
    get: async (name) => {
      const leader = {
        candidate: 'me',
        token: granted,
        value: new Uint8Array(),
        lease: 1,
        since: 0,
      }
      return { name, leader: far.isFirst ? leader : null, queue: [] }
    },
  }
  const client = { leases: leases as Leases, elections: elections as Elections }
  const parts = { client, clock, random: seededRandom(1), log: silentLog }
  const run = <T>(work: (own: OwnLead) => Promise<T> | T, options: LeadOptions = {}) =>
    lead(parts, { ttlMs: TTL_MS, ...options, name: 'job' }, work)
  return { clock, asked, revoked, far, run }
}

/** Work that ends when its signal aborts, and the tokens with which it ran. */
function untilAborted() {
  const tokens: number[] = []
  const work = ({ token, signal }: OwnLead) => {
    tokens.push(token)
    return new Promise<string>((resolve) => {
      signal.addEventListener('abort', () => {
        resolve('stopped')
      })
    })
  }
  return { tokens, work }
}

test('returns the result of the work, and resigns', async () => {
  const { asked, revoked, run } = setUp()
  expect(await run(({ token, isLeading }) => [token, isLeading], { value: 'here' })).toEqual([
    1,
    true,
  ])
  expect(asked).toMatchObject([{ lease: 1, value: 'here' }])
  expect(revoked).toEqual([1])
})

test('resigns and throws if the work fails, also with an error of the registry', async () => {
  const { asked, revoked, run } = setUp()
  const failed = run(() => Promise.reject(new RegistryError('unavailable', 'Of the work.')))
  await expect(failed).rejects.toThrow('Of the work.')
  expect([asked.length, revoked]).toEqual([1, [1]])
})

test('campaigns again with a new lease after a loss, until its signal aborts', async () => {
  const { clock, far, run } = setUp()
  const { tokens, work } = untilAborted()
  const stop = new AbortController()
  const result = run(work, { signal: stop.signal })
  await clock.advance(0)
  far.isDown = true
  await clock.advance(TTL_MS * 3)
  expect(tokens).toEqual([1])
  far.isDown = false
  await clock.advance(10_000)
  expect(tokens).toEqual([1, 2])

  far.isFirst = false
  await clock.advance(TTL_MS / 3)
  far.isFirst = true
  await clock.advance(1_000)
  expect(tokens).toEqual([1, 2, 3])
  stop.abort()
  expect(await result).toBe('stopped')
})

test('throws the reason if its signal aborts while no registry answers', async () => {
  const { clock, far, run } = setUp()
  far.isDown = true
  const stop = new AbortController()
  const refused = run(() => {}, { signal: stop.signal }).catch((error: unknown) => error)
  await clock.advance(5_000)
  stop.abort(new Error('enough'))
  expect(await refused).toMatchObject({ message: 'enough' })
})

test.each([
  ['a late token', new RegistryError('unauthenticated', 'No.', { details: { awaitsToken: true } })],
  ['an election in the catalog', new RegistryError('quorum_lost', 'No.')],
])('steps down within its ttl during %s, and leads again afterwards', async (_, failure) => {
  const { clock, far, run } = setUp()
  const terms: OwnLead[] = []
  const { work } = untilAborted()
  void run((own) => {
    terms.push(own)
    return work(own)
  })
  await clock.advance(0)
  Object.assign(far, { isDown: true, failure })
  await clock.advance(TTL_MS - 1)
  expect(terms.map(({ lost }) => lost.aborted)).toEqual([true])
  await clock.advance(TTL_MS * 10)
  far.isDown = false
  await clock.advance(10_000)
  expect(terms.map(({ isLeading }) => isLeading)).toEqual([false, true])
})
