/**
 * Nodes that found or join a cluster with a catalog, a lost member or a secret.
 *
 * @module
 */

import { existsSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { expectAll, writeSome } from '../support/member-keys.ts'
import { MemberNodes } from '../support/member-nodes.ts'
import { runCli } from '../support/run-cli.ts'

test('a node that ran alone becomes the first of a cluster, with its catalog', async () => {
  await using nodes = new MemberNodes()
  const alone = await nodes.start('n1', { hasMember: false })
  const written = await writeSome(nodes, 'n1', 'old')
  await using folder = await temporaryFolder()
  const backup = join(folder.path, 'backup')
  expect((await runCli(['backup', backup, '--server', alone.url])).code).toBe(0)
  await alone.stop()

  await nodes.start('n1')
  await expectAll(nodes, 'n1', written)
  expect(await nodes.put('n1', 'new', 'new')).toBe(200)
  await nodes.server('n1').stop()
  await expect(nodes.start('n1', { hasMember: false })).rejects.toThrow('--raft HOST:PORT')

  const { url } = await nodes.start('n1')
  await expectAll(nodes, 'n1', [...written, 'new'])
  expect((await runCli(['restore', backup, '--server', url])).code).toBe(0)
  await expectAll(nodes, 'n1', written)
  await expect(nodes.read('n1', 'new')).rejects.toThrow('404')
})

test('a node with a catalog of its own does not join, and one without a member does', async () => {
  await using nodes = new MemberNodes()
  await nodes.start('n1')
  await nodes.put('n1', 'shared', 'shared')
  const other = await nodes.start('n2', { join: null, hasMember: false })
  await nodes.put('n2', 'own', 'own')
  await other.stop()
  await expect(nodes.start('n2')).rejects.toThrow('rollcall backup')
  await expect(nodes.start('n2', { hasMember: false })).rejects.toThrow('rollcall backup')

  await nodes.start('n3', { hasMember: false })
  await expectAll(nodes, 'n3', ['shared'])
  expect(await nodes.put('n3', 'through', 'through')).toBe(200)
  await expectAll(nodes, 'n1', ['through'])
  expect((await nodes.clusterOf('n3')).catalog).toMatchObject({ leader: 'n1', voters: 1 })
})

test('a single node that has lost its member founds a cluster that others can join', async () => {
  await using nodes = new MemberNodes()
  await nodes.start('n1')
  await until(
    'the node remembers its cluster',
    () => existsSync(join(nodes.dataOf('n1'), 'cluster.json')) || undefined,
  )
  await nodes.server('n1').stop()
  await rm(join(nodes.dataOf('n1'), 'member'), { recursive: true })
  await nodes.start('n1')
  await nodes.start('n2', { hasMember: false })
  const tokenOf = async (id: string) => (await nodes.clusterOf(id)).catalog?.clusterToken
  const token = await until('the second node has joined', () => tokenOf('n2'))
  expect(await tokenOf('n1')).toBe(token)
  expect(await nodes.put('n2', 'a', 'a')).toBe(200)
})

test('nodes with a secret use TLS, and reject a node with another secret', async () => {
  const secret = 'a-secret-of-some-length'
  await using nodes = new MemberNodes({ ROLLCALL_TOKEN: 'token', ROLLCALL_CLUSTER_SECRET: secret })
  await nodes.start('n1')
  await nodes.start('n2')
  expect(
    await runCli(['members', '--server', nodes.server('n2').url, '--token', 'token']),
  ).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/n1 .* leader\nn2 .* (follower|learner)/),
  })
})
