import { silentLog, systemClock } from '@rollcall/runtime'
import { freePort } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { EtcdClient } from '../client/etcd-client.ts'
import { ProxyProbe } from './proxy-probe.ts'

test('an unanswered probe neither reports a proxy nor changes the endpoint', async () => {
  const endpoints = [await freePort(), await freePort()].map((port) => `http://127.0.0.1:${port}`)
  const client = new EtcdClient({ endpoints, clock: systemClock, log: silentLog })
  onTestFinished(() => client.close())
  const moved = vi.fn<() => void>()
  client.onMoved(moved)
  const probe = new ProxyProbe({ client, clock: systemClock })

  await probe.untilProbed()

  expect(probe.isGrpcProxy).toBe(false)
  expect(moved).not.toHaveBeenCalled()
})
