import { describe, expect, test } from 'vitest'
import { RegistryError } from '@rollcall/protocol'
import { FakeClock, instanceOf, StandIn, until, type Script } from '@rollcall/runtime/testing'
import { CLIENTS } from '../testing/clients.ts'
import { deadPort, json, problem } from '../testing/stand-in.ts'

const at = { service: 'orders', id: 'a' }
const fine: Script = (_, response) => json(response, 200, instanceOf())
const hung: Script = () => {}

describe.each(CLIENTS)('%s', (_, RollcallClient) => {
  function setUp(...servers: readonly (StandIn | string)[]) {
    const clock = new FakeClock()
    const urls = servers.map((server) => (typeof server === 'string' ? server : server.url))
    return { clock, client: new RollcallClient({ servers: urls, clock, timeoutMs: 1_000 }) }
  }

  test('switches to the next server when one is unreachable, and stays there', async () => {
    await using first = await StandIn.open(fine)
    await using second = await StandIn.open(fine)
    const { client } = setUp(first, second)
    await using _ = client
    await client.instance(at)
    await first[Symbol.asyncDispose]()

    await client.instance(at)
    expect(second.seen).toHaveLength(1)

    await using again = await StandIn.open(fine, first.port)
    await client.instance(at)
    expect(again.seen).toHaveLength(0)
    expect(second.seen).toHaveLength(2)
  })

  test.each(['not_ready', 'shutting_down', 'unavailable'])(
    'switches to the next server when one is %s',
    async (code) => {
      await using first = await StandIn.open((_, response) => problem(response, 503, { code }))
      await using second = await StandIn.open(fine)
      const { client } = setUp(first, second)
      await using _ = client

      expect(await client.instance(at)).toEqual(instanceOf())
      await client.instance(at)
      expect(first.seen).toHaveLength(1)
    },
  )

  test('tries no other server after an error response', async () => {
    await using first = await StandIn.open((_, response) => {
      problem(response, 404, { code: 'instance_not_found' })
    })
    await using second = await StandIn.open(fine)
    const { client } = setUp(first, second)
    await using _ = client

    await expect(client.instance(at)).rejects.toMatchObject({ code: 'instance_not_found' })
    expect(second.seen).toHaveLength(0)
  })

  test('switches to the next server after a timeout', async () => {
    await using first = await StandIn.open(hung)
    await using second = await StandIn.open(fine)
    const { client, clock } = setUp(first, second)
    await using _ = client

    const answer = client.instance(at)
    await until('the first is asked', () => first.seen[0])
    await clock.advance(999)
    expect(second.seen).toHaveLength(0)
    await clock.advance(1)
    expect(await answer).toEqual(instanceOf())
  })

  test('switches to the next server when a response ends early', async () => {
    await using first = await StandIn.open((_, response) => {
      response.writeHead(200, { 'content-length': '100' }).write('{"a":', () => {
        response.destroy()
      })
    })
    await using second = await StandIn.open(fine)
    const { client } = setUp(first, second)
    await using _ = client

    expect(await client.instance(at)).toEqual(instanceOf())
  })

  test('adds the wait of a long poll to the timeout', async () => {
    await using far = await StandIn.open(hung)
    const { client, clock } = setUp(far)
    await using _ = client
    let ended = false

    const poll = client.service('orders', { waitMs: 60_000 }).finally(() => {
      ended = true
    })
    poll.catch(() => {})
    await until('it is asked', () => far.seen[0])
    await clock.advance(60_999)
    expect(ended).toBe(false)
    await clock.advance(1)
    await expect(poll).rejects.toMatchObject({ code: 'unavailable' })
  })

  test('names every server that it tried and the reason of each failure', async () => {
    const dead = `http://127.0.0.1:${await deadPort()}`
    await using unready = await StandIn.open((_, response) => {
      problem(response, 503, { code: 'not_ready' })
    })
    const { client } = setUp(dead, unready)
    await using _ = client

    await expect(client.instance(at)).rejects.toMatchObject({
      code: 'unavailable',
      message: `The test server answers not_ready. Tried ${dead} (ECONNREFUSED), ${unready.url} (not_ready).`,
      details: { servers: [dead, unready.url] },
      cause: expect.any(AggregateError),
    })
  })

  test('throws the error response of the only server', async () => {
    await using far = await StandIn.open((_, response) => {
      problem(response, 503, { code: 'not_ready', details: { reason: 'boot' } })
    })
    const { client } = setUp(far)
    await using _ = client

    await expect(client.instance(at)).rejects.toMatchObject({
      code: 'not_ready',
      details: { reason: 'boot' },
    })
  })

  test('tries no other server after an abort by the caller', async () => {
    await using first = await StandIn.open(hung)
    await using second = await StandIn.open(fine)
    const { client } = setUp(first, second)
    await using _ = client
    const stopping = new AbortController()
    // `unavailable` as a response would make the client try the next server.
    const reason = new RegistryError('unavailable', 'enough')

    const poll = client.service('orders', { signal: stopping.signal })
    poll.catch(() => {})
    await until('it is asked', () => first.seen[0])
    stopping.abort(reason)

    await expect(poll).rejects.toBe(reason)
    expect(second.seen).toHaveLength(0)
  })

  test('close aborts pending requests and rejects later ones', async () => {
    await using far = await StandIn.open(hung)
    const { client } = setUp(far)

    const poll = client.service('orders', { waitMs: 60_000 })
    poll.catch(() => {})
    await until('it is asked', () => far.seen[0])
    await client.close()
    await client.close()

    await expect(poll).rejects.toMatchObject({ code: 'unavailable', message: /closed/ })
    await expect(client.instance(at)).rejects.toMatchObject({ code: 'unavailable' })
  })

  test('accepts a server URL with a path', async () => {
    await using far = await StandIn.open(fine)
    const { client } = setUp(`${far.url}/registry-of-all/`)
    await using _ = client

    await client.instance(at)
    expect(far.seen[0]?.target).toBe('/registry-of-all/registry/v1/services/orders/instances/a')
  })
})
