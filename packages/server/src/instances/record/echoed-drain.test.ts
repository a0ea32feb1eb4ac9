import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { echoesDrain } from './echoed-drain.ts'
import { isLive, type Patch } from './record.ts'

const OUT = 'out_of_service'
const MACHINE = { machineDrain: { machine: 'aa' } }
const PATCHES: Readonly<Record<string, Patch[]>> = {
  nobody: [],
  operator: [{ statusOverride: OUT }],
  machine: [MACHINE],
  nacos: [{ statusOverride: OUT, protocol: 'nacos' }],
  'machine, once enabled': [{ statusOverride: 'up', protocol: 'nacos' }, MACHINE],
  'machine, with an overlay': [{ overlay: { b: '2' } }, MACHINE],
  'machine, with a weight': [{ weight: 7 }, MACHINE],
}

test.each([
  ['operator', { weight: 7 }, true],
  ['machine', { weight: 7 }, true],
  ['machine', { weight: 5, metadata: { a: '1', b: '2' } }, true],
  ['machine', { metadata: { a: '2' } }, true],
  ['machine', { weight: 5, metadata: { a: '1' } }, false],
  ['machine', { weight: 0, metadata: { a: '2' } }, false],
  ['machine', {}, false],
  ['machine, once enabled', { weight: 7 }, true],
  ['machine, with an overlay', { metadata: { a: '1' } }, true],
  ['machine, with an overlay', { metadata: { a: '1', b: '2' } }, true],
  ['machine, with an overlay', {}, false],
  ['machine, with a weight', { weight: 7 }, true],
  ['machine, with a weight', { weight: 5 }, true],
  ['nacos', { weight: 7 }, false],
  ['nobody', { weight: 7 }, false],
])('drained by %s, a disabling update with %j is an echo: %s', (who, fields, expected) => {
  const { plane, ref, register, record } = setUpPlane()
  register({}, { weight: 5, metadata: { a: '1' } })
  for (const patch of PATCHES[who] ?? expect.unreachable()) plane.set(ref(), patch)
  const stored = record()
  if (!stored || !isLive(stored)) expect.unreachable()

  const update = { protocol: 'nacos', weight: undefined, metadata: undefined, ...fields } as const

  expect(echoesDrain(stored, update)).toBe(expected)
})
