/**
 * Nodes that all start with the same line, as in a StatefulSet.
 *
 * @module
 */

import { rm } from 'node:fs/promises'
import { expect, test } from 'vitest'
import { copyDataFolder } from '../support/copy-data-folder.ts'
import { MemberNodes } from '../support/member-nodes.ts'

const IDS = ['n1', 'n2', 'n3']

/** Starts the nodes at once, writes to each as early as it accepts, and reads all keys from each. */
async function expectOneCatalog(nodes: MemberNodes, start: (id: string) => Promise<unknown>) {
  await Promise.all(IDS.map((id) => start(id).then(() => nodes.putSoon(id, id))))
  for (const id of IDS) {
    expect(await Promise.all(IDS.map((key) => nodes.read(id, key)))).toEqual(IDS)
  }
  await nodes.untilVoters('n1', 3)
}

test('with --peers, the nodes with --raft agree on one founder', async () => {
  await using nodes = new MemberNodes()
  const line = { join: null, args: ['--peers', await nodes.listOf(['a-peer', ...IDS])] }
  const withoutVote = nodes.start('a-peer', { ...line, hasMember: false })
  await expectOneCatalog(nodes, (id) => nodes.start(id, line))
  await withoutVote
})

test('with --join, they found one cluster, which neither a twin nor an emptied node harms', async () => {
  await using nodes = new MemberNodes()
  const join = await nodes.listOf(IDS)
  await expectOneCatalog(nodes, (id) => nodes.start(id, { join }))
  const members = async () => (await nodes.untilVoters('n1', 3)).catalog?.etcdMembers
  const before = (await members())?.map(({ memberId }) => memberId)

  for (const hasMember of [true, false]) {
    const twin = nodes.start('twin', { join, hasMember, args: ['--id', 'n2'] })
    await expect(twin).rejects.toThrow('Another node named "n2" already runs')
  }
  await nodes.listOf(['clone'])
  await copyDataFolder(nodes.dataOf('n2'), nodes.dataOf('clone'))
  await expect(nodes.start('clone', { join })).rejects.toThrow(
    'is a copy of the data folder of the running node "n2"',
  )
  const env = { ROLLCALL_CLUSTER_SECRET: 'a-secret-of-only-the-copy' }
  await expect(nodes.start('clone', { join: null, env })).rejects.toThrow('is a copy')
  expect(await nodes.put('n2', 'after', 'after')).toBe(200)
  expect((await members())?.map(({ memberId }) => memberId)).toEqual(before)

  await nodes.stopAll(IDS)
  await rm(nodes.dataOf('n1'), { recursive: true })
  await nodes.start('n1', { join })

  expect(await nodes.statusOf('n1', 'after')).toBe(503)
  await nodes.logged('n1', 'when all nodes in --join have reported')
  await Promise.all(['n2', 'n3'].map((id) => nodes.start(id, { join })))
  await nodes.untilRead('n1', 'after')
  await nodes.untilVoters('n1', 3)
})
