import { QUEUE_LIMIT } from '@rollcall/protocol/errors'
import { expect, test, vi } from 'vitest'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'

const bytes = (text: string) => new Uint8Array(Buffer.from(text))

async function setUp() {
  const harness = await setUpCatalog()
  const { catalog, clock } = harness
  const { elections } = catalog
  const lease = async (ttlMs = 5_000) => (await catalog.leases.grant({ ttlMs })).id
  const campaign = (candidate: string, of: number, name = 'e') =>
    elections.campaign({ name, candidate, lease: of, value: bytes(candidate) })
  const queue = (name = 'e') => elections.queue(name).map(({ candidate }) => candidate)
  return { harness, catalog, clock, elections, lease, campaign, queue }
}

test('candidates are queued in the order of their arrival, and the first one leads', async () => {
  const { harness, elections, lease, campaign, queue } = await setUp()
  await using _ = harness
  const answers = []
  for (const candidate of ['c', 'a', 'b']) answers.push(await campaign(candidate, await lease()))
  expect(queue()).toEqual(['c', 'a', 'b'])
  const tokens = answers.map(({ token }) => token)
  expect(elections.queue('e').map(({ token }) => token)).toEqual(tokens)
  expect(tokens).toEqual(tokens.toSorted((one, two) => one - two))
  expect(elections.leader('e')).toMatchObject({ candidate: 'c', token: tokens[0] })
  expect(elections.leader('other')).toBeUndefined()
})

test('a repeated campaign keeps its place under the same lease, and is rejected under another', async () => {
  const { harness, catalog, lease, campaign, queue } = await setUp()
  await using _ = harness
  const own = await lease()
  const first = await campaign('a', own)
  await campaign('b', await lease())
  expect(first.created).toBe(true)
  expect(await campaign('a', own)).toMatchObject({ token: first.token, created: false })
  await expect(campaign('a', await lease())).rejects.toMatchObject({
    code: 'already_exists',
    details: { candidate: 'a' },
  })
  expect(queue()).toEqual(['a', 'b'])
  expect((await catalog.leases.get(own)).state).toBe('ALIVE')
})

test('a candidacy ends with its lease, and a campaign with an ended lease fails with lease_lost', async () => {
  const { harness, catalog, clock, lease, campaign, queue } = await setUp()
  await using _ = harness
  const [brief, long] = [await lease(2_000), await lease(60_000)]
  const first = await campaign('a', brief)
  await campaign('b', long)
  await clock.advance(3_000)
  expect(queue()).toEqual(['b'])
  await expect(campaign('a', brief)).rejects.toMatchObject({
    code: 'lease_lost',
    details: { lease: brief },
  })
  await catalog.leases.revoke(long)
  await expect(campaign('b', long)).rejects.toMatchObject({ code: 'lease_lost' })
  const again = await campaign('a', await lease())
  expect(again.token).toBeGreaterThan(first.token)
})

test('only the right token removes a candidate', async () => {
  const { harness, elections, lease, campaign, queue } = await setUp()
  await using _ = harness
  const { token } = await campaign('a', await lease())
  const resign = async (candidate: string, shown: number) =>
    (await elections.resign({ name: 'e', candidate, token: shown })).done
  expect(await resign('a', token - 1)).toBe(false)
  expect(await resign('b', token)).toBe(false)
  expect(queue()).toEqual(['a'])
  expect(await resign('a', token)).toBe(true)
  expect(queue()).toEqual([])
  expect(await resign('a', token)).toBe(false)
})

test('only the leader changes its value, and keeps its place', async () => {
  const { harness, clock, elections, lease, campaign, queue } = await setUp()
  await using _ = harness
  const { token } = await campaign('a', await lease(60_000))
  const next = await campaign('b', await lease(60_000))
  const { sinceMs } = elections.leader('e') ?? {}
  await clock.advance(1_000)
  const proclaim = (candidate: string, shown: number) =>
    elections.proclaim({ name: 'e', candidate, token: shown, value: bytes('new\nvalue') })
  for (const [candidate, shown] of [
    ['b', next.token],
    ['b', token],
    ['a', next.token],
  ] as const) {
    expect((await proclaim(candidate, shown)).done).toBe(false)
  }
  expect(Buffer.from(elections.leader('e')?.value ?? []).toString()).toBe('a')
  const { done, revision } = await proclaim('a', token)
  expect(done).toBe(true)
  expect(elections.leader('e')).toMatchObject({ token, modRevision: revision, sinceMs })
  expect(Buffer.from(elections.leader('e')?.value ?? []).toString()).toBe('new\nvalue')
  expect(queue()).toEqual(['a', 'b'])
})

test('a repeated proclaim returns its first answer, also after the candidate has resigned', async () => {
  const { harness, elections, lease, campaign } = await setUp()
  await using _ = harness
  const { token } = await campaign('a', await lease())
  const place = { name: 'e', candidate: 'a', token }
  const request = { ...place, value: bytes('v'), idempotency: { key: 'k', request: 'r' } }
  const first = await elections.proclaim(request)
  await elections.resign(place)
  expect(await elections.proclaim(request)).toEqual(first)
  expect((await elections.proclaim({ ...request, idempotency: undefined })).done).toBe(false)
})

test('elections with slashes and percent signs in their names are separate', async () => {
  const { harness, lease, campaign, queue } = await setUp()
  await using _ = harness
  await campaign('b/c', await lease(), 'a')
  await campaign('c', await lease(), 'a/b')
  await campaign('d', await lease(), 'a%2Fb')
  expect(queue('a')).toEqual(['b/c'])
  expect(queue('a/b')).toEqual(['c'])
  expect(queue('a%2Fb')).toEqual(['d'])
  await expect(campaign('a', 1, '')).rejects.toMatchObject({ code: 'invalid_argument' })
  await expect(campaign('a', 1, '/'.repeat(300))).rejects.toMatchObject({ code: 'limit_exceeded' })
})

test('the queue survives a restart of the node', async () => {
  const { harness, elections, lease, campaign } = await setUp()
  await using _ = harness
  await campaign('b', await lease())
  await campaign('a', await lease())
  const before = elections.queue('e')
  await using other = await harness.another('n2')
  expect(other.catalog.elections.queue('e')).toEqual(before)
})

test('campaigns and new values never share a revision, but a candidate may leave in any', async () => {
  const { harness, elections, lease, campaign } = await setUp()
  await using _ = harness
  const own = await lease()
  const commits = vi.spyOn(harness.engine, 'commit')
  const { token } = await campaign('a', own)
  const place = { name: 'e', candidate: 'a', token }
  await elections.proclaim({ ...place, value: bytes('b') })
  await elections.resign(place)
  const [entered, proclaimed, left] = commits.mock.calls.map(([{ serial }]) => serial)
  expect(entered).toBeDefined()
  expect(proclaimed).toBe(entered)
  expect(left).toBeUndefined()
})

test('a queue takes 1,000 candidates, who can all repeat their campaigns when it is full', async () => {
  const { harness, lease, campaign, queue } = await setUp()
  await using _ = harness
  const own = await lease()
  await Promise.all(Array.from({ length: 1_000 }, (_, at) => campaign(`c${at}`, own)))
  expect(queue()).toHaveLength(1_000)
  expect(await campaign('c999', own)).toMatchObject({ created: false })
  await expect(campaign('late', own)).rejects.toMatchObject({ details: { what: QUEUE_LIMIT } })
  expect(await campaign('late', own, 'other')).toMatchObject({ created: true })
})
