import { expect, test, vi } from 'vitest'
import { setUpApp } from '../../../testing/index.ts'

const INSTANCE = '/nacos/v1/ns/instance?serviceName=web&ip=192.0.2.1&port=80'

test('the node warns if an update of the weight also ends the drain of an operator', async () => {
  await using t = await setUpApp({ fronts: ['nacos'] })
  const warn = vi.spyOn(t.plane.core.limitedLog, 'warn')
  await t.ask(`POST ${INSTANCE}`)
  const [id = ''] = t.ids()
  await t.ask(`PUT ${INSTANCE}&weight=2&enabled=true`)
  t.plane.set(t.ref({ id }), { statusOverride: 'out_of_service' })

  await t.ask(`PUT ${INSTANCE}&weight=3&enabled=true`)

  expect(t.record({ id })?.override?.value).toBeNull()
  expect(warn.mock.calls).toMatchObject([[{ id, protocol: 'nacos' }, expect.any(String)]])
})
