import { setImmediate } from 'node:timers/promises'
import { expect, test, vi } from 'vitest'
import { testNodes } from '../../testing/instances/replication-harness.ts'
import { SHIP_WAIT_MS } from '../constants.ts'

const REF = { env: 'default', service: 'web', id: 'a' }

test.each(['live', 'cancelled'])(
  'the cancel of a protocol lifts its own drain of a %s instance',
  async (state) => {
    const { plane } = testNodes().start('A', [])
    plane.register({ ref: REF, facts: { addresses: [] } })
    plane.set(REF, { statusOverride: 'out_of_service', protocol: 'eureka' })
    if (state === 'cancelled') plane.cancel(REF)
    const cancel = () => plane.cancelAnywhere(REF, undefined, { protocol: 'eureka', local: true })

    expect(await cancel()).toEqual({ hasLifted: true })
    await expect(cancel()).rejects.toMatchObject({ code: 'instance_not_found' })
  },
)

test('a node without peers has shipped an instance at once, and starts no timer', async () => {
  const { plane } = testNodes().start('A', [])
  plane.register({ ref: REF, facts: { addresses: [] } })
  const after = vi.spyOn(plane.core.options.clock, 'after')

  await plane.shipped(REF)

  expect(after).not.toHaveBeenCalled()
})

test('a node with a peer has shipped an instance when it has sent the record', async () => {
  const nodes = testNodes()
  const { plane } = nodes.start('A', ['B'])
  nodes.start('B', ['A'])
  nodes.run(5_000)
  plane.register({ ref: REF, facts: { addresses: [] } })
  const onShipped = vi.fn<() => void>()

  void plane.shipped(REF).then(onShipped)
  await setImmediate()
  expect(onShipped).not.toHaveBeenCalled()

  nodes.run(SHIP_WAIT_MS - 1)
  await setImmediate()
  expect(onShipped).toHaveBeenCalledOnce()
})
