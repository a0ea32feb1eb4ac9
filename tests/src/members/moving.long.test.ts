/**
 * Members that return with their data, but not as they were.
 *
 * @module
 */

import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { API_BASE, type Cluster, type MemberList } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { etcdProgram } from '../../../scripts/programs/etcd.mjs'
import { call, callJson, instanceUrl, registration } from '../support/http.ts'
import { MemberNodes } from '../support/member-nodes.ts'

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
  await using nodes = new MemberNodes()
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

test('an etcd that skips a release neither joins nor starts with data, and its node runs', async () => {
  await using nodes = new MemberNodes({ ROLLCALL_ETCD_BIN: etcdProgram('3.4').path })
  await nodes.start('n1')
  const program = join(nodes.dataOf('n1'), 'etcd-3.6')
  await writeFile(program, '#!/bin/sh\necho "etcd Version: 3.6.4"\n', { mode: 0o755 })
  const env = { ROLLCALL_ETCD_BIN: program }
  const expectRefusal = (id: string) =>
    until(`${id} names the step that works`, async () => {
      const { catalog } = await callJson<Cluster>(`http://${nodes.httpOf(id)}${API_BASE}/cluster`)
      return catalog?.member?.reason?.includes('Install etcd 3.4 or 3.5') === true || undefined
    })

  await nodes.listOf(['n2'])
  await Promise.all([nodes.start('n2', { env }), expectRefusal('n2')])
  expect((await nodes.clusterOf('n1')).catalog?.etcdMembers).toHaveLength(1)
  await nodes.stopAll(['n1', 'n2'])
  await nodes.start('n1', { env })
  await expectRefusal('n1')
})
