import { expect, test } from 'vitest'
import { WorkingMemory } from '../bridges/index.ts'
import { dial, setUpApp, soon } from '../testing/index.ts'
import type { Wire } from '../testing/connections/wire.ts'
import { TOPIC_BYTES } from './native/watch/topic-memory.ts'

/** So small that no part has a guaranteed share for even one waiter. */
const LIMIT_BYTES = 200_000

test.for([
  ['a watch', '/registry/v1/watch?service=web', /^HTTP\/1.1 200/],
  ['an overview', '/registry/v1/overview', /^HTTP\/1.1 200/],
  ['a blocking query', '/v1/kv/a?index=INDEX', /^HTTP\/1.1 500[^]*no memory for more watchers/],
] as const)('%s gives way to stored data, and works again afterwards', async ([, path, end]) => {
  const workingMemory = new WorkingMemory(LIMIT_BYTES)
  await using t = await setUpApp({ fronts: ['consul'], workingMemory })
  const { port } = await t.listen()
  await t.withTurns(t.ask('PUT /v1/kv/a', { body: '1' }))
  const index = String((await t.ask('GET /v1/kv/a')).headers['x-consul-index'])
  const wait = async () => {
    const wire = await dial(port)
    wire.send(`GET ${path.replace('INDEX', index)} HTTP/1.1\r\nHost: x\r\n\r\n`)
    await soon('an outcome', () => wire.text() !== '' || t.waiters.count > 0)
    return wire
  }
  await using evicted = await wait()
  expect(workingMemory.bytesOf('waiters')).toBeGreaterThan(0)

  workingMemory.fitBeside(LIMIT_BYTES)
  await soon('the waiter has ended', () => t.waiters.count === 0 && end.test(evicted.text()))
  expect(evicted.text()).not.toContain('bye')
  await using refused = await wait()
  await soon('the refusal', () => refused.text().includes('no memory for more watchers'))

  workingMemory.fitBeside(0)
  await using _served = await wait()
  expect(t.waiters.count).toBe(1)
})

test('a watch counts with its head, its topics and their instances, until it has ended', async () => {
  const workingMemory = new WorkingMemory(2 ** 30)
  await using t = await setUpApp({ workingMemory })
  const { port } = await t.listen()
  for (let n = 0; n < 100; n += 1) {
    await t.api(`PUT /services/large/instances/i${n}`, { body: { addresses: ['tcp://a:1'] } })
  }
  const wires: Wire[] = []
  const bytesOfWatch = async (service: string, cookie = '') => {
    const before = workingMemory.bytesOf('waiters')
    const wire = await dial(port)
    wires.push(wire)
    const head = `Host: x\r\nCookie: ${cookie}`
    wire.send(`GET /registry/v1/watch?service=${service} HTTP/1.1\r\n${head}\r\n\r\n`)
    await t.withTurns(soon('the snapshot', () => wire.text().includes('event: snapshot')))
    return workingMemory.bytesOf('waiters') - before
  }
  const [first, second] = [await bytesOfWatch('empty'), await bytesOfWatch('empty')]
  expect(first - second).toBe(TOPIC_BYTES.own)
  expect((await bytesOfWatch('large')) - first).toBe(100 * TOPIC_BYTES.ofInstance)
  expect((await bytesOfWatch('empty', 'x'.repeat(30_000))) - second).toBe(60_000)

  for (const wire of wires) await wire[Symbol.asyncDispose]()
  await soon('nothing is counted', () => workingMemory.bytesOf('waiters') === 0)
})
