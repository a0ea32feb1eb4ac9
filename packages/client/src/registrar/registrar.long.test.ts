import { expect, test } from 'vitest'
import type { RegisterBody, RegistrationsBody } from '@rollcall/protocol'
import { silentLog, start } from '@rollcall/runtime'
import {
  FakeClock,
  instanceOf,
  StandIn,
  until,
  type Script,
  type Seen,
} from '@rollcall/runtime/testing'
import { Registrar, RollcallClient } from '../index.ts'
import { deadPort, json, pathOf, problem } from '../testing/stand-in.ts'
import {
  BULK,
  healthy,
  HEARTBEATS,
  itemsOf,
  PATH,
  PATIENT_MS,
  registrationOf,
  SESSION,
  setUp,
} from '../testing/registrar.ts'

const sessionOf = (seen: Seen | undefined) => (seen?.body as RegisterBody | undefined)?.session

test('registers all entries in one session and renews them in one request after a third of the smallest ttl', async () => {
  await using s = await setUp()
  s.registrar.put(registrationOf('a', { ttlMs: 90_000 }))
  s.registrar.put(registrationOf('b', { ttlMs: 30_000 }))
  await s.registrar.settled()
  expect(s.registered.sort()).toEqual(['a', 'b'])
  expect(sessionOf(s.puts('a')[0])).toBe(SESSION)

  await s.clock.advance(9_999)
  expect(s.renewals()).toHaveLength(0)
  await s.clock.advance(1)
  await s.until('the renewal', () => s.renewals().length === 1)
  const [renewal] = s.renewals()
  const known = { service: 'orders', env: 'prod', zone: 'z1', session: SESSION, content: 7 }
  expect(itemsOf(renewal)).toEqual([
    { ...known, id: 'a' },
    { ...known, id: 'b' },
  ])

  await s.until('the next renewal', () => s.renewals().length === 2, 5_000)
  expect(s.far.seen).toHaveLength(5)
})

test('jitter only makes renewals earlier', async () => {
  await using far = await StandIn.open(healthy)
  const clock = new FakeClock(SESSION)
  await using client = new RollcallClient({ servers: [far.url], clock, timeoutMs: PATIENT_MS })
  const registrar = new Registrar({ client, clock, random: () => 0.999 })
  await using _ = start(registrar)
  registrar.put(registrationOf('a', { ttlMs: 30_000 }))
  await registrar.settled()

  await clock.advance(7_900)
  expect(far.asked('POST', HEARTBEATS)).toHaveLength(0)
  await clock.advance(200)
  await until('the renewal', () => far.asked('POST', HEARTBEATS)[0])
})

test('registers an instance again in the same session if a renewal reports it missing', async () => {
  await using s = await setUp((seen, response) => {
    if (pathOf(seen) !== HEARTBEATS || s.renewals().length > 1) healthy(seen, response)
    else {
      const missing = [{ service: 'orders', env: 'prod', zone: 'z1', id: 'b' }]
      json(response, 200, { renewed: 1, missing, superseded: [] })
    }
  })
  s.registrar.put(registrationOf('a'))
  s.registrar.put(registrationOf('b'))
  await s.registrar.settled()

  await s.clock.advance(30_000)
  await s.until('b again', () => s.puts('b').length === 2)
  expect(s.puts('a')).toHaveLength(1)
  expect(sessionOf(s.puts('b')[1])).toBe(SESSION)
  // In its original zone, whatever the default of the node is now.
  expect(s.puts('b')[1]?.target).toBe(`${PATH}b?env=prod&zone=z1`)
  await s.until('two renewals', () => s.renewals().length === 2, 5_000)
})

test('drops and reports an instance that a renewal reports as superseded, and renews the others', async () => {
  await using s = await setUp((seen, response) => {
    if (pathOf(seen) !== HEARTBEATS) healthy(seen, response)
    else {
      const superseded = [{ service: 'orders', env: 'prod', zone: 'z1', id: 'b' }]
      json(response, 200, { renewed: 1, missing: [], superseded })
    }
  })
  s.registrar.put(registrationOf('a'))
  s.registrar.put(registrationOf('b'))
  await s.registrar.settled()

  await s.clock.advance(30_000)
  await s.until('the report', () => s.lost.length === 1)
  expect(s.lost).toEqual(['b superseded'])
  await s.until('the next renewal', () => s.renewals().length === 2, 5_000)
  expect(itemsOf(s.renewals()[1]).map(({ id }) => id)).toEqual(['a'])
})

