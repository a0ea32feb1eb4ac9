/** Backups and the audit log of real nodes that lose their majority, their disks or their free space. */

import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { API_BASE } from '@rollcall/protocol'
import { temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { call } from '../support/http.ts'
import { MemberNodes } from '../support/member-nodes.ts'
import { runCli } from '../support/run-cli.ts'
import { SmallDisk } from '../support/small-disk.ts'
import { startServer, type Server } from '../support/spawn-server.ts'

const command = ({ url }: Server, ...args: string[]) => runCli([...args, '--server', url])
const untilMetric = ({ url }: Server, line: string) =>
  until(line, async () => (await call(`${url}/metrics`)).text.includes(`\n${line}\n`) || undefined)

test('the last node of a cluster gives a backup that is marked as possibly stale', async () => {
  await using folder = await temporaryFolder()
  const file = join(folder.path, 'last.ndjson')
  await using nodes = new MemberNodes()
  await nodes.startAll(['n1', 'n2', 'n3'])
  await nodes.untilVoters('n1', 3)
  for (let at = 0; at < 40; at += 1) await nodes.putSoon('n1', `key/${at}`)
  const last = nodes.server('n1')
  expect(await command(last, 'backup', file)).toMatchObject({ code: 0, stderr: '' })
  await Promise.all(['n2', 'n3'].map((id) => nodes.server(id).kill9()))

  const stale = { code: 0, stderr: expect.stringContaining('possibly stale') }
  expect(await command(last, 'backup', file)).toMatchObject(stale)
  expect((await call(`${last.url}${API_BASE}/backup`)).status).toBe(503)
  await untilMetric(last, 'rollcall_risks{check="catalog"} 1')
  await using other = await startServer()
  expect(await command(other, 'restore', file)).toMatchObject(stale)
  expect((await call(`${other.url}${API_BASE}/kv/key/39`)).status).toBe(200)
})

test('a cluster that has lost its disks names the last backup with data, until that is restored', async () => {
  await using backups = await temporaryFolder()
  const ids = ['n1', 'n2', 'n3']
  const args = ['--backup-dir', backups.path]
  const good = await (async () => {
    await using old = new MemberNodes()
    await old.startAll(ids)
    await old.untilVoters('n1', 3)
    await old.putSoon('n1', 'old')
    await old.stopAll(['n1'])
    const node = await old.start('n1', { args })
    await until('it has a backup', () =>
      node.stderr.find((line) => line.includes('wrote a backup')),
    )
    expect((await command(node, 'doctor')).stdout).not.toContain('lost its data')
    return join(backups.path, ...(await readdir(backups.path)))
  })()

  await using nodes = new MemberNodes()
  await nodes.startAll(ids, { args })
  await nodes.untilVoters('n1', 3)
  // Clients write more than the backup has.
  for (const key of ['a', 'b']) await nodes.putSoon('n1', key)
  const all = ids.map((id) => nodes.server(id))
  for (const node of all) await untilMetric(node, `rollcall_backup_lost_records{file="${good}"} 1`)
  const node = nodes.server('n2')
  expect((await command(node, 'doctor')).stdout).toContain(`backup with that data is ${good}`)
  expect(await command(node, 'restore', good)).toMatchObject({ code: 0 })
  for (const one of all) await untilMetric(one, 'rollcall_risks{check="backups"} 0')
})

test.each([
  ['a disk of its own', 60, 0],
  ['the data disk', 0, 60],
])(
  'a restart while the audit log fills %s keeps %i lines, and counts %i',
  async (_, kept, lost) => {
    await using disk = await SmallDisk.mount(16)
    await using folder = await temporaryFolder()
    const file = join(disk.path, 'audit.log')
    await writeFile(file, '')
    const data = join(kept > 0 ? folder.path : disk.path, 'data')
    const start = () => startServer({ data, args: ['--audit-log', file] })
    await using first = await start()
    disk.fill()
    for (let at = 0; at < 60; at += 1) {
      const body = { addresses: ['http://10.0.0.1:80'] }
      await call(`${first.url}${API_BASE}/services/web/instances/${at}`, { method: 'PUT', body })
    }
    await untilMetric(first, 'rollcall_audit_unwritten_lines 60')
    await untilMetric(first, 'rollcall_risks{check="audit"} 1')
    await first.stop()
    expect(first.stderr.filter((line) => line.includes('could not write a line'))).toHaveLength(
      lost,
    )
    disk.free()

    await using second = await start()
    await untilMetric(second, `rollcall_audit_dropped_total ${lost}`)
    await second.stop()
    const text = await readFile(file, 'utf8')
    expect(text.match(/"name":"web"/g) ?? []).toHaveLength(kept)
    expect(text.includes('"audit.lost"')).toBe(lost > 0)
  },
)
