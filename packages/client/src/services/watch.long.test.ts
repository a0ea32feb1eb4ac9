import { describe, expect, test } from 'vitest'
import type { Random } from '@rollcall/runtime'
import { FakeClock, instanceOf, StandIn, until, type Script } from '@rollcall/runtime/testing'
import type { WatchEvent, WatchQuery } from '../index.ts'
import { CLIENTS } from '../testing/clients.ts'
import { deadPort, problem, queryOf, send, type SentEvent } from '../testing/stand-in.ts'

const snapshot = (id: string, service = 'orders'): SentEvent => ({
  event: 'snapshot',
  id,
  data: {
    service,
    env: 'prod',
    known: true,
    revision: 1,
    token: id,
    protected: null,
    instances: [instanceOf({ service })],
  },
})
const change = (id: string): SentEvent => ({
  event: 'change',
  id,
  data: { service: 'orders', env: 'prod', revision: 2, token: id, upserted: [], removed: [] },
})
const resync: SentEvent = { event: 'resync', data: { reason: 'other_node' } }
const ping: SentEvent = { event: 'ping', data: { t: 1 } }
const bye: SentEvent = { event: 'bye', data: { reason: 'shutting_down' } }

describe.each(CLIENTS)('%s', (_, RollcallClient) => {
  /** Watches `orders` and collects the events. `until` advances the fake time while it waits. */
  function setUp(
    servers: readonly string[],
    { random, ...query }: Partial<WatchQuery> & { random?: Random } = {},
  ) {
    const clock = new FakeClock()
    const stopping = new AbortController()
    const client = new RollcallClient({
      servers,
      clock,
      timeoutMs: 100_000,
      ...(random && { random }),
    })
    const events: WatchEvent[] = []
    const watched = (async () => {
      const all = { services: ['orders'], ...query, signal: stopping.signal }
      for await (const event of client.watch(all)) events.push(event)
    })()
    watched.catch(() => {})
    return {
      clock,
      client,
      events,
      watched,
      stopping,
      /** The kind and the token of each event. */
      summary: () =>
        events.map(({ kind, data }) => ('token' in data ? `${kind} ${data.token}` : kind)),
      until: (what: string, holds: () => boolean, stepMs = 0) =>
        until(what, async () => {
          if (stepMs > 0) await clock.advance(stepMs)
          return holds() || undefined
        }),
      async [Symbol.asyncDispose]() {
        stopping.abort()
        await client.close()
      },
    }
  }

  /** Uses the next script for each connection, and the last one for all further connections. */
  function inTurn(...scripts: readonly Script[]): Script {
    let count = 0
    return (seen, response) => {
      const script = scripts[Math.min(count, scripts.length - 1)]
      count += 1
      script?.(seen, response)
    }
  }

  const sends =
    (...events: readonly SentEvent[]): Script =>
    (_, response) => {
      send(response, ...events)
    }

  test('requests services with filters and yields the events in order', async () => {
    await using far = await StandIn.open(sends(snapshot('1'), ping, change('2'), resync))
    await using s = setUp([far.url], {
      services: ['orders', 'a b'],
      env: 'prod',
      metadata: { k: 'v' },
      after: '0',
    })

    await s.until('three events', () => s.events.length === 3)
    expect(s.summary()).toEqual(['snapshot 1', 'change 2', 'resync'])
    const [seen] = far.seen
    expect(seen?.target).toBe(
      '/registry/v1/watch?service=orders&service=a%20b&env=prod&metadata.k=v&after=0',
    )
    expect(seen?.headers['accept']).toBe('text/event-stream')
    expect(seen?.headers['x-rollcall-client']).toBe('sdk')
    expect(seen?.headers['last-event-id']).toBeUndefined()
  })

  test('resumes after the last event when the connection breaks', async () => {
    await using far = await StandIn.open(
      inTurn(sends(snapshot('1'), change('2'), ping), sends(change('3'))),
    )
    await using s = setUp([far.url], { after: '0' })

    await s.until('the first two', () => s.events.length === 2)
    far.cut()
    await s.until('the third', () => s.events.length === 3, 100)

    expect(s.summary()).toEqual(['snapshot 1', 'change 2', 'change 3'])
    expect(far.seen[1]?.headers['last-event-id']).toBe('2')
    expect(far.seen[1] && queryOf(far.seen[1])).toEqual({ service: 'orders' })
  })

  test('resumes after the last event when the server ends the response', async () => {
    await using far = await StandIn.open(
      inTurn(
        (_, response) => {
          send(response, snapshot('1'))
          response.end()
        },
        sends(change('2')),
      ),
    )
    await using s = setUp([far.url])

    await s.until('both', () => s.events.length === 2, 100)
    expect(far.seen[1]?.headers['last-event-id']).toBe('1')
  })

  test('starts over if the connection breaks between a resync and its snapshot', async () => {
    await using far = await StandIn.open(
      inTurn(sends(snapshot('1'), resync, change('2')), sends(snapshot('3'))),
    )
    await using s = setUp([far.url])

    await s.until('the change', () => s.events.length === 3)
    far.cut()
    await s.until('the second snapshot', () => s.events.length === 4, 100)
    expect(far.seen[1]?.headers['last-event-id']).toBeUndefined()
  })

  test('increases the delay after each failure and resets it after an event', async () => {
    await using far = await StandIn.open(sends(change('1')))
    await using s = setUp([far.url], { after: '0', random: () => 0.999 })

    for (let round = 1; round <= 4; round += 1) {
      await s.until('the event', () => s.events.length === round)
      far.cut()
      // A second of fake time each; without the events it would be 1, 2, 4, 8.
      await s.until('the next connection', () => far.seen.length === round + 1, 200)
    }
    expect(s.clock.monotonicMs()).toBeLessThan(9_000)

    far.script = (_, response) => problem(response, 503, { code: 'not_ready' })
    const startedMs = s.clock.monotonicMs()
    far.cut()
    await s.until('the fourth failure', () => far.seen.length === 9, 1_000)
    expect(s.clock.monotonicMs() - startedMs).toBeGreaterThan(14_000)
  })

  test('reconnects to the same server after a broken connection', async () => {
    await using first = await StandIn.open(sends(snapshot('1')))
    await using second = await StandIn.open(sends(resync, snapshot('9')))
    await using s = setUp([first.url, second.url])

    await s.until('the snapshot', () => s.events.length === 1)
    first.cut()
    await s.until('the second connection', () => first.seen.length === 2, 100)
    expect(second.seen).toHaveLength(0)
  })

  test('connects to the next server with the last event id after a bye', async () => {
    await using first = await StandIn.open(sends(snapshot('1'), bye))
    await using second = await StandIn.open(sends(resync, snapshot('9')))
    await using s = setUp([first.url, second.url])

    await s.until('the second snapshot', () => s.events.length === 3, 100)
    expect(s.summary()).toEqual(['snapshot 1', 'resync', 'snapshot 9'])
    expect(first.seen).toHaveLength(1)
    expect(second.seen[0]?.headers['last-event-id']).toBe('1')
  })

  test('connects to the next server after 45 s of silence, not earlier', async () => {
    await using first = await StandIn.open(sends(snapshot('1')))
    await using second = await StandIn.open(sends(resync, snapshot('9')))
    await using s = setUp([first.url, second.url])
    await s.until('the snapshot', () => s.events.length === 1)

    await s.clock.advance(44_999)
    await s.clock.advance(0)
    expect(second.seen).toHaveLength(0)
    await s.until('the second snapshot', () => s.events.length === 3, 100)
    expect(second.seen[0]?.headers['last-event-id']).toBe('1')
  })

  test('pings keep an idle watch connected', async () => {
    let open: Parameters<Script>[1] | undefined
    await using far = await StandIn.open((_, response) => {
      open = response
      send(response, snapshot('1'))
    })
    await using s = setUp([far.url])
    await s.until('the snapshot', () => s.events.length === 1)

    for (let round = 1; round <= 4; round += 1) {
      await s.clock.advance(30_000)
      if (open) send(open, ping, change(`p${round}`))
      await s.until('the change', () => s.events.length === 1 + round)
    }
    expect(far.seen).toHaveLength(1)
  })

  test('does not treat a slow consumer as silence', async () => {
    await using far = await StandIn.open(sends(snapshot('1'), change('2')))
    const clock = new FakeClock()
    await using client = new RollcallClient({ servers: [far.url], clock })
    const stopping = new AbortController()
    const kinds: string[] = []
    for await (const { kind } of client.watch({ services: ['orders'], signal: stopping.signal })) {
      kinds.push(kind)
      await clock.advance(60_000)
      if (kinds.length === 2) break
    }
    expect(kinds).toEqual(['snapshot', 'change'])
    expect(far.seen).toHaveLength(1)
  })

  test('starts over when the server rejects the event id', async () => {
    await using far = await StandIn.open(
      inTurn(
        (_, response) => {
          send(response, snapshot('1'))
          response.end()
        },
        (_, response) => problem(response, 400, { code: 'invalid_argument' }),
        sends(snapshot('2')),
      ),
    )
    await using s = setUp([far.url])

    await s.until('the second snapshot', () => s.events.length === 2, 100)
    expect(s.summary()).toEqual(['snapshot 1', 'snapshot 2'])
    expect(far.seen.map(({ headers }) => headers['last-event-id'])).toEqual([
      undefined,
      '1',
      undefined,
    ])
  })

  test('retries until a server is available', async () => {
    const port = await deadPort()
    await using s = setUp([`http://127.0.0.1:${port}`])
    await s.clock.advance(60_000)
    await using _ = await StandIn.open(sends(snapshot('1')), port)

    await s.until('the snapshot', () => s.events.length === 1, 1_000)
    expect(s.summary()).toEqual(['snapshot 1'])
  })

  test.each([
    [400, 'invalid_argument'],
    [401, 'unauthenticated'],
    [403, 'forbidden'],
  ])('throws errors that a retry cannot fix: %i %s', async (status, code) => {
    await using far = await StandIn.open((_, response) => problem(response, status, { code }))
    await using s = setUp([far.url])

    await expect(s.watched).rejects.toMatchObject({ code })
    expect(far.seen).toHaveLength(1)
  })

  test('tries another server when one has too many watchers', async () => {
    await using first = await StandIn.open((_, response) => {
      problem(response, 429, { code: 'too_many_watchers' })
    })
    await using second = await StandIn.open(sends(snapshot('1')))
    await using s = setUp([first.url, second.url])

    await s.until('the snapshot', () => s.events.length === 1)
    expect(first.seen).toHaveLength(1)
  })

  test('waits as long as the limit of its principal says', async () => {
    await using far = await StandIn.open((_, response) => {
      problem(response, 429, { code: 'too_many_watchers', details: { retryAfterMs: 5_000 } })
    })
    await using s = setUp([far.url])
    const startMs = s.clock.monotonicMs()

    await s.until('the second try', () => far.seen.length >= 2, 500)
    expect(s.clock.monotonicMs() - startMs).toBeGreaterThanOrEqual(5_000)
  })

  test('ignores unknown events', async () => {
    await using far = await StandIn.open(
      sends({ event: 'from-the-future', id: 'f', data: {} }, snapshot('1')),
    )
    await using s = setUp([far.url])

    await s.until('the snapshot', () => s.events.length === 1)
    expect(s.summary()).toEqual(['snapshot 1'])
  })

  test.each(['abort', 'close'] as const)(
    'ends without an error on %s and closes its connection',
    async (how) => {
      let closed = false
      await using far = await StandIn.open((_, response) => {
        response.on('close', () => {
          closed = true
        })
        send(response, snapshot('1'))
      })
      await using s = setUp([far.url])
      await s.until('the snapshot', () => s.events.length === 1)

      if (how === 'abort') s.stopping.abort()
      else await s.client.close()

      await expect(s.watched).resolves.toBeUndefined()
      await s.until('the connection ended', () => closed)
    },
  )

  test('closes the connection when the consumer leaves the loop', async () => {
    let closed = false
    await using far = await StandIn.open((_, response) => {
      response.on('close', () => {
        closed = true
      })
      send(response, snapshot('1'))
    })
    await using client = new RollcallClient({ servers: [far.url] })
    const { signal } = new AbortController()
    for await (const event of client.watch({ services: ['orders'], signal })) {
      expect(event.kind).toBe('snapshot')
      break
    }
    await until('the connection ended', () => closed || undefined)
  })

  test('an incomplete snapshot removes no instances, and the watch soon looks for a complete one', async () => {
    const listed = (token: string, ...ids: string[]): SentEvent => {
      const { data, ...event } = snapshot(token)
      const instances = ids.map((id) => instanceOf({ id }))
      return { ...event, data: { ...(data as object), instances } }
    }
    const gone = { zone: 'z1', id: 'c', reason: 'cancelled' }
    const removal = { ...(change('2').data as object), removed: [gone] }
    await using far = await StandIn.open(
      inTurn(
        (_, response) => {
          send(response, listed('1', 'a', 'b', 'c'), { event: 'change', id: '2', data: removal })
          response.end()
        },
        (_, response) => {
          response.writeHead(200, {
            'content-type': 'text/event-stream',
            'x-rollcall-incomplete': 'starting',
          })
          send(response, resync, listed('3', 'a'), ping)
        },
        sends(listed('4', 'a'), ping),
      ),
    )
    await using s = setUp([far.url])
    await s.until('the complete snapshot', () => s.events.length === 5, 100)
    const lists = s.events.flatMap(({ kind, data }) =>
      kind === 'snapshot' ? [data.instances.map(({ id }) => id).join('')] : [],
    )
    expect(lists).toEqual(['abc', 'ab', 'a'])
    expect(far.seen[2]?.headers['last-event-id']).toBeUndefined()
  })
})
