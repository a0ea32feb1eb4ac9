/**
 * A node starts with the data that the first release stored.
 *
 * @module
 */

import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { API_BASE } from '@rollcall/protocol'
import { ROOT, temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { call } from '../support/http.ts'
import { startServer, type Server } from '../support/spawn-server.ts'

/** The README of this folder describes the files. */
const FILES = join(ROOT, 'packages/server/src/testing/first-release')

test('opens the LMDB catalog of the first release, and restores its backups', async () => {
  const backup = await readFile(join(FILES, 'backup.ndjson'), 'utf8')
  await using folder = await temporaryFolder()
  await mkdir(join(folder.path, 'catalog'))
  const packed = await readFile(join(FILES, 'catalog.mdb.gz'))
  await writeFile(join(folder.path, 'catalog', 'data.mdb'), gunzipSync(packed))
  await using old = await startServer({ data: folder.path, args: ['--id', 'n1'] })
  expect(await contentOf(old)).toEqual(contentIn(backup))

  await using fresh = await startServer()
  const answer = await fetch(`${fresh.url}${API_BASE}/restore`, { method: 'POST', body: backup })
  expect(answer.status).toBe(200)
  expect(await contentOf(fresh)).toEqual(contentIn(backup))
})

async function contentOf(server: Server) {
  return contentIn((await call(`${server.url}${API_BASE}/backup`)).text)
}

/** The lines between header and trailer, which name a time and a revision. */
function contentIn(backup: string) {
  return backup.trimEnd().split('\n').slice(1, -1)
}
