/**
 * Members that return with their data, but not as they were.
 *
 * @module
 */

import { once } from 'node:events'
import { createServer } from 'node:net'
import { API_BASE, type MemberList } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { etcdProgram } from '@rollcall/server/testing'
import { expect, test } from 'vitest'
import { call, callJson, instanceUrl, registration } from './support/http.ts'
import { MemberNodes } from './support/member-nodes.ts'

const IDS = ['n1', 'n2', 'n3']

/** Waits until each node has the key, and the catalog has the current address of each member. */
async function expectWhole(nodes: MemberNodes, key: string): Promise<void> {
  for (const id of IDS) await nodes.untilRead(id, key)
  await until('the members know all addresses', async () => {
    const { members } = await callJson<MemberList>(
      `${nodes.server('n1').url}${API_BASE}/cluster/members`,
    )
    const known = members.flatMap(({ planes }) => planes.catalog?.raft ?? [])
    expect(known.toSorted()).toEqual(IDS.map((id) => nodes.raftOf(id)).toSorted())
    return true
  })
  await nodes.untilVoters('n1', 3)
}

test('all members return at other addresses, and then with a secret, without a recovery', async () => {
  await using nodes = new MemberNodes({ ROLLCALL_ETCD_BIN: etcdProgram('bookworm') })
  await nodes.startAll(IDS)
  await nodes.untilVoters('n1', 3)
  await nodes.putSoon('n1', 'first')

  await nodes.stopAll(IDS)
  const [one, two] = [nodes.raftOf('n1'), nodes.raftOf('n2')]
  await Promise.all([nodes.move('n1', two), nodes.move('n2', one), nodes.move('n3')])
  await nodes.startAll(IDS)
  await expectWhole(nodes, 'first')
  await nodes.putSoon('n2', 'second')

  await nodes.stopAll(IDS)
  await nodes.startAll(IDS, { env: { ROLLCALL_CLUSTER_SECRET: 'a-secret-of-some-length' } })
  await expectWhole(nodes, 'second')
})

test('a node serves while its member cannot start, and may take another id that is free', async () => {
  await using nodes = new MemberNodes()
  await nodes.startAll(IDS)
  await nodes.untilVoters('n1', 3)
  await nodes.stopAll(['n2', 'n3'])
  await expect(nodes.start('n3', { args: ['--id', 'n2'] })).rejects.toThrow('--id n3')

  const [host, port] = nodes.raftOf('n3').split(':')
  const other = createServer((socket) => socket.destroy())
    .listen(Number(port), host)
    .unref()
  await once(other, 'listening')
  const [{ url }] = await Promise.all([
    nodes.start('n3', { args: ['--id', 'renamed'] }),
    nodes.start('n2'),
  ])
  const registered = await call(instanceUrl(url, 'shop', 'till'), {
    method: 'PUT',
    body: registration(),
  })
  expect(registered.status).toBe(201)
  await nodes.putSoon('n3', 'through-others')
  expect((await nodes.clusterOf('n3')).catalog?.member).toMatchObject({
    state: 'failed',
    reason: expect.stringContaining('is in use'),
  })

  other.close()
  await until('the member runs under its new name', async () => {
    const { etcdMembers = [] } = (await nodes.untilVoters('n1', 3)).catalog ?? {}
    return etcdMembers.find(({ name }) => name === 'renamed')
  })
  await expectWhole(nodes, 'through-others')
})
