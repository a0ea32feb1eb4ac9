/**
 * The command `raftd`, as the manual of the original uses it.
 *
 * @module
 */

import { freePort, temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { curl } from '../support/curl.ts'
import { startCli } from '../support/run-cli.ts'

test('the command line of raftd starts a node, and its curl lines work', async () => {
  const [http, raft] = [await freePort(), await freePort()].map((port) => `127.0.0.1:${port}`)
  await using folder = await temporaryFolder()
  const args = ['-id', 'node01', '-haddr', `${http}`, '-raddr', `${raft}`, folder.path]
  await using node = startCli(args, {}, { command: 'packages/cli/bin/raftd.js' })
  await node.line('where it listens', (line) => /^listening on/.exec(line)?.[0])
  expect(
    (await curl(`http://${http}/key/a`, { method: 'PUT', bytes: Buffer.from('1') })).status,
  ).toBe(200)
  const join = (id: string) => {
    const bytes = Buffer.from(JSON.stringify({ id, httpAddr: 'h:1', raftAddr: 'h:2' }))
    return curl(`http://${http}/join`, { method: 'POST', bytes })
  }
  expect((await join('node01')).status).toBe(200)
  expect(await join('node02')).toMatchObject({ status: 404 })
})
