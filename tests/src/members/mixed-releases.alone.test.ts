/**
 * Changes of the members while a cluster is upgraded from a release that leaves their check to etcd.
 *
 * @module
 */

import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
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
