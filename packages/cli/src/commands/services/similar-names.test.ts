import { afterAll, expect, test } from 'vitest'
import { until } from '@rollcall/runtime/testing'
import { openRegistry } from '../../testing/registry.ts'

const r = await openRegistry()
afterAll(() => r[Symbol.asyncDispose]())
r.t.register({ service: 'orders', id: 'main' })

const SERVICE = 'There is a service "orders" in env "default".'

test.each([
  ['instances ORDERS', SERVICE],
  ['protection Orders end', SERVICE],
  ['drain ORDERS main', SERVICE],
  ['cancel ORDERS main', SERVICE],
  ['undrain orders MAIN', 'There is an instance "main" in env "default", zone "z1".'],
])('"%s" suggests the stored name', async (line, sentence) => {
  const { code, err } = await r.run(line.split(' '))
  expect([code, err]).toEqual([3, [expect.stringContaining(sentence)]])
})

test('an error in JSON lists the names, and one without a similar name is unchanged', async () => {
  const { err } = await r.run(['instances', 'ORDERS', '--json'])
  expect(JSON.parse(err.join(''))).toMatchObject({
    code: 'service_not_found',
    details: { elsewhere: [], similar: [{ env: 'default', service: 'orders' }] },
  })
  expect((await r.run(['instances', 'billing'])).err.join('')).toMatch(/lists the services\.$/)
})

test('a watch suggests it once, and goes on', async () => {
  const running = r.begin(['watch', 'ORDERS'])
  await r.t.withTurns(until('the warning', () => running.err[0]))
  running.stop()
  expect([await running.code, running.err]).toEqual([0, [expect.stringContaining(SERVICE)]])
})
