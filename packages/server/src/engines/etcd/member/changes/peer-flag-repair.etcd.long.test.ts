/**
 * While two members have no streams, etcd sends each message as a request. If such a request fails
 * after the streams are open, etcd counts the other member as down for as long as the streams last.
 *
 * @module
 */

import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import { dirname } from 'node:path'
import { start } from '@rollcall/runtime'
import { freePort, until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { FOUND, joinCluster, membershipAt, put, setUpMember } from '../testing/member-fixture.ts'
import { PeerFlagRepair } from './peer-flag-repair.ts'

/** A proxy to a raft port. It can hold single messages, like an address that no longer answers. */
async function proxyTo(port: number) {
  const proxy = { address: '', messages: 'pass' as 'pass' | 'hold' | 'fail', held: [] as Socket[] }
  const server = createServer((socket) => {
    socket.on('error', () => {})
    socket.once('data', (head: Buffer) => {
      if (proxy.messages !== 'pass' && head.toString().startsWith('POST /raft ')) {
        if (proxy.messages === 'hold') proxy.held.push(socket)
        else socket.destroy()
        return
      }
      const member = connect(port, '127.0.0.1').on('error', () => socket.destroy())
      member.write(head)
      socket.pipe(member).pipe(socket)
    })
  })
  const own = await freePort()
  await once(server.listen(own, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  proxy.address = `127.0.0.1:${own}`
  return proxy
}

async function setUp() {
  const port = await freePort()
  const proxy = await proxyTo(port)
  const one = await setUpMember()
  const two = await setUpMember({
    name: 'n2',
    listen: `127.0.0.1:${port}`,
    advertise: proxy.address,
  })
  const [first, second] = [one.open(), two.open()]
  await first.begin(FOUND)
  await joinCluster(second, proxy.address, { url: first.url, name: 'n1', raft: one.raft })
  const sockets = dirname(first.url.slice('unix:'.length))
  const flags = new PeerFlagRepair({ ...one.options, sockets, member: first })
  return { proxy, two, first, second, flags }
}

test('leaves a connected member alone, and does not hide that a member is down', async () => {
  const { first, second, flags } = await setUp()
  expect(await flags.repair()).toEqual([])

  await second.close()
  await expect(put(first.url, 'x')).rejects.toMatchObject({ kind: 'no_answer' })
  expect(await flags.repair()).toEqual([])
})

test('a node can join after a message between two connected members has failed', async () => {
  const { proxy, two, first, second, flags } = await setUp()
  await second.close()
  proxy.messages = 'hold'
  await until('a message is held', () => proxy.held[0])
  const restarted = two.open()
  await restarted.begin({ kind: 'restart' })
  await until('the members are connected', () => put(restarted.url, 'x').then(() => true))
  proxy.messages = 'fail'
  for (const socket of proxy.held) socket.destroy()

  const candidate = { id: 'n3', raft: `127.0.0.1:${await freePort()}` }
  const membership = membershipAt(first.url)
  await using _repairing = start(flags)
  const admission = await until('n3 is admitted', () => membership.add(candidate))
  expect(admission.initialCluster).toHaveLength(3)
})
