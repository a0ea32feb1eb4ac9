import { expect, test, vi } from 'vitest'
import { setUpApp } from '../../testing/index.ts'
import { A, callsOf } from './testing/calls.ts'

test('the node warns if a change of metadata also ends the drain of an operator', async () => {
  await using t = await setUpApp({ fronts: ['bilibili'] })
  const warn = vi.spyOn(t.plane.core.limitedLog, 'warn')
  const { post } = callsOf(t)
  const key = { zone: 'z', env: 'e', appid: 'a', hostname: 'h' }
  await post('register', { ...A, ...key })
  const body = { statusOverride: 'out_of_service' }
  await t.api('PATCH /services/a/instances/h?env=e&zone=z', { body })

  await post('set', { ...key, status: '1', metadata: '{"color":"red"}' })

  expect(warn.mock.calls).toMatchObject([[{ id: 'h', protocol: 'bilibili' }, expect.any(String)]])
})
