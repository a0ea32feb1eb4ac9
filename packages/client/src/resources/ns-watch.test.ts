import { expect, test } from 'vitest'
import { FakeClock, StandIn, until, type Script } from '@rollcall/runtime/testing'
import { RollcallClient, type NamespaceWatchEvent, type NamespaceWatchQuery } from '../index.ts'
import { problem, queryOf, send, type SentEvent } from '../testing/stand-in.ts'

const namespaceAt = (path: string) => ({
  id: path,
  path,
  name: path,
  kind: 'leaf',
  match: null,
  comment: '',
  revision: 2,
})
const page = (path: string, more = false): SentEvent => ({
  event: 'ns-snapshot',
  ...(!more && { id: '4' }),
  data: {
    revision: 4,
    path: 'shop',
    namespaces: [namespaceAt(path)],
    resources: [],
    templates: [],
    more,
  },
})
const created = (revision: number, path: string, more = false): SentEvent => ({
  event: 'ns',
  ...(!more && { id: String(revision) }),
  data: {
    revision,
    path,
    kind: 'created',
    namespace: namespaceAt(path),
    ...(more && { more: true }),
  },
})
const resync: SentEvent = { event: 'resync', data: { reason: 'moved_in' } }

function setUp(server: string, query: Partial<NamespaceWatchQuery> = {}) {
  const clock = new FakeClock()
  const stopping = new AbortController()
  const client = new RollcallClient({ servers: [server], clock, timeoutMs: 100_000 })
  const events: NamespaceWatchEvent[] = []
  const watched = (async () => {
    const all = { path: 'shop', ...query, signal: stopping.signal }
    for await (const event of client.namespaces.watch(all)) events.push(event)
  })()
  watched.catch(() => {})
  return {
    watched,
    summary: () =>
      events.map((event) => {
        if (event.kind === 'resync') return `resync ${event.reason}`
        if (event.kind === 'change') {
          return `${event.revision} ${event.changes.map(({ path }) => path).join(' ')}`
        }
        const paths = event.namespaces.map(({ path }) => path).join(' ')
        return `${event.first ? 'first' : 'next'} ${paths}${event.more ? ' …' : ''}`
      }),
    until: (what: string, count: number, stepMs = 0) =>
      until(what, async () => {
        if (stepMs > 0) await clock.advance(stepMs)
        return events.length === count || undefined
      }),
    async [Symbol.asyncDispose]() {
      stopping.abort()
      await client.close()
    },
  }
}

function inTurn(...scripts: readonly (readonly SentEvent[])[]): Script {
  let count = 0
  return (_, response) => {
    send(response, ...(scripts[Math.min(count, scripts.length - 1)] ?? []))
    count += 1
  }
}

const asked = (far: StandIn, at: number) => {
  const seen = far.seen[at]
  return seen && { ...queryOf(seen), id: seen.headers['last-event-id'] }
}

test('yields the existing content page by page, then each complete revision', async () => {
  await using far = await StandIn.open(
    inTurn([page('a', true), page('b'), created(5, 'c', true), created(5, 'd'), created(6, 'e')]),
  )
  await using s = setUp(far.url)
  await s.until('all came', 4)
  expect(s.summary()).toEqual(['first a …', 'next b', '5 c d', '6 e'])
  expect(asked(far, 0)).toEqual({ ns: 'shop', id: undefined })
})

test('delivers a revision once if the connection breaks in the middle of it', async () => {
  await using far = await StandIn.open(
    inTurn([page('a'), created(5, 'b', true)], [created(5, 'b', true), created(5, 'c')]),
  )
  await using s = setUp(far.url)
  await s.until('the page came', 1)
  far.cut()
  await s.until('the revision came', 2, 100)
  expect(asked(far, 1)).toEqual({ ns: 'shop', id: '4' })
  expect(s.summary()).toEqual(['first a', '5 b c'])
})

test('skips a revision that arrives again after a reconnect', async () => {
  const { data } = created(5, 'b')
  const without: SentEvent = { event: 'ns', data }
  await using far = await StandIn.open(
    inTurn([page('a'), without], [created(5, 'b'), created(6, 'c')]),
  )
  await using s = setUp(far.url)
  await s.until('the change came', 2)
  far.cut()
  await s.until('the next one came', 3, 100)
  expect(asked(far, 1)).toEqual({ ns: 'shop', id: '4' })
  expect(s.summary()).toEqual(['first a', '5 b', '6 c'])
})

test('restarts the snapshot if the connection breaks between its pages', async () => {
  await using far = await StandIn.open(
    inTurn([page('a', true), created(5, 'x')], [page('a', true), page('b')]),
  )
  await using s = setUp(far.url)
  await s.until('a page and a change came', 2)
  far.cut()
  await s.until('all came', 4, 100)
  expect(asked(far, 1)).toEqual({ ns: 'shop', id: undefined })
  expect(s.summary()).toEqual(['first a …', '5 x', 'first a …', 'next b'])
})

test('reads no snapshot when it starts from a revision, until the server starts over', async () => {
  await using far = await StandIn.open(inTurn([created(5, 'a')], [resync, page('b')]))
  await using s = setUp(far.url, { path: '', from: 4 })
  await s.until('a change came', 1)
  far.cut()
  await s.until('all came', 3, 100)
  expect([0, 1].map((at) => asked(far, at))).toEqual([
    { ns: '', from: '4', id: undefined },
    { ns: '', id: '5' },
  ])
  expect(s.summary()).toEqual(['5 a', 'resync moved_in', 'first b'])
})

test('throws for a missing namespace instead of retrying', async () => {
  await using far = await StandIn.open((_, response) => {
    problem(response, 404, { code: 'namespace_not_found' })
  })
  await using s = setUp(far.url)
  await expect(s.watched).rejects.toMatchObject({ code: 'namespace_not_found' })
})
