import { start } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import type { Answer } from '../../../testing/index.ts'
import { ORDERS, setUpNacos } from '../testing/calls.ts'

const PERSISTENT = { ...ORDERS, ephemeral: false }
const PATH = '/services/orders/instances/10.0.0.5:8080'

async function setUp() {
  const t = await setUpNacos()
  const keeper = start(t.persistent)
  const settle = async () => {
    for (let round = 0; round < 4; round += 1) {
      await t.clock.advance(1_000)
      await t.catalog.clock.advance(0)
    }
  }
  const inTurns = (asked: Promise<Answer>) => {
    let answer: Answer | undefined
    void asked.then((given) => (answer = given))
    const look = () => Promise.all([t.clock.advance(0), t.catalog.clock.advance(100)])
    return until('the answer is there', () => look().then(() => answer), { everyMs: 1 })
  }
  const actions = {
    register: () => t.enter(PERSISTENT),
    deregister: () => t.nacos('DELETE /v1/ns/instance', PERSISTENT),
    disable: () => t.nacos('PUT /v1/ns/instance', { ...PERSISTENT, enabled: false }),
    drain: () => t.api(`PATCH ${PATH}`, { body: { statusOverride: 'out_of_service' } }),
    label: () => t.api(`PATCH ${PATH}`, { body: { metadata: { a: 'b' } } }),
    cancel: () => t.api(`DELETE ${PATH}`),
  }
  return {
    ...t,
    async perform(steps: readonly (keyof typeof actions)[]) {
      for (const step of steps) {
        expect((await actions[step]()).status).toBeLessThan(300)
        await settle()
      }
    },
    backup: async () => (await inTurns(t.api('GET /backup'))).bytes,
    async restore(body: Buffer) {
      expect((await inTurns(t.api('POST /restore', { body }))).status).toBe(200)
      await settle()
    },
    async [Symbol.asyncDispose]() {
      await keeper[Symbol.asyncDispose]()
      await t[Symbol.asyncDispose]()
    },
  }
}

test.for([
  { steps: ['disable'], isUp: true },
  { steps: ['disable', 'label'], isUp: true },
  { steps: ['drain'], isUp: false },
  { steps: ['disable', 'drain'], isUp: false },
  { steps: ['drain', 'disable'], isUp: false },
] as const)(
  'after $steps and a restore into a new registry, a redeployment gets traffic: $isUp',
  async ({ steps, isUp }) => {
    await using old = await setUp()
    await old.perform(['register', ...steps])
    await using t = await setUp()
    await t.restore(await old.backup())
    const { body } = await t.api(`GET ${PATH}`)
    expect(body['status']).toBe('out_of_service')
    expect(JSON.stringify(body)).not.toContain('set-by')
    await t.perform(['deregister', 'register'])

    expect(await t.hosts()).toHaveLength(Number(isUp))
  },
)

test.for([
  { step: 'disable', isUp: true },
  { step: 'drain', isUp: false },
] as const)(
  'after $step and a restore that removes the instance, a redeployment gets traffic: $isUp',
  async ({ step, isUp }) => {
    await using t = await setUp()
    const empty = await t.backup()
    await t.perform(['register', step])
    await t.restore(empty)
    await t.perform(['deregister', 'register'])

    expect(await t.hosts()).toHaveLength(Number(isUp))
  },
)

test('a deregistration ends its drain although an operator has cancelled the instance', async () => {
  await using t = await setUp()
  await t.perform(['register', 'disable', 'cancel', 'deregister', 'register'])

  expect(await t.hosts()).toHaveLength(1)
})
