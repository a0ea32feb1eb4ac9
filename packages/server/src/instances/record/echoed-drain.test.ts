import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { echoesDrain } from './echoed-drain.ts'
import { isLive, type Patch } from './record.ts'

const OUT = 'out_of_service'
const PATCHES: Readonly<Record<string, Patch>> = {
  nobody: { weight: 5 },
  operator: { weight: 5, statusOverride: OUT },
  machine: { weight: 5, machineDrain: { machine: 'aa' } },
  nacos: { weight: 5, statusOverride: OUT, protocol: 'nacos' },
}

test.each([
  ['operator', { weight: 7 }, true],
  ['machine', { weight: 7 }, true],
  ['machine', { weight: 5, metadata: { a: '1', b: '2' } }, true],
  ['machine', { metadata: { a: '2' } }, true],
  ['machine', { weight: 5, metadata: { a: '1' } }, false],
  ['machine', { weight: 0, metadata: { a: '2' } }, false],
  ['machine', {}, false],
  ['nacos', { weight: 7 }, false],
  ['nobody', { weight: 7 }, false],
])('drained by %s, a disabling update with %j is an echo: %s', (who, fields, expected) => {
  const { plane, ref, register, record } = setUpPlane()
  register({}, { metadata: { a: '1' } })
  plane.set(ref(), PATCHES[who] ?? expect.unreachable())
  const stored = record()
  if (!stored || !isLive(stored)) expect.unreachable()

  const update = { protocol: 'nacos', weight: undefined, metadata: undefined, ...fields } as const

  expect(echoesDrain(stored, update)).toBe(expected)
})
