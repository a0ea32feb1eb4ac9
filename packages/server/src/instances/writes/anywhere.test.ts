import { expect, test } from 'vitest'
import { testNodes } from '../../testing/instances/replication-harness.ts'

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
