/**
 * A copy of a member's data folder, beside the running cluster.
 *
 * @module
 */

import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { copyDataFolder } from '../support/copy-data-folder.ts'
import { MemberNodes } from '../support/member-nodes.ts'
import { runCli } from '../support/run-cli.ts'

const IDS = ['n1', 'n2']

/** Waits until the nodes know each other in both planes. */
async function untilFormed(nodes: MemberNodes) {
  for (const id of IDS) {
    await until(`${id} has a peer`, async () => {
      const { instances } = await nodes.untilVoters(id, 2)
      return instances.alive === 2 || undefined
    })
  }
}

test('a copy stays away from its cluster, and becomes a separate cluster when it is detached', async () => {
  await using nodes = new MemberNodes({ ROLLCALL_CLUSTER_SECRET: 'the-secret-of-production' })
  await nodes.startAll(IDS)
  await untilFormed(nodes)
  await nodes.putSoon('n1', 'copied')
  await nodes.stopAll(IDS)
  const join = await nodes.listOf(['copy'])
  await copyDataFolder(nodes.dataOf('n1'), nodes.dataOf('copy'))
  await nodes.startAll(IDS)
  await untilFormed(nodes)
  const advice = `rollcall members detach --data ${nodes.dataOf('copy')}`
  const detach = (env = {}) => runCli(['members', 'detach', '--data', nodes.dataOf('copy')], env)

  for (const id of ['n1', 'renamed']) {
    await expect(nodes.start('copy', { join, args: ['--id', id] })).rejects.toThrow(advice)
  }
  const drill = { join, env: { ROLLCALL_CLUSTER_SECRET: 'the-secret-of-the-drill' } }
  const { url } = await nodes.start('copy', drill)
  expect((await runCli(['members', 'recover', '--force', '--server', url])).stderr).toContain(
    advice,
  )
  expect((await detach()).stderr).toContain('uses the data folder')
  await nodes.server('copy').stop()
  expect((await detach({ ROLLCALL_ETCD_PREFIX: '/wrong' })).stderr).toContain('prefix /wrong')
  expect(await detach()).toMatchObject({ code: 0, stderr: '' })
  expect((await detach()).stderr).toContain('detached already')

  // Not even the id and the secret of the original lead back to its cluster.
  await nodes.start('copy', { join, args: ['--id', 'n1'] })
  await nodes.untilRead('copy', 'copied')
  await nodes.putSoon('copy', 'copied', 'in the drill')
  await nodes.untilRead('n1', 'copied')
  const [copy, original] = [await nodes.untilVoters('copy', 1), await nodes.untilVoters('n1', 2)]
  expect([copy.instances.members, original.instances.members]).toEqual([1, 2])
  expect(copy.catalog?.clusterToken).not.toBe(original.catalog?.clusterToken)
  const clusterIdOf = (id: string) =>
    until(`${id} reports its cluster id`, async () => {
      const { catalog } = await nodes.untilVoters(id, id === 'copy' ? 1 : 2)
      return catalog?.member?.clusterId
    })
  expect(await clusterIdOf('n2')).toBe(await clusterIdOf('n1'))
  expect(await clusterIdOf('copy')).not.toBe(await clusterIdOf('n1'))
})

test('a copy in another site stays away from an original that has changed its prefix', async () => {
  await using nodes = new MemberNodes()
  await nodes.startAll(IDS)
  await untilFormed(nodes)
  await nodes.stopAll(IDS)
  const join = await nodes.listOf(['copy'])
  await copyDataFolder(nodes.dataOf('n2'), nodes.dataOf('copy'))
  await Promise.all(
    IDS.map(async (id) =>
      nodes.start(id, { join: await nodes.listOf(IDS), args: ['--etcd-prefix', '/other'] }),
    ),
  )
  await untilFormed(nodes)
  const args = ['--zone', 'staging', '--peers', await nodes.listOf(['n2'])]
  await expect(nodes.start('copy', { join, args })).rejects.toThrow('is a copy of')
})
