/**
 * Nodes that have founded separate clusters, and meet later.
 *
 * @module
 */

import { readFile, rm } from 'node:fs/promises'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { callJson } from '../support/http.ts'
import { MemberNodes } from '../support/member-nodes.ts'

const FOUNDED = { join: null }

test('the younger of two connected clusters refuses writes until its node joins the older one', async () => {
  await using nodes = new MemberNodes()
  const ids = ['n1', 'n2']
  const tokens: unknown[] = []
  for (const id of ids) {
    await nodes.start(id, FOUNDED)
    expect(await nodes.put(id, 'of', id)).toBe(200)
    const token = await until(`${id} knows its cluster`, async () => {
      return (await nodes.clusterOf(id)).catalog?.clusterToken
    })
    tokens.push(token)
  }
  expect(new Set(tokens).size).toBe(2)

  // The older cluster must not stop the younger one by naming it.
  const wrong = { join: await nodes.listOf(ids) }
  await nodes.server('n1').stop()
  await expect(nodes.start('n1', wrong)).rejects.toThrow('Correct --data or --join')
  await nodes.server('n2').stop()
  await nodes.start('n1', wrong)
  await nodes.start('n2', FOUNDED)
  await nodes.logged('n1', 'correct --join of this node')
  await nodes.putSoon('n2', 'unharmed')
  expect((await nodes.clusterOf('n2')).instances.members).toBe(1)
  await nodes.server('n1').stop()
  await nodes.start('n1', FOUNDED)

  await nodes.server('n2').stop()
  await nodes.start('n2', { ...FOUNDED, env: { ROLLCALL_PEERS: nodes.httpOf('n1') } })
  await until('the younger cluster refuses writes', async () => {
    return (await nodes.put('n2', 'new', 'n2')) === 503 || undefined
  })
  expect(await nodes.put('n1', 'new', 'n1')).toBe(200)
  expect((await nodes.clusterOf('n2')).catalog?.state).toBe('stale')
  const { risks } = await callJson<{ risks: { message: string }[] }>(
    `${nodes.server('n2').url}/registry/v1/doctor`,
  )
  expect(risks.map(({ message }) => message)).toContainEqual(
    expect.stringContaining(`--join ${nodes.httpOf('n1')}`),
  )

  await nodes.server('n2').stop()
  await rm(nodes.dataOf('n2'), { recursive: true })
  await nodes.start('n2')
  expect(await nodes.read('n2', 'of')).toBe('n1')
  expect(await nodes.put('n2', 'new', 'n2')).toBe(200)
})

test('a first node that was emptied rejoins when it meets the others, and keeps what it accepted', async () => {
  await using nodes = new MemberNodes()
  const ids = ['n1', 'n2', 'n3']
  await nodes.startAll(ids)
  await nodes.untilVoters('n1', 3)
  await nodes.putSoon('n1', 'old')
  await nodes.stopAll(ids)

  await rm(nodes.dataOf('n1'), { recursive: true })
  await nodes.start('n1', FOUNDED)
  await nodes.putSoon('n1', 'meanwhile')
  await nodes.start('n4', { hasMember: false })
  await nodes.untilRead('n4', 'meanwhile')

  // One of the old members is no majority, but shows that the new catalog is the wrong one.
  await nodes.start('n2')
  await until('both refuse reads', async () => {
    const statuses = await Promise.all(['n1', 'n4'].map((id) => nodes.statusOf(id, 'old')))
    return statuses.every((status) => status === 503) || undefined
  })
  expect(await nodes.put('n1', 'refused', 'refused')).toBe(503)
  await until('n2 does not take the etcd of n1 for its member', async () => {
    const { etcdMembers = [] } = (await nodes.clusterOf('n2')).catalog ?? {}
    return etcdMembers.find(({ name, state }) => name === 'n1' && state === 'failed')
  })

  await nodes.start('n3')
  for (const id of ['n1', 'n4']) await nodes.untilRead(id, 'old')
  await nodes.untilVoters('n1', 3)
  expect(await nodes.statusOf('n1', 'meanwhile')).toBe(404)
  const { file } = await nodes.logged('n1', 'saved the catalog that this node had apart')
  expect(await readFile(String(file), 'utf8')).toContain('meanwhile')
  expect(nodes.server('n1').child.stdout).toHaveLength(1)
})
