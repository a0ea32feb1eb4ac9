import { MACHINE_SERVICE } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { agentsAt, BRIDGE, type Sent } from '../../testing/instances/agent-harness.ts'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import type { ExplainQuery } from '../reads/explain.ts'

function setUp() {
  const it = setUpPlane()
  const agents = agentsAt(it.plane)
  agents.addMachines()
  const sentenceOf = async (query: ExplainQuery) =>
    it.plane.explain({ ...query, duplicates: await it.plane.duplicatesOf(query) }).sentence
  return { ...it, ...agents, sentenceOf }
}

const LISTENER = { id: 'web-1:80' }
const at = (host: string, more: Sent = {}): Sent => ({ addresses: [`http://${host}:80`], ...more })
const on = (machine: string): Sent => at('127.0.0.1', { metadata: { 'rollcall.machine': machine } })

test('two registrations of one address both stay, and each explanation names the other', async () => {
  const { plane, ref, program, sentenceOf } = setUp()
  for (const id of ['a', 'b']) program({ id })
  plane.set(ref(), { statusOverride: 'out_of_service' })
  expect(await plane.duplicatesOf(ref())).toEqual([
    { service: 'web', zone: 'z1', id: 'b', status: 'up' },
  ])
  expect(await sentenceOf(ref({ id: 'b' }))).toContain(
    'also registered as "a" (out_of_service). The',
  )
  for (const other of [{ id: undefined }, { id: 'c' }, { zone: 'z2' }, { service: 'api' }])
    expect(await sentenceOf({ ...ref(), ...other })).not.toContain('also registered')
})

test.each<[Sent, Sent, number]>([
  [{}, at('web-1.example.org'), 1],
  [at('web-1'), {}, 1],
  [{ addresses: ['tcp://db:1', 'http://192.0.2.1:80'] }, {}, 1],
  [at('localhost'), on('web-1'), 1],
  [at('web-1'), at('WEB-1.example.org'), 1],
  [{ from: '192.0.2.8' }, { service: 'WEB', addresses: ['a://b:1', 'tcp://192.0.2.1:80'] }, 1],
  [on('web-1'), { ...on('web-1'), from: '::1' }, 1],
  [on('web-1'), at('localhost'), 1],
  [at(BRIDGE), at(BRIDGE), 1],
  [at('172.17.0.2'), at('172.17.0.2'), 1],
  [at('172.17.0.2'), at('172.17.0.2', { from: '192.0.2.8' }), 0],
  [at('172.17.0.2'), at('172.17.0.2', { from: '172.17.0.2' }), 1],
  [{}, at('web-2'), 0],
  [{}, at('192.0.2.2'), 0],
  [{}, { addresses: ['http://192.0.2.1:81'] }, 0],
  [{}, { env: 'test' }, 0],
  [at('web-1'), at('web-2'), 0],
  [at('web-1'), at(BRIDGE), 0],
  [on('web-1'), on('web-2'), 0],
  [on('web-1'), at('127.0.0.2'), 0],
  [at(BRIDGE, { from: '192.0.2.1' }), at(BRIDGE, { from: '192.0.2.2' }), 0],
])('%j and %j have %i duplicates', async (first, second, count) => {
  const { plane, ref, program } = setUp()
  program(first)
  program({ ...second, id: 'b' })
  expect(await plane.duplicatesOf(ref())).toHaveLength(count)
})

test.each([
  ['10.88.0.11', 1],
  ['127.0.0.1', 1],
  ['192.0.2.2', 0],
])(
  'if the agent at 10.88.0.11 calls from %s, two tools register %i duplicates there',
  async (from, count) => {
    const { plane, ref, program } = setUp()
    const metadata = { addresses: '10.88.0.11' }
    program({ service: MACHINE_SERVICE, id: 'db', addresses: [], tags: ['agent'], metadata, from })
    program(at('10.88.0.11', { from: '192.0.2.7' }))
    program(at('10.88.0.11', { from: '192.0.2.8', id: 'b' }))
    expect(await plane.duplicatesOf(ref())).toHaveLength(count)
  },
)

test('limits the duplicates, and omits the services that the caller may not read', async () => {
  const { plane, ref, program, sentenceOf } = setUp()
  program()
  for (let count = 0; count < 30; count += 1) program({ service: 'WEB', id: `i${count}` })
  expect(await plane.duplicatesOf(ref())).toHaveLength(20)
  expect(await sentenceOf(ref())).toContain('(up), "i2" of "WEB" (up) and others.')
  const among = ({ service }: { service: string }) => service === 'web'
  expect(await plane.duplicatesOf({ ...ref(), among })).toEqual([])
  plane.cancel(ref())
  expect(plane.explain({ ...ref(LISTENER), among }).sentence).not.toContain('WEB')
})

test.each([
  ['cancelled', true],
  ['never_registered', false],
])("names the registration because of which the agent's instance is %s", (verdict, wasListed) => {
  const { plane, ref, program, discover } = setUp()
  if (wasListed) discover()
  program(on('web-1'))
  expect(plane.explain(ref(LISTENER))).toMatchObject({
    verdict,
    sentence: expect.stringContaining('port is registered as "a" of "web"'),
  })
  plane.cancel(ref())
  expect(plane.explain(ref(LISTENER)).sentence).toMatch(/was registered as "a".*"keep-listed"/)
  for (const id of [undefined, 'web-2:80', 'web-1:81', 'web-3:80'])
    expect(plane.explain({ ...ref(), id }).sentence).not.toContain('agent')
})

test('does not blame a registration for an instance that ended by itself', () => {
  const { plane, ref, run, program, discover } = setUp()
  const sentence = () => plane.explain(ref(LISTENER)).sentence
  program()
  plane.cancel(ref())
  run(1_000)
  discover()
  expect(sentence()).toContain('is registered and up')
  plane.cancel(ref(LISTENER))
  expect(sentence()).toContain('was cancelled at')
  program()
  expect(sentence()).toContain('is registered as "a"')
  program(LISTENER)
  plane.cancel(ref(LISTENER))
  expect(sentence()).toContain('was cancelled at')
})
