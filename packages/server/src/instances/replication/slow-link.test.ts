import { expect, test } from 'vitest'
import { testNodes } from '../../testing/replication-harness.ts'

test('a new node copies and follows a deployment over 20 Mbit/s', () => {
  const { start, run, throttle } = testNodes()
  throttle('n1', 'n2', 2_500)
  const first = start('n1', [])
  const facts = { addresses: ['http://10.0.0.1:80'], ttlMs: 3_600_000 }
  const metadata = { note: 'x'.repeat(10_000) }
  const deploy = (prefix: string) => {
    for (let n = 0; n < 400; n += 1) {
      const ref = { env: 'default', service: 'web', id: `${prefix}${n}` }
      first.plane.register({ ref, facts: { ...facts, metadata } })
    }
  }
  deploy('a')
  const second = start('n2', ['n1'])
  run(30_000)
  expect([second.boots.length, second.ids().length]).toEqual([1, 400])
  deploy('b')
  run(30_000)
  expect(second.ids()).toHaveLength(800)
})
