import type { HttpRequest, Sender } from '@rollcall/client/http'
import { systemClock, type Clock } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { ConsulSide } from './consul-side.ts'
import { Endpoint } from './endpoint.ts'

interface Refusal {
  readonly status: number
  readonly text?: string
  readonly headers?: Readonly<Record<string, string>>
}

const COPY = { service: 'a', id: 'a', place: '', status: 'passing', metadata: {}, fields: {} }

/** An agent with one instance of each service, without sockets. Pauses take no time. */
function setUp(names: readonly string[], urls = ['http://consul']) {
  const agent = {
    index: 1,
    asked: [] as string[],
    refuse: (_request: HttpRequest): Refusal | false => false,
  }
  const bodyOf = (path: string) => {
    const name = decodeURIComponent(/^\/v1\/health\/service\/(.*)/.exec(path)?.[1] ?? '')
    if (name) return [{ Service: { ID: name, Service: name } }]
    const services = Object.fromEntries(['consul', ...names].map((one) => [one, []]))
    return path === '/v1/catalog/services' ? services : {}
  }
  const send = (request: HttpRequest) => {
    agent.asked.push(request.origin + request.path)
    const headers = { 'x-consul-index': String(agent.index) }
    const fine = { status: 200, text: JSON.stringify(bodyOf(request.path)), headers }
    const answer: Refusal = agent.refuse(request) || fine
    return Promise.resolve({
      status: answer.status,
      header: (name: string) => answer.headers?.[name],
      bytes: () => Promise.resolve(Buffer.from(answer.text ?? '')),
    })
  }
  const sleep: Clock['sleep'] = () => Promise.resolve(true)
  const endpoint = new Endpoint({
    servers: urls.map((url) => ({ url, headers: {} })),
    secrets: [],
    tlsAdvice: '',
    sender: { send } as unknown as Sender,
    timeoutMs: 60_000,
    clock: Object.create(systemClock, { sleep: { value: sleep } }) as Clock,
    signal: new AbortController().signal,
  })
  const side = new ConsulSide(endpoint, { ttlMs: 9_000, isRollcall: false })
  const read = async ({ isLate = false, expected = [] as string[] } = {}) => {
    const wants = (name: string) => name !== 'consul'
    const reading = await side.read({ wants, expected: new Set(expected), isLate: () => isLate })
    return { ...reading, services: reading.entries.map(({ service }) => service).sort() }
  }
  return { agent, side, read }
}

const MANY = Array.from({ length: 20 }, (_, at) => `s${at}`).sort()

test.each([400, 403, 500, 503])('a service that gets %d hides only itself', async (status) => {
  const { agent, read } = setUp(['a', 'Odd', 'x//y', 'z'])
  const { epoch } = await read()
  agent.index += 1
  agent.refuse = ({ path }) => path.endsWith('/Odd') && { status }

  const reading = await read()

  expect(reading).toMatchObject({ services: ['a', 'z'], epoch })
  expect([...(reading.unreadable?.keys() ?? [])].sort()).toEqual(['Odd', 'x//y'])
  expect(['a', 'ODD', 'x//y'].filter(reading.hides)).toEqual(['ODD', 'x//y'])
  agent.refuse = () => false
  expect((await read()).services).toEqual(['Odd', 'a', 'z'])
})

test('blames no service if the agent fails in the middle of a reading', async () => {
  const { agent, read } = setUp(MANY)
  const { epoch } = await read()
  agent.index += 1
  let left = 8
  agent.refuse = () => (left -= 1) < 0 && { status: 500, text: 'No cluster leader' }

  await expect(read()).rejects.toThrow('No cluster leader')

  agent.refuse = () => false
  expect((await read()).epoch).not.toBe(epoch)
})

test('repeats a read or a write after a 429', async () => {
  const { agent, side, read } = setUp(['a'])
  agent.refuse = () => agent.asked.length % 2 === 1 && { status: 429 }

  expect((await read()).services).toEqual(['a'])
  expect(await side.renew(COPY)).toBe(true)
})

test('under a rate limit, all services get their turn although the catalog keeps changing', async () => {
  const { agent, read } = setUp(MANY)
  const seen: string[] = []

  for (let round = 0; round < 8; round += 1) {
    let tokens = 5
    agent.refuse = ({ path }) => path.includes('/service/') && (tokens -= 1) < 0 && { status: 429 }
    agent.index += 1
    const { services, hides, unreadable } = await read()
    expect(MANY.filter((name) => !hides(name))).toEqual(services)
    expect(unreadable?.size).toBe(0)
    seen.push(...services)
  }

  expect(seen.sort()).toEqual([...MANY, ...MANY].sort())
})

test('a late reading leaves the rest to the next ones, and reads nothing twice', async () => {
  const { agent, read } = setUp(MANY)

  const counts = []
  for (let round = 0; round < 4; round += 1) {
    counts.push((await read({ isLate: true })).services.length)
  }

  expect(counts).toEqual([8, 16, 20, 20])
  expect(agent.asked.filter((url) => url.includes('/health/service/'))).toHaveLength(20)
})

test('a lasting 429 is no sign of lost data', async () => {
  const { agent, read } = setUp(['a'])
  const { epoch } = await read()
  agent.refuse = () => ({ status: 429 })
  await expect(read()).rejects.toMatchObject({ code: 'unavailable' })
  agent.refuse = () => false

  expect((await read()).epoch).toBe(epoch)
})

test.each([429, 503])('takes %d for the health of a local service as an answer', async (status) => {
  const { agent, read } = setUp(['a'])
  agent.refuse = ({ path }) => path.endsWith('/name/gone') && { status, text: '[{}]' }

  expect((await read({ expected: ['gone'] })).hides('gone')).toBe(false)
})

test('writes to the next node if one is not ready', async () => {
  const { agent, side } = setUp([], ['http://starting', 'http://ready'])
  const notReady = { status: 500, headers: { 'retry-after': '1' } }
  agent.refuse = ({ origin }) => origin === 'http://starting' && notReady

  await side.put(COPY, { isNew: true })

  expect(agent.asked.at(-1)).toBe('http://ready/v1/agent/service/register')
})
