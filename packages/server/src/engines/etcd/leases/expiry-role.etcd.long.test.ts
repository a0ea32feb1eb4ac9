import { silentLog, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { etcdOfFile } from '../../../testing/etcd/etcd-engines.ts'
import { EtcdClient } from '../client/etcd-client.ts'
import { ExpiryRole } from './expiry-role.ts'
import { RenewalPool } from './renewal-pool.ts'

const etcd = etcdOfFile('role')

function nodeClaiming(lease: string) {
  const client = new EtcdClient({ endpoints: [etcd.url], clock: systemClock, log: silentLog })
  const pool = new RenewalPool({ client, clock: systemClock, isGrpcProxy: () => false })
  onTestFinished(() => {
    pool.close()
    client.close()
  })
  return new ExpiryRole({ client, lease, renew: (id) => pool.renew(id) })
}

const untilTaken = (role: ExpiryRole) =>
  until('the node has the role', async () => {
    await role.claim()
    return role.isMine || undefined
  })

test('one of two nodes gets the role, and the other takes it after a resignation', async () => {
  const [one, other] = [nodeClaiming('11'), nodeClaiming('11')]
  await Promise.all([one.claim(), other.claim()])
  expect(one.isMine).not.toBe(other.isMine)
  const [holder, standby] = one.isMine ? [one, other] : [other, one]

  await holder.resign()

  expect(holder.isMine).toBe(false)
  await untilTaken(standby)
})

test('the role of a silent node passes on, and that node does not take it back', async () => {
  const [silent, other] = [nodeClaiming('12'), nodeClaiming('12')]
  await untilTaken(silent)
  await untilTaken(other)

  silent.forget()
  await silent.claim()

  expect(silent.isMine).toBe(false)
})
