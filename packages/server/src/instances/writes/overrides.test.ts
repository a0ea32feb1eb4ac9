import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { reasonsOf } from '../record/reasons-codec.ts'
import { effectiveStatus, isLive, type Patch } from '../record/record.ts'

const OUT = 'out_of_service'
const PATCHES: Readonly<Record<string, Patch>> = {
  machine: { machineDrain: { machine: 'aa' } },
  undo: { machineDrain: null },
  drain: { statusOverride: OUT },
  lift: { statusOverride: null },
  'lift-own': { statusOverride: null, keepsMachineDrain: true },
  'eureka-out': { statusOverride: OUT, protocol: 'eureka' },
  'eureka-in': { statusOverride: null, protocol: 'eureka' },
  'nacos-out': { statusOverride: OUT, protocol: 'nacos' },
  'nacos-up': { statusOverride: 'up', protocol: 'nacos' },
  'nacos-in': { statusOverride: null, protocol: 'nacos' },
}

/** Each request is sent by a principal with its name and its position, such as `drain0`. */
test.each([
  ['machine', 'machine', 'machine0'],
  ['machine undo', '', 'undo1'],
  ['machine lift', '', 'lift1'],
  ['machine lift-own', 'machine', 'machine0'],
  ['machine eureka-in', 'machine', 'machine0'],
  ['machine drain', 'machine operator', 'drain1'],
  ['drain machine undo', 'operator', 'drain0'],
  ['drain drain', 'operator', 'drain0'],
  ['drain eureka-out', 'operator eureka', 'drain0'],
  ['eureka-out nacos-out', 'eureka nacos', 'nacos-out1'],
  ['eureka-out nacos-out nacos-in', 'eureka', undefined],
  ['machine eureka-out eureka-in', 'machine', undefined],
])('the requests "%s" leave the reasons "%s", signed by %s', (requests, expected, principal) => {
  const { plane, ref, register, record } = setUpPlane()
  register()

  for (const [at, name] of requests.split(' ').entries())
    plane.set(ref(), PATCHES[name] ?? expect.unreachable(), { principal: `${name}${at}` })

  const stored = record() ?? expect.unreachable()
  const { drain, own } = reasonsOf(stored)
  const names = [
    ...(drain ? ['machine'] : []),
    ...own.map(({ protocol }) => protocol ?? 'operator'),
  ]
  expect([names.join(' '), stored.override?.principal]).toEqual([expected, principal])
})

test.each([
  ['nacos-up', 'up'],
  ['drain nacos-up', 'up'],
  ['nacos-out drain nacos-up', OUT],
  ['nacos-out drain nacos-out', OUT],
  ['machine nacos-up', OUT],
  ['machine nacos-up undo', 'up'],
  ['lift', OUT],
  ['eureka-in', OUT],
])('after a disabled registration with Nacos, "%s" leaves the status %s', (requests, expected) => {
  const { plane, ref, record } = setUpPlane()
  plane.register({ ref: ref(), facts: { addresses: [], status: OUT }, protocol: 'nacos' })

  for (const name of requests.split(' ')) plane.set(ref(), PATCHES[name] ?? expect.unreachable())

  const stored = record()
  expect(stored && isLive(stored) && effectiveStatus(stored)).toBe(expected)
})
