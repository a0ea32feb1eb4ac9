import { expect, test } from 'vitest'
import type { InstanceRef } from '../../instances/index.ts'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { RecentCancels } from './recent-cancels.ts'

const WEB = { service: 'web' }

function setUp({ isWanted = true } = {}) {
  const harness = setUpPlane()
  const recent = new RecentCancels(harness.plane)
  recent.follow(() => isWanted)
  const registerAndCancel = (place: Partial<InstanceRef> = {}) => {
    harness.register(place)
    harness.plane.cancel(harness.ref(place))
  }
  return { ...harness, recent, registerAndCancel }
}

test('a shard source gets only the cancels of its own service and env', () => {
  const { recent, registerAndCancel } = setUp()
  registerAndCancel({ id: 'a' })
  registerAndCancel({ id: 'b', env: 'staging' })
  registerAndCancel({ id: 'c', service: 'mail' })

  const cancelsOf = recent.take()

  expect(cancelsOf(WEB)).toMatchObject([{ shard: 'a' }])
  expect(cancelsOf({ ...WEB, env: 'staging' })).toMatchObject([{ shard: 'b' }])
  expect(cancelsOf({ count: 3 })).toEqual([])
})

test('reports each cancel in only one round', () => {
  const { recent, registerAndCancel } = setUp()
  registerAndCancel()

  expect(recent.take()(WEB)).toHaveLength(1)
  expect(recent.take()(WEB)).toEqual([])
})

test('collects nothing while cancels are not wanted', () => {
  const { recent, registerAndCancel } = setUp({ isWanted: false })
  registerAndCancel()

  expect(recent.take()(WEB)).toEqual([])
})

test.each([
  [{ hostname: 'h1' }, { hostname: 'h1', addresses: ['http://10.0.0.2:80'] }, true],
  [{ hostname: 'h1' }, { hostname: 'h2' }, false],
  [{ addresses: ['http://10.0.0.1:80'] }, { addresses: ['http://10.0.0.1:81'] }, true],
  [{ addresses: ['http://10.0.0.1:80'] }, { addresses: ['http://10.0.0.2:80'] }, false],
])('only a return on the same machine is a restart: %j, then %j', (before, after, isRestart) => {
  const { recent, plane, ref, register } = setUp()
  register({}, before)
  plane.cancel(ref())
  const [cancelled] = recent.take()(WEB)
  expect(cancelled?.hasRestarted()).toBe(false)

  register({}, after)

  expect(cancelled?.hasRestarted()).toBe(isRestart)
})
