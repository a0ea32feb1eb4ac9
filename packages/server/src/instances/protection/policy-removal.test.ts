import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'
import { HORIZON_MS } from '../constants.ts'
import { POLICY_ID } from '../record/record.ts'
import { watchPolicy } from './policy-removal.ts'

const WEB = { env: 'default', service: 'web' }

/** A service with the instances `a` and `b`, whose protection is forbidden. */
function setUp() {
  const harness = setUpPlane()
  const { core } = harness.plane
  const entries = ['a', 'b'].map((id) => {
    harness.register({ id }, { ttlMs: 2 * HORIZON_MS })
    return harness.entry({ id }) ?? expect.unreachable()
  })
  harness.plane.protect(WEB, 'forbid')
  const policy = () => core.table.service(WEB)?.withId(POLICY_ID)[0]
  return { ...harness, core, entries, policy }
}

test('drops a policy with the last instance of its service', () => {
  const { core, entries, policy } = setUp()
  const isKept = entries.map((entry) => {
    core.drop(entry)
    return policy() !== undefined
  })
  expect(isKept).toEqual([true, false])
  expect(core.digest.root).toEqual([0, 0])
})

test('keeps a policy beyond the horizon while its service has instances', () => {
  const { core, policy, run } = setUp()
  watchPolicy(core, policy() ?? expect.unreachable())
  run(HORIZON_MS + 2_000)
  expect(policy()).toBeDefined()
})
