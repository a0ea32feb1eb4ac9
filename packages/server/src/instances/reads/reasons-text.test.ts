import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import type { MachineDrainFacts } from '../machines/machine-rule.ts'
import type { Patch } from '../record/record.ts'
import { reasonsText } from './reasons-text.ts'

const BY_OPERATOR: Patch = { statusOverride: 'out_of_service', keepsMachineDrain: true }
const BY_CONSUL: Patch = { statusOverride: 'out_of_service', protocol: 'consul' }
const DRAIN: Patch = { machineDrain: { machine: 'abc123' } }
const OVERRIDDEN = 'has overridden the status of its client'
const OF_CONSUL = `${OVERRIDDEN}, until it is deregistered with consul`

/** Applies the patches, and returns the text for an override that `principal` has signed. */
function textFor(
  patches: readonly Patch[],
  { principal, drain }: { principal?: string; drain?: MachineDrainFacts } = {},
): string {
  const { plane, ref, register, shown } = setUpPlane()
  register()
  for (const patch of patches) plane.set(ref(), patch)
  if (drain)
    plane.core.machineRule = { hasHolds: false, decide: () => undefined, describe: () => drain }
  const instance = shown() ?? expect.unreachable()
  const { service, id, record } = instance
  const override = record.override && { ...record.override, ...(principal && { principal }) }
  return reasonsText(plane.core, { ...instance, service, id, record: { ...record, override } })
}

test('an instance without an override, or with the override up, has no reason', () => {
  expect([textFor([]), textFor([{ statusOverride: 'up' }])]).toEqual(['', ''])
})

test('an override names its principal if that is known', () => {
  expect(textFor([BY_OPERATOR])).toBe(`an operator ${OVERRIDDEN}`)
  expect(textFor([BY_OPERATOR], { principal: 'ops' })).toBe(`principal "ops" ${OVERRIDDEN}`)
})

test("a protocol's override says when it ends", () => {
  expect(textFor([BY_CONSUL], { principal: 'pay' })).toBe(`principal "pay" ${OF_CONSUL}`)
})

test("the machine comes first, and only the operator's reason names the principal", () => {
  expect(textFor([BY_OPERATOR, BY_CONSUL, DRAIN], { principal: 'ops' }).split('; and ')).toEqual([
    'an operator has drained its machine',
    `principal "ops" ${OVERRIDDEN}`,
    `an operator ${OF_CONSUL}`,
  ])
})

test('a drain names its machine, principal, reason and hold if they are known', () => {
  const unknown = { name: undefined, principal: undefined, sinceMs: 0 }
  const known = { name: 'east', principal: 'ops', sinceMs: 0, reason: 'a "b"', holdUntilMs: 1_000 }
  expect([unknown, known].map((drain) => textFor([DRAIN], { drain }))).toEqual([
    'an operator drained its machine at 1970-01-01T00:00:00.000Z',
    'principal "ops" drained the machine "east" at 1970-01-01T00:00:00.000Z for "a \\"b\\"", with a hold until 1970-01-01T00:00:01.000Z',
  ])
})