test('retries the first register once with a greater session after a 409, and keeps that session', async () => {
  await using s = await setUp((seen, response) => {
    if (seen.method === 'PUT' && sessionOf(seen) === SESSION) {
      problem(response, 409, { code: 'superseded', details: { session: SESSION + 40 } })
    } else healthy(seen, response)
  })
  s.registrar.put(registrationOf('a'))
  await s.registrar.settled()

  expect(s.puts('a').map(sessionOf)).toEqual([SESSION, SESSION + 41])
  await s.until('the renewal', () => s.renewals().length === 1, 5_000)
  expect(itemsOf(s.renewals()[0])[0]?.session).toBe(SESSION + 41)
  expect(s.lost).toEqual([])
})

test('renews before it takes an id, and leaves that id alone if it stops meanwhile', async () => {
  await using s = await setUp()
  s.registrar.put(registrationOf('a'))
  await s.registrar.settled()
  s.far.script = (seen, response) => {
    if (pathOf(seen) === HEARTBEATS) s.registrar.remove(registrationOf('b'))
    if (seen.method !== 'PUT') healthy(seen, response)
    else problem(response, 409, { code: 'superseded', details: { session: SESSION + 40 } })
  }
  s.registrar.put(registrationOf('b'))
  await s.registrar.settled()

  expect(s.far.seen.map(({ method }) => method)).toEqual(['PUT', 'PUT', 'POST'])
})

test('gives up when the greater session is superseded too', async () => {
  await using s = await setUp((_, response) => {
    problem(response, 409, { code: 'superseded', details: { session: SESSION + 40 } })
  })
  s.registrar.put(registrationOf('a'))
  await s.registrar.settled()

  expect(s.puts('a').map(sessionOf)).toEqual([SESSION, SESSION + 41])
  expect(s.lost).toEqual(['a superseded'])
})

test('drops and reports an instance after a 409 to a later register', async () => {
  await using s = await setUp()
  s.registrar.put(registrationOf('a', { version: '1' }))
  await s.registrar.settled()
  s.far.script = (_, response) => {
    problem(response, 409, { code: 'superseded', details: { session: SESSION + 40 } })
  }
  s.registrar.put(registrationOf('a', { version: '2' }))
  await s.registrar.settled()

  expect(s.lost).toEqual(['a superseded'])
  expect(s.puts('a')).toHaveLength(2)
  await s.clock.advance(60_000)
  expect(s.renewals()).toHaveLength(0)
})

test('sends the status without its reason to a node that does not know reasons', async () => {
  await using s = await setUp((seen, response) => {
    if ((seen.body as RegisterBody | undefined)?.statusReason !== undefined)
      problem(response, 400, { code: 'invalid_argument' })
    else healthy(seen, response)
  })
  s.registrar.put(registrationOf('a', { status: 'down', statusReason: 'no disk' }))
  await s.registrar.settled()

  expect(s.lost).toEqual([])
  expect(s.puts('a')[1]?.body).toEqual({
    addresses: ['http://h:80'],
    status: 'down',
    session: SESSION,
  })
})

test('registers changed content at once and ignores unchanged content', async () => {
  await using s = await setUp()
  s.registrar.put(registrationOf('a', { version: '1' }))
  await s.registrar.settled()
  s.registrar.put(registrationOf('a', { version: '1' }))
  await s.registrar.settled()
  s.registrar.put(registrationOf('a', { version: '2' }))
  await s.registrar.settled()

  expect(s.registered).toEqual(['a 1', 'a 2'])
  expect(s.puts('a').map(sessionOf)).toEqual([SESSION, SESSION])
})

test('cancels a removed instance, and registers it in a greater session if it is put again', async () => {
  await using s = await setUp()
  s.registrar.put(registrationOf('a'))
  await s.registrar.settled()
  // The registrar is now idle until the next renewal.
  await s.clock.advance(1_000)
  s.registrar.remove({ service: 'orders', id: 'a' })
  await s.registrar.settled()
  expect(s.cancels('a').map(({ target }) => target)).toEqual([
    `${PATH}a?env=prod&zone=z1&session=${SESSION}`,
  ])

  s.registrar.put(registrationOf('a'))
  await s.registrar.settled()
  expect(s.puts('a').map(sessionOf)).toEqual([SESSION, SESSION + 1])
})

test('treats the cancel of a missing instance as done', async () => {
  await using s = await setUp()
  s.registrar.put(registrationOf('a'))
  await s.registrar.settled()
  s.far.script = (_, response) => problem(response, 404, { code: 'instance_not_found' })
  s.registrar.remove({ service: 'orders', id: 'a' })
  await s.registrar.settled()
  expect(s.cancels('a')).toHaveLength(1)
})

test('cancels everything when it is stopped', async () => {
  await using s = await setUp()
  s.registrar.put(registrationOf('a'))
  s.registrar.put(registrationOf('b'))
  await s.registrar.settled()

  await s.running[Symbol.asyncDispose]()
  expect([...s.cancels('a'), ...s.cancels('b')]).toHaveLength(2)
})

