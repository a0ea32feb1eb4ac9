import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import type { Http2Receiver } from './receiver.ts'
import { hasFixedResetLimit, ResetAllowance } from './stream-resets.ts'

const OLD = 'grpc-node-js/1.9.15'

function setUp() {
  const clock = new FakeClock()
  const allowance = new ResetAllowance(clock)
  const told: string[] = []
  const receiver: Http2Receiver = {
    call: () => told.push('call'),
    receive: () => told.push('message'),
    released: () => told.push('released'),
    ended: (fault = 'left') => told.push(fault),
    lost: () => told.push('lost'),
    cutOff: (reason) => told.push(reason?.includes('update @grpc/grpc-js') ? 'resets' : 'cut off'),
  }
  const call = (count: number, userAgent: string | undefined) => {
    for (let n = 0; n < count; n += 1) allowance.count(userAgent)
  }
  return { clock, call, told, guarded: allowance.guard(receiver) }
}

test('knows the versions of Node.js whose limit of resets is fixed', () => {
  const versions = ['20.20.2', '22.9.0', '22.10.0', '23.0.0', '24.16.0']
  expect(versions.filter(hasFixedResetLimit)).toEqual(['20.20.2', '22.9.0'])
})

test.each([
  [1_000, OLD, 'resets'],
  [1_250, 'shop grpc-node-js/1.10.1', 'resets'],
  [900, OLD, 'lost'],
  [2_000, 'grpc-node-js/1.10.11', 'lost'],
  [1_000, 'grpc-node-js/1.14.0', 'lost'],
  [1_000, 'grpc-java-netty/1.9.0', 'lost'],
  [1_000, undefined, 'lost'],
])('reports a close after %i quick calls of %s as "%s"', (count, userAgent, end) => {
  const { call, told, guarded } = setUp()
  call(count, userAgent)
  guarded.lost()
  expect(told).toEqual([end])
})

test('allows 33 further calls in each second, and saves up no more than 1,000', async () => {
  const { clock, call, told, guarded } = setUp()
  call(900, OLD)
  await clock.advance(10_000)
  call(330, OLD)
  guarded.ended()
  await clock.advance(3_600_000)
  call(1_000, OLD)
  guarded.ended()
  expect(told).toEqual(['left', 'resets'])
})

test('passes on all other events, also when the allowance is used up', () => {
  const { call, told, guarded } = setUp()
  call(1_000, OLD)
  const message = Buffer.of(1)
  guarded.call(message, () => {})
  guarded.receive(message)
  guarded.released(message)
  guarded.cutOff()
  guarded.ended('a fault')
  expect(told).toEqual(['call', 'message', 'released', 'cut off', 'a fault'])
})
