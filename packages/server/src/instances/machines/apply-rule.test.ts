import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { testNodes } from '../../testing/instances/replication-harness.ts'
import { reasonsOf } from '../record/reasons-codec.ts'
import { withDrain } from '../record/reasons.ts'
import type { MachineRule } from './machine-rule.ts'

const KEY = { env: 'default', zone: 'z1', service: 'web', id: 'a' }
const OUT = 'out_of_service'

/** Holds the instances with the hostname `held`. */
function ruleOf(hasHolds: boolean): MachineRule {
  return {
    hasHolds,
    decide({ record }) {
      const reasons = reasonsOf(record)
      if (record.content?.hostname !== 'held' || reasons.drain) return undefined
      return { reasons: withDrain(reasons, { machine: 'aa' }), principal: 'ops' }
    },
    describe: () => undefined,
  }
}

test.each([
  { hasHolds: true, hostname: 'held', events: ['registered', 'override_set'] },
  { hasHolds: true, hostname: 'free', events: ['registered'] },
  { hasHolds: false, hostname: 'held', events: ['registered'] },
])('the rule judges a registration on $hostname if it has holds: $hasHolds', (row) => {
  const { plane, register, record } = setUpPlane()
  plane.core.machineRule = ruleOf(row.hasHolds)

  register({}, { hostname: row.hostname })

  const events = plane.explain(KEY).history.map(({ event }) => event)
  expect(events.toSorted()).toEqual(row.events.toSorted())
  expect(record()?.override?.principal).toBe(events.length > 1 ? 'ops' : undefined)
})

test.each([
  { what: 'cancels', protocol: 'eureka', left: ['operator'] },
  { what: 'cancels', protocol: 'nacos', left: ['operator', 'eureka'] },
  { what: 'changes', protocol: 'eureka', left: ['operator', 'eureka'] },
] as const)('if a node of 0.7.0 $what an instance of $protocol, $left is left', (row) => {
  const nodes = testNodes()
  const [first, old] = [nodes.start('n1', ['n2']).plane, nodes.start('n2', ['n1']).plane]
  first.core.machineRule = ruleOf(false)
  nodes.run(5_000)
  old.registerSelf({ addresses: [], version: '0.7.0' })
  const { protocol } = row
  old.register({ ref: KEY, facts: { addresses: [] }, protocol })
  old.set(KEY, { statusOverride: OUT }, { principal: 'ann' })
  old.set(KEY, { statusOverride: OUT, protocol: 'eureka' })
  nodes.run(500)

  if (row.what === 'cancels') old.cancel(KEY)
  else old.register({ ref: KEY, facts: { addresses: [], version: '2' }, protocol })
  nodes.run(500)

  const { record } = first.core.table.find(KEY) ?? expect.unreachable()
  expect(reasonsOf(record).own.map((one) => one.protocol ?? 'operator')).toEqual(row.left)
  expect(record.override?.principal).toBe('ann')
})
