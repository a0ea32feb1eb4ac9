import { expect, test } from 'vitest'
import { agentsAt, BRIDGE, type Sent } from '../../testing/instances/agent-harness.ts'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'

/** The agents of both machines list their port 80 in the service `shop`. */
function setUp() {
  const it = setUpPlane()
  const agents = agentsAt(it.plane)
  agents.addMachines()
  for (const machine of ['web-1', 'web-2'] as const) agents.discover({ service: 'shop', machine })
  return { ...it, ...agents }
}

const at = (host: string, more: Sent = {}): Sent => ({ addresses: [`http://${host}:80`], ...more })

test.each<[Sent, string[]]>([
  [at('192.0.2.1'), ['web-1:80']],
  [at('192.0.2.2', { from: '192.0.2.1' }), ['web-2:80']],
  [at('web-2.example.org'), ['web-2:80']],
  [at('127.0.0.1', { hostname: 'web-2' }), ['web-2:80']],
  [at('127.0.0.1', { metadata: { 'rollcall.machine': 'web-1' } }), ['web-1:80']],
  [at('127.0.0.1', { from: '192.0.2.2' }), ['web-2:80']],
  [at(BRIDGE, { from: '192.0.2.2' }), ['web-2:80']],
  [at(BRIDGE, { from: '192.0.2.9' }), []],
  [at('192.0.2.9', { hostname: 'web-1', from: '192.0.2.1' }), []],
  [{ addresses: ['http://192.0.2.1:81'] }, []],
])('the registration %j has the copies %j', async (sent, ids) => {
  const { plane, ref, program } = setUp()
  program(sent)
  expect(await plane.duplicatesOf(ref())).toEqual(
    ids.map((id) => ({ service: 'shop', zone: 'z1', id, status: 'up', isAgentCopy: true })),
  )
})

test('the explanation names a copy, unless the caller may not read its service', async () => {
  const { plane, ref, program } = setUp()
  program()
  const duplicates = await plane.duplicatesOf(ref())
  expect(plane.explain({ ...ref(), duplicates }).sentence).toContain('"web-1:80" of "shop" (up)')
  const among = ({ service }: { service: string }) => service !== 'shop'
  expect(await plane.duplicatesOf({ ...ref(), among })).toEqual([])
})

test('only the listeners of an agent in the same env are copies, and only of a registration', async () => {
  const { plane, ref, program, discover } = setUp()
  program({ env: 'test' })
  program({ env: 'test', service: 'blog', id: 'web-1:80' })
  expect(await plane.duplicatesOf(ref({ env: 'test' }))).toEqual([])
  discover({ service: 'blog' })
  expect(await plane.duplicatesOf(ref({ service: 'blog', id: 'web-1:80' }))).toEqual([])
})

test("a listener that is kept in the program's own service is named once, as a duplicate", async () => {
  const { plane, ref, program, discover } = setUp()
  program()
  discover({ tags: ['agent', 'keep-listed'] })
  const found = await plane.duplicatesOf(ref())
  expect(found.map(({ service, isAgentCopy }) => [service, isAgentCopy])).toEqual([
    ['web', undefined],
    ['shop', true],
  ])
})
