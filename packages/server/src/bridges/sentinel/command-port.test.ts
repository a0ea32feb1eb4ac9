import { FakeClock, SentinelStandIn } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { CallRule } from '../../security/index.ts'
import { soon } from '../../testing/index.ts'
import { CALL_SETTINGS } from '../../testing/instances/persistent-harness.ts'
import { createCommandPort } from '../../testing/protocols/sentinel-harness.ts'
import { callRefusal, type Callee } from './callers.ts'
import { Origins } from './origin.ts'

const GET = { name: 'getRules', params: { type: 'flow' } }
const at = ({ ip, port }: SentinelStandIn): Callee => ({
  ip,
  port,
  origin: { address: ip, machine: 'here' },
})

test.each([
  ['garbage', 'the answer is not HTTP, or incomplete'],
  ['flood', 'the answer is larger than 4194304 bytes'],
] as const)('fails a call that gets %s', async (behavior, reason) => {
  await using machine = await SentinelStandIn.open()
  machine.behavior = behavior
  expect(await createCommandPort().call(at(machine), GET)).toMatchObject({ reason })
})

test.each([
  [404, 'no context path'],
  [401, 'without a login'],
  [302, 'without a login'],
])('says what to do about the status %i of an application', async (status, advice) => {
  await using machine = await SentinelStandIn.open()
  machine.script = () => [status, '']
  expect(await createCommandPort().call(at(machine), GET)).toMatchObject({
    reason: expect.stringContaining(advice),
  })
})

test('does not connect to a machine that the rule refuses', async () => {
  await using machine = await SentinelStandIn.open()
  const result = await createCommandPort().call({ ...at(machine), origin: {} }, GET)
  expect(result).toMatchObject({ outcome: 'not_called' })
  expect(machine.commands).toEqual([])
})

test('keeps half of its sockets from machines that have timed out', async () => {
  await using hanging = await SentinelStandIn.open()
  await using sound = await SentinelStandIn.open()
  hanging.behavior = 'hang'
  const clock = new FakeClock()
  const port = createCommandPort({ clock, socketsMax: 2 })
  const first = port.call(at(hanging), GET)
  await soon('it is asked', () => hanging.commands.length === 1)
  await clock.advance(3_000)
  expect(await first).toEqual({ outcome: 'timeout', reason: 'no answer within 3 s' })

  const again = [1, 2, 3].map(() => port.call(at(hanging), GET))
  expect(await port.call(at(sound), GET)).toEqual({ outcome: 'answered', text: '[]' })
  port.close()
  expect(await Promise.all(again)).toMatchObject(again.map(() => ({ outcome: 'failed' })))
  expect(clock.pending).toBe(0)
})

test('an origin counts only with the signature for its machine', () => {
  const rule = new CallRule(CALL_SETTINGS)
  const signer = (...secrets: string[]) => new Origins(() => rule, secrets)
  const [origins, rotated] = [signer('old'), signer('', 'old')]
  const machine = { app: 'shop', id: '192.0.2.5:8719', ip: '192.0.2.5' }
  const refusal = (text: string | undefined, of = machine) =>
    callRefusal(rule, {
      ip: of.ip,
      port: 8719,
      origin: rotated.read(of, text),
    })
  const own = origins.write(machine, '::ffff:192.0.2.5')
  const other = origins.write(machine, '192.0.2.6')

  expect(refusal(own)).toBeUndefined()
  expect(refusal(other)).toBe(
    'the heartbeat came from another address, and 192.0.2.5 is not in --call-networks',
  )
  expect(origins.write(machine, '192.0.2.7')).toBe(other)
  expect(refusal(origins.write(machine, undefined))).toContain('came through a proxy')
  for (const text of [undefined, other.replace('other', 'own')]) {
    expect(refusal(text)).toContain('has no known origin yet')
  }
  expect(refusal(own, { ...machine, id: '192.0.2.5:22' })).toContain('no known origin')
  expect(signer('').read(machine, own)).toBeUndefined()
})
