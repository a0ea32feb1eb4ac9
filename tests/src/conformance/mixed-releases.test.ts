/**
 * Changes of the members while a cluster is upgraded.
 *
 * @module
 */

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { METHODS } from '../../../packages/server/src/engines/etcd/client/methods.ts'
import { ask } from '../../../packages/server/src/engines/etcd/member/testing/member-fixture.ts'
import { etcdProgram } from '../../../scripts/programs/etcd.mjs'
import { commandOf } from '../../../scripts/programs/releases.ts'
import { MemberNodes } from '../support/member-nodes.ts'
import { runCli } from '../support/run-cli.ts'

const IDS = ['old', 'new', 'down']
/** The first run also builds the release. */
const TIMEOUT_MS = 30 * 60_000

test(
  'neither an old nor a new node removes a member that the majority needs',
  async () => {
    await using nodes = new MemberNodes({ ROLLCALL_ETCD_BIN: etcdProgram().path })
    const removeAt = (at: string, id: string) =>
      runCli(['members', 'remove', id, '--server', nodes.server(at).url, '--timeout', '60s'])
    await nodes.startAll(IDS, { command: await commandOf('0.6.0', () => {}) })
    await nodes.untilVoters('new', 3)
    await nodes.server('new').stop()
    await nodes.start('new', { join: await nodes.listOf(IDS) })
    await nodes.untilVoters('new', 3)

    await nodes.server('down').kill9()
    await nodes.putSoon('new', 'a')
    expect((await removeAt('new', 'old')).stderr).toContain('do not respond: "down"')
    // When its own member refuses, the old node asks the member of the new one.
    expect((await removeAt('old', 'new')).stderr).toContain('only while all of them run')

    await until(
      'the member that is down is removed',
      async () => (await removeAt('new', 'down')).code === 0 || undefined,
    )
    await nodes.untilVoters('old', 2)
    await nodes.putSoon('old', 'b')
  },
  TIMEOUT_MS,
)

/** Removes every member at the etcd of `last`, as concurrent removals at nodes of 0.7.0 can. */
async function removeAllMembers(nodes: MemberNodes, last: string): Promise<void> {
  const url = `unix:${await readFile(join(nodes.dataOf(last), 'sockets'), 'utf8')}/etcd.sock`
  await until('etcd has crashed', async () => {
    if (nodes.server(last).stderr.join().includes('removed all voters')) return true
    const { members } = await ask(url, METHODS.memberList, {})
    const member = members.find(({ name }) => name !== last) ?? members[0]
    if (member) await ask(url, METHODS.memberRemove, member)
    return undefined
  })
}

test(
  'a cluster whose members were all removed is recovered from the last copy',
  async () => {
    await using nodes = new MemberNodes({ ROLLCALL_ETCD_BIN: etcdProgram().path })
    const ids = ['n1', 'n2', 'n3']
    const runAt = (id: string, ...args: string[]) =>
      runCli([...args, '--server', nodes.server(id).url])
    await nodes.startAll(ids, { command: await commandOf('0.7.0', () => {}) })
    await nodes.untilVoters('n2', 3)
    await nodes.putSoon('n2', 'kept')
    await removeAllMembers(nodes, 'n2')
    await nodes.stopAll(ids)

    await nodes.startAll(ids)
    await nodes.logged('n2', 'the catalog has no member left')
    expect((await runAt('n2', 'doctor')).stdout).toContain('members recover')
    for (const id of ids) expect((await runAt(id, 'doctor')).stdout).not.toContain('delete')
    expect((await runAt('n1', 'members', 'recover', '--force')).stderr).toContain(
      '"n2" has its last copy',
    )
    expect(await runAt('n2', 'members', 'recover', '--force')).toMatchObject({ code: 0 })
    await nodes.untilVoters('n2', 3)

    // The rebuilt member must not find the old members in its database.
    await nodes.stopAll(ids)
    await nodes.startAll(ids)
    await nodes.untilVoters('n2', 3)
    for (const id of ids) await nodes.untilRead(id, 'kept')
  },
  TIMEOUT_MS,
)
