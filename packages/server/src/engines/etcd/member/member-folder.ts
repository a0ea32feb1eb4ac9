/**
 * The folder of a member, while its etcd does not run.
 *
 * @module
 */

import { existsSync } from 'node:fs'
import { chmod, mkdir, mkdtemp, readdir, rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { FILES } from './etcd-arguments.ts'
import type { RaftTls } from './raft-api.ts'

const REBUILT = `${FILES.data}.rebuilt`

/** Creates the folder if it is missing, and writes the certificates for etcd into it. */
export async function createMemberFolder(folder: string, tls: RaftTls | undefined): Promise<void> {
  await mkdir(folder, { recursive: true, mode: 0o700 })
  if (!tls) return
  for (const part of ['ca', 'cert', 'key'] as const) {
    const file = join(folder, FILES.tls[part])
    await writeFile(file, tls[part], { mode: 0o600 })
    await chmod(file, 0o600)
  }
}

/** Whether the folder contains a member. First completes a `replaceData` that a crash has interrupted. */
export async function hasMemberData(folder: string): Promise<boolean> {
  await finishReplacement(folder)
  const files = await readdir(join(folder, FILES.wal)).catch(() => [])
  return files.some((file) => file.endsWith('.wal'))
}

/** Moves the data from the member folder `rebuilt` into `folder`, which also keeps its old data. */
export async function replaceData(folder: string, rebuilt: string): Promise<void> {
  await rename(join(rebuilt, FILES.data), join(folder, REBUILT))
  await finishReplacement(folder)
}

async function finishReplacement(folder: string): Promise<void> {
  const data = join(folder, FILES.data)
  if (!existsSync(join(folder, REBUILT))) return
  if (existsSync(data)) await rename(data, await mkdtemp(`${data}.old-`))
  await rename(join(folder, REBUILT), data)
}