test('cancels an instance whose register was pending when it was stopped', async () => {
  let answer = () => {}
  await using s = await setUp((seen, response) => {
    if (seen.method !== 'PUT') healthy(seen, response)
    else answer = () => healthy(seen, response)
  })
  s.registrar.put(registrationOf('a'))
  await s.until('the register', () => s.puts('a').length === 1)

  const stopped = s.running[Symbol.asyncDispose]()
  answer()
  await stopped
  expect(s.cancels('a')).toHaveLength(1)
})

test('stops within 3 s', async () => {
  await using s = await setUp()
  s.registrar.put(registrationOf('a'))
  await s.registrar.settled()
  s.far.script = () => {}
  let stopped = false

  const stop = s.running[Symbol.asyncDispose]().then(() => {
    stopped = true
  })
  await s.until('the cancel', () => s.cancels('a').length === 1)
  await s.clock.advance(2_999)
  expect(stopped).toBe(false)
  await s.clock.advance(1)
  await stop
})

test('retries without a limit until a server answers', async () => {
  const port = await deadPort()
  const clock = new FakeClock(SESSION)
  await using client = new RollcallClient({ servers: [`http://127.0.0.1:${port}`], clock })
  const registrar = new Registrar({ client, clock })
  await using _ = start(registrar)
  registrar.put(registrationOf('a'))
  let settled = false
  const settling = registrar.settled().then(() => {
    settled = true
  })
  for (let round = 0; round < 20; round += 1) await clock.advance(5_000)
  expect(settled).toBe(false)

  await using far = await StandIn.open(healthy, port)
  await until('it is registered', async () => {
    await clock.advance(500)
    return settled || undefined
  })
  await settling
  expect(far.asked('PUT', `${PATH}a`)).toHaveLength(1)
})

test('renews as soon as an unavailable server is back', async () => {
  await using s = await setUp()
  s.registrar.put(registrationOf('a'))
  await s.registrar.settled()
  s.far.script = (_, response) => problem(response, 503, { code: 'not_ready' })
  await s.until('three tries', () => s.renewals().length === 3, 5_000)

  s.far.script = healthy
  await s.until('the fourth', () => s.renewals().length === 4, 5_000)
  const before = s.clock.monotonicMs()
  await s.until('the fifth', () => s.renewals().length === 5, 5_000)
  expect(s.clock.monotonicMs() - before).toBeGreaterThanOrEqual(30_000 - 5_000)
})

test('drops and reports an instance with invalid content, and keeps the others', async () => {
  await using s = await setUp((seen, response) => {
    if (pathOf(seen) === `${PATH}bad`) problem(response, 400, { code: 'invalid_argument' })
    else healthy(seen, response)
  })
  s.registrar.put(registrationOf('bad'))
  s.registrar.put(registrationOf('good'))
  await s.registrar.settled()
  expect(s.lost).toEqual(['bad invalid_argument'])
  expect(s.registered).toEqual(['good'])
})

test('retries an instance on which the server fails, without delaying the others', async () => {
  let failing = true
  await using s = await setUp((seen, response) => {
    if (failing && pathOf(seen) === `${PATH}bad`) problem(response, 500, { code: 'internal' })
    else healthy(seen, response)
  })
  s.registrar.put(registrationOf('bad'))
  s.registrar.put(registrationOf('good'))
  await s.until('the good one', () => s.registered.includes('good'))
  failing = false
  await s.until('the bad one', () => s.registered.includes('bad'), 1_000)
  expect(s.puts('bad')).toHaveLength(2)
})

test('sends nothing for an instance that is removed before its register was sent', async () => {
  await using s = await setUp((_, response) => problem(response, 503, { code: 'not_ready' }))
  s.registrar.put(registrationOf('first'))
  await s.until('a try', () => s.puts('first').length === 1)
  s.far.script = healthy
  s.registrar.put(registrationOf('a'))
  s.registrar.remove({ service: 'orders', id: 'a' })
  const settled = s.registrar.settled()
  await s.until('the first', () => s.registered.length === 1, 500)
  await settled
  expect(s.puts('a')).toHaveLength(0)
})

test('settled() rejects if the registrar stops before a confirmation', async () => {
  await using s = await setUp((_, response) => problem(response, 503, { code: 'not_ready' }))
  s.registrar.put(registrationOf('a'))
  const settled = s.registrar.settled()
  settled.catch(() => {})
  await s.until('a try', () => s.puts('a').length === 1)
  await s.running[Symbol.asyncDispose]()
  await expect(settled).rejects.toMatchObject({ code: 'unavailable' })
})

