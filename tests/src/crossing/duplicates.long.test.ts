import { hostname } from 'node:os'
import { connect } from '@rollcall/client'
import { systemClock } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { startNode } from './node.ts'
import { SHAPES, WAYS_IN } from './ways-in.ts'

const RULES = {
  team: [{ area: 'services', prefix: 'orders', may: 'write' }],
  agents: [{ area: 'services', prefix: '', may: 'write' }],
} as const
const { ordinary } = SHAPES
const ORDERS = { env: 'default', service: ordinary.name }

/** The other ways register a machine, or in an env of their own. */
const OF_PROGRAMS = Object.entries(WAYS_IN).filter(
  ([name, { env, service }]) => name !== 'agent' && (env ?? service) === undefined,
)

test.each(OF_PROGRAMS)("a registration by %s displaces the agent's instance", async (_, way) => {
  await using node = await startNode(RULES)
  const discover = async () =>
    (await WAYS_IN['agent']?.register(node.client('agents'), ordinary))?.text
  const ids = () => [...node.app.plane.snapshot(ORDERS).instances].map(({ id }) => id)
  await discover()
  expect(ids()).toEqual(['box:8080'])

  await way.register(node.client('team'), ordinary)
  const audited = node.audit.length
  expect(await discover()).toContain('has its own registration')
  expect(ids()).toEqual([expect.not.stringMatching(/^box:/)])
  expect(node.audit.slice(audited)).toMatchObject([
    { principal: 'agents', result: 'already_exists' },
  ])
})

test('the SDK takes its default id from the agent', async () => {
  await using node = await startNode(RULES)
  const id = `${hostname()}:8080`
  const body = { addresses: ['tcp://10.0.0.5:8080'], tags: ['agent'], metadata: { bind: '::' } }
  await node.client('agents')(`PUT /registry/v1/services/orders/instances/${id}`, { body })
  node.app.clock.bendWall(systemClock.wallMs() - node.app.clock.wallMs())

  await using registry = connect({ server: `http://127.0.0.1:${node.port}`, token: 'team' })
  expect(await registry.register('orders', { address: 'http://10.0.0.5:8080' })).toMatchObject({
    id,
  })
})
