import { start, repeating, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { etcdOfFile, runEtcdEngine } from '../../../testing/etcd/etcd-engines.ts'
import { EtcdMembers } from '../../../testing/etcd/etcd-members.ts'

const TURN_MS = 40
const etcd = etcdOfFile('renewals')

async function engineWithLeases(url: string, count: number) {
  const engine = await runEtcdEngine({ url, prefix: etcd.newPrefix() })
  const leases = []
  while (leases.length < count) {
    const grants = Array.from({ length: 50 }, () => engine.leases.grant({ ttlMs: 600_000 }))
    leases.push(...(await Promise.all(grants)))
  }
  const ids = leases.map(({ id }) => id)
  return { engine, leases, renewAll: () => engine.leases.keepAlive(ids) }
}

test('a busy node sends many renewals in each turn of its event loop', async () => {
  const { leases, renewAll } = await engineWithLeases(etcd.url, 800)
  const blocker = new Int32Array(new SharedArrayBuffer(4))
  let turns = 0
  await using _busy = start(
    repeating(systemClock, 1, async () => {
      turns += 1
      Atomics.wait(blocker, 0, 0, TURN_MS)
    }),
  )

  expect(await renewAll()).toEqual(leases)
  expect(turns).toBeLessThan(leases.length / 8)
})

test('renewals fail while etcd is silent, and their late answers confuse no later renewal', async () => {
  const paused = await EtcdMembers.start({ members: 1 })
  onTestFinished(() => paused[Symbol.asyncDispose]())
  const { engine, leases, renewAll } = await engineWithLeases(paused.endpoints[0] ?? '', 200)
  await renewAll()

  paused.members[0]?.signal('SIGSTOP')
  await expect(renewAll()).rejects.toMatchObject({ code: 'unavailable' })
  paused.members[0]?.signal('SIGCONT')

  expect(await until('etcd renews again', renewAll)).toEqual(leases)
  expect(await engine.leases.keepAlive([1])).toEqual([undefined])
})