/** Refuses the id `bad`, and the first session of `taken`. */
const withBulk: Script = (seen, response) => {
  if (pathOf(seen) !== BULK) return healthy(seen, response)
  const results = (seen.body as RegistrationsBody).instances.map(({ id }) => {
    if (id === 'bad') return { status: 413, problem: { code: 'limit_exceeded' } }
    if (id !== 'taken') return { status: 201, instance: instanceOf({ id }) }
    return { status: 409, problem: { code: 'superseded', details: { session: SESSION + 40 } } }
  })
  json(response, 200, { results })
}

test('registers in batches within the limits of a node, and handles each result', async () => {
  await using s = await setUp(withBulk)
  for (const id of ['bad', 'taken']) s.registrar.put(registrationOf(id))
  for (let id = 0; id < 1_000; id += 1) s.registrar.put(registrationOf(`i${id}`))
  const metadata = { text: 'é'.repeat(2_000) }
  for (let id = 0; id < 200; id += 1) s.registrar.put(registrationOf(`large${id}`, { metadata }))
  await s.registrar.settled()

  const batches = s.far.asked('PUT', BULK)
  expect(batches.map((seen) => itemsOf(seen).length)).toEqual([1_000, 129, 73])
  const sent = { service: 'orders', id: 'bad', addresses: ['http://h:80'], session: SESSION }
  expect(itemsOf(batches[0])[0]).toEqual(sent)
  expect(s.puts('taken').map(sessionOf)).toEqual([SESSION + 41])
  expect(s.lost).toEqual(['bad limit_exceeded'])
  expect(s.registered).toHaveLength(1_201)
  // The first renewal has preceded the greater session.
  await s.until('the renewal', () => s.renewals().length === 2, 5_000)
  expect(itemsOf(s.renewals()[1])).toHaveLength(1_201)
})

test.for([200, 400, 404, 405, 413, 'no answer'] as const)(
  'registers one by one for a minute after a proxy gives a batch %s',
  async (status) => {
    await using s = await setUp((seen, response) => {
      if (pathOf(seen) !== BULK) healthy(seen, response)
      else if (status === 'no answer') response.destroy()
      else response.writeHead(status).end()
    })
    const putBoth = (version: string) => {
      for (const id of ['a', 'b']) s.registrar.put(registrationOf(id, { version }))
      return s.registrar.settled()
    }
    await putBoth('1')
    s.far.script = withBulk
    await putBoth('2')
    await s.clock.advance(60_000)
    await putBoth('3')
    expect([...s.puts('a'), ...s.puts('b')]).toHaveLength(4)
    expect(s.far.asked('PUT', BULK)).toHaveLength(2)
    expect(s.registered).toHaveLength(6)
  },
)

test('registers in a batch again when an unavailable server is back', async () => {
  await using s = await setUp((_, response) => problem(response, 503, { code: 'not_ready' }))
  for (const id of ['a', 'b', 'c']) s.registrar.put(registrationOf(id))
  await s.until('a try', () => s.puts('a').length === 1)
  s.far.script = withBulk
  await s.until('all', () => s.registered.length === 3, 500)
  expect(s.puts('b')).toHaveLength(0)
})

test('run() rejects with the error of a callback', async () => {
  await using far = await StandIn.open(healthy)
  await using client = new RollcallClient({ servers: [far.url] })
  const bug = new TypeError('a bug')
  const registrar = new Registrar({
    client,
    onRegistered: () => {
      throw bug
    },
  })
  registrar.put(registrationOf('a'))
  await expect(registrar.run(new AbortController().signal)).rejects.toBe(bug)
})

test('logs the begin and the end of an outage, not each attempt', async () => {
  const lines: string[] = []
  const add = (_facts: object, message: string) => void lines.push(message)
  let isDown = true
  const flaky: Script = (seen, response) => {
    if (isDown) problem(response, 503, { code: 'unavailable' })
    else healthy(seen, response)
  }
  await using s = await setUp(flaky, { ...silentLog, warn: add, info: add })
  s.registrar.put(registrationOf('a'))
  await s.until('five attempts', () => s.puts('a').length >= 5, 1_000)
  expect(lines).toEqual(['no registry server is available, retrying'])
  isDown = false
  await s.until('the registration', () => s.registered.length > 0, 1_000)
  expect(lines.slice(1)).toEqual(['a registry server is available again'])
})

test('registers thousands at an older node, sixteen at a time', async () => {
  const held: (() => void)[] = []
  await using s = await setUp((seen, response) => {
    const answer = () => healthy(seen, response)
    if (s.registered.length === 0) answer()
    else held.push(answer)
  })
  for (let id = 0; id < 1_000; id += 1) s.registrar.put(registrationOf(`i${id}`))
  await s.until('sixteen are under way', () => held.length >= 16)
  await s.clock.advance(1_000)
  expect(held).toHaveLength(16)

  s.far.script = healthy
  for (const answer of held) answer()
  await s.registrar.settled()
  expect(s.registered).toHaveLength(1_000)
})
