/**
 * The disk of one member of three fills up.
 *
 * @module
 */

import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { call, REPEATED } from '../support/http.ts'
import { MemberNodes } from '../support/member-nodes.ts'
import { runCli } from '../support/run-cli.ts'
import { SmallDisk } from '../support/small-disk.ts'

const IDS = ['n1', 'n2', 'n3']
/** etcd reserves two files of 64 MB for its log. */
const DISK_MIB = 200
/** Large enough that the database has to grow. */
const VALUE = 'v'.repeat(100_000)
const NAMES_DISK = /the disk of the folder \S+ is full; free some space/

test('a node with a full disk writes through the others, names the disk, and rejoins when it has space', async () => {
  await using disk = await SmallDisk.mount(DISK_MIB)
  await using nodes = new MemberNodes({ ROLLCALL_CLUSTER_SECRET: 'the-secret-of-three-nodes' })
  const join = await nodes.listOf(IDS)
  const startOnDisk = () => nodes.start('n1', { join, args: ['--data', disk.path] })
  await Promise.all([startOnDisk(), nodes.start('n2', { join }), nodes.start('n3', { join })])
  await nodes.untilVoters('n1', 3)

  const rollcall = (...args: string[]) => runCli([...args, '--server', nodes.server('n1').url])
  const probe = () => call(`${nodes.server('n1').url}/readyz?rollout=1`, REPEATED)
  const keys: string[] = []
  const nextKey = () => `key-${keys.push(`key-${keys.length + 1}`)}`
  const expectWritesAndDiagnosis = async () => {
    await until('the member of n1 has stopped', async () => {
      await nodes.putSoon('n2', nextKey(), VALUE)
      return NAMES_DISK.test((await probe()).text) || undefined
    })
    // If the member was the leader, the first write waits for the election.
    for (const id of ['n1', 'n3']) {
      await nodes.putSoon(id, nextKey(), VALUE)
      for (let count = 0; count < 12; count += 1)
        expect(await nodes.put(id, nextKey(), 'small')).toBe(200)
    }
    const { stdout } = await rollcall('doctor')
    expect(stdout).toMatch(NAMES_DISK)
    expect(stdout + nodes.server('n1').stderr.join()).not.toMatch(
      /delete the folder|out of the data folder/,
    )
    expect((await nodes.clusterOf('n1')).catalog?.member?.state).toBe('failed')
  }
  const free = async () => {
    disk.free()
    await until('n1 has rejoined', async () => (await probe()).status === 200 || undefined)
    await nodes.untilVoters('n1', 3)
  }

  for (const leader of ['n1', 'n2']) {
    await until(
      `${leader} leads`,
      async () => (await rollcall('members', 'transfer', leader)).code === 0 || undefined,
    )
    disk.fill()
    await expectWritesAndDiagnosis()
    await free()
  }

  // The node also starts on a full disk. Other programs take the space that it frees meanwhile.
  await nodes.server('n1').stop()
  disk.fill()
  let hasEnded = false
  const fillUntilEnded = () => {
    disk.fill()
    return hasEnded || undefined
  }
  await Promise.all([
    until('the checks have ended', fillUntilEnded, { everyMs: 10, withinMs: 300_000 }),
    startOnDisk()
      .then(expectWritesAndDiagnosis)
      .finally(() => (hasEnded = true)),
  ])
  await free()

  // The majority now needs the member of n1.
  await nodes.server('n2').kill9()
  await nodes.putSoon('n1', 'last')
  for (const key of keys) expect(await nodes.statusOf('n1', key)).toBe(200)
})
