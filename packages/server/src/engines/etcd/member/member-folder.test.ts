import { mkdir, readdir, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { FILES } from './etcd-arguments.ts'
import { createMemberFolder, hasMemberData, replaceData } from './member-folder.ts'

async function writeLog(data: string, name: string) {
  await mkdir(join(data, 'member/wal'), { recursive: true })
  await writeFile(join(data, 'member/wal', name), '')
}

async function logsIn(folder: string) {
  const paths = await readdir(folder, { recursive: true })
  const logs = paths.filter((path) => path.endsWith('.wal'))
  return logs.map((path) => path.replace(/old-\w+/, 'old')).toSorted()
}

const REPLACED = ['etcd.old/member/wal/old.wal', 'etcd/member/wal/new.wal']

test('a folder without a log has no member', async () => {
  await using folder = await temporaryFolder()
  expect(await hasMemberData(folder.path)).toBe(false)
  await writeLog(join(folder.path, 'etcd'), '0.tmp')
  expect(await hasMemberData(folder.path)).toBe(false)
  await writeLog(join(folder.path, 'etcd'), '0.wal')
  expect(await hasMemberData(folder.path)).toBe(true)
})

test('replacing the data keeps the old data', async () => {
  await using folder = await temporaryFolder()
  await writeLog(join(folder.path, 'etcd'), 'old.wal')
  await writeLog(join(folder.path, 'copy/etcd'), 'new.wal')

  await replaceData(folder.path, join(folder.path, 'copy'))
  expect(await logsIn(folder.path)).toEqual(REPLACED)
})

test.each(['etcd', 'etcd.old-1'])(
  'completes a replacement whose old data is in %s',
  async (old) => {
    await using folder = await temporaryFolder()
    await writeLog(join(folder.path, old), 'old.wal')
    await writeLog(join(folder.path, 'etcd.rebuilt'), 'new.wal')

    expect(await hasMemberData(folder.path)).toBe(true)
    expect(await logsIn(folder.path)).toEqual(REPLACED)
  },
)

test('only its owner can read the folder and the key, even if the file existed', async () => {
  await using parent = await temporaryFolder()
  const folder = join(parent.path, 'member')
  const key = join(folder, FILES.tls.key)
  await createMemberFolder(folder, undefined)
  await writeFile(key, 'old', { mode: 0o644 })

  await createMemberFolder(folder, { ca: 'ca', cert: 'cert', key: 'key' })
  expect((await stat(folder)).mode & 0o777).toBe(0o700)
  expect((await stat(key)).mode & 0o777).toBe(0o600)
})
