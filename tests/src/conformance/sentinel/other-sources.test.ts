/**
 * What three nodes say about Sentinel's own client if a token server or another source of rules takes
 * part, or another application takes its address. Needs a JDK and root. The tests run in order.
 */

import type { SentinelApp, SentinelHeldRules } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Site, type Shop } from './site.ts'

const TWO_HEARTBEATS = { timeout: 30_000, interval: 500 }
/** A shop waits 1,100 ms before its calls. Sentinel's window moves on in steps of 500 ms. */
const ONE_WINDOW_MS = 1_100 + 500
const SHARED = { resource: 'pay', count: 10, clusterMode: true }
const RULE = { ...SHARED, clusterConfig: { flowId: 7, thresholdType: 1 } }

let site: Site
let first: Shop
let second: Shop

const stateOf = (app: string) => site.get<SentinelApp>(`/sentinel/apps/${app}`, 'n3')
const notices = async () => (await stateOf('shop')).notices?.map(({ message }) => message) ?? []
const saysSoon = async (text: string) => {
  await expect.poll(notices, TWO_HEARTBEATS).toEqual([expect.stringContaining(text)])
}
/** Repeats calls that were too slow for one window, as the first calls to a token server can be. */
const passedOnBoth = () =>
  until('all calls fall into one window', async () => {
    const startMs = systemClock.monotonicMs()
    const [one, other] = await Promise.all([first.passed('pay'), second.passed('pay')])
    return systemClock.monotonicMs() - startMs < ONE_WINDOW_MS ? one + other : undefined
  })

beforeAll(async () => {
  site = await Site.open()
  await site.startNodes()
  first = await site.startShop({ app: 'shop', release: 'cluster', node: 'n1' })
  second = await site.startShop({ app: 'shop', release: 'cluster', node: 'n2' })
  await until('both have reported', async () => (await stateOf('shop')).machines[1])
})
afterAll(() => site[Symbol.asyncDispose]())

test('the notices follow the token server and its rules', async () => {
  await site.store('shop', 'flow', [RULE])
  expect(await notices()).toEqual([expect.stringContaining('on 2 of 2 machines, so each machine')])
  expect(await passedOnBoth()).toBe(20)

  await site.command(first.machine, 'setClusterMode', { mode: '1' })
  const config = { serverHost: first.machine.address, serverPort: 18_730, requestTimeout: 1_000 }
  await site.command(second.machine, 'cluster/client/modifyConfig', {
    data: JSON.stringify(config),
  })
  await site.command(second.machine, 'setClusterMode', { mode: '0' })
  await saysSoon('lacks the flow rule of "pay"')
  expect(await passedOnBoth()).toBe(20)

  const rules = { namespace: 'shop', data: JSON.stringify([RULE]) }
  await site.command(first.machine, 'cluster/server/modifyFlowRules', rules)
  await saysSoon('has the flow rule of "pay"')
  expect(await passedOnBoth()).toBe(10)
})

test('own rules are readable, and their conflict with stored rules is named', async () => {
  const own = { data: JSON.stringify([{ resource: 'pay', count: 3 }]), type: 'flow' }
  await site.store('shop', 'flow', [{ resource: 'pay', count: 2 }])
  await site.command(second.machine, 'setRules', own)
  await saysSoon('replaced flow rules from another source on 1 machine')
  const held = await site.sentinel<SentinelHeldRules>(['rules', 'get', 'shop', 'flow', '--held'])
  expect(held.rules).toMatchObject([{ count: 2 }])
})

test('an application at the address of a stopped one does not get its rules', async () => {
  const { machine } = first
  await first.kill9()
  const cart = await site.startShop({ app: 'cart', release: 'current', node: 'n2', machine })
  const passed = new Set<number>()
  const deliveries = new Set<string>()
  await until(
    'the stopped machine is unhealthy',
    async () => {
      passed.add(await cart.passed('pay'))
      const { machines } = await stateOf('shop')
      const { delivery = '' } = machines.find(({ id }) => id === `${machine.address}:8719`) ?? {}
      deliveries.add(delivery)
      return delivery === 'unhealthy' || undefined
    },
    { withinMs: 120_000 },
  )
  expect([...passed]).toEqual([20])
  expect([...deliveries].at(-2)).not.toBe('current')
})
