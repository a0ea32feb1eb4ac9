import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { seededRandom, silentLog, start, systemClock } from '@rollcall/runtime'
import { Child, FROM_SOURCE, until } from '@rollcall/runtime/testing'
import { open as openDatabase } from 'lmdb'
import { expect, onTestFinished, test } from 'vitest'
import { contentOf, doAll, put } from '../../testing/engine-contract/storage.ts'
import { openLmdbEngine } from './index.ts'

const SCRIPT = fileURLToPath(new URL('testing/restoring-process.ts', import.meta.url))
const OLD_KEYS = 500
const NEW_KEYS = 6_000

const open = (folder: string) =>
  openLmdbEngine({ folder, clock: systemClock, random: seededRandom(1), log: silentLog })

/** A folder with old content, in which a process was killed during a restore. */
async function folderOfDead(when: string): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-restore-crash-'))
  onTestFinished(() => {
    rmSync(folder, { recursive: true, force: true })
  })
  {
    await using engine = await open(folder)
    await doAll(engine, ...Array.from({ length: OLD_KEYS }, (_, at) => put(`old/${at}`, 'old')))
  }
  await using child = new Child({ args: [...FROM_SOURCE, SCRIPT, folder, String(NEW_KEYS), when] })
  const { signal } = await child.ended
  expect(signal).toBe('SIGKILL')
  return folder
}

/** Checks that the content is complete, and waits for the cleanup. */
async function lookInto(folder: string): Promise<'old' | 'new'> {
  const engine = await open(folder)
  const running = start(engine)
  const content = await contentOf(engine)
  const values = new Set(Object.values(content))
  expect(values.size).toBe(1)
  const isNew = values.has('new')
  expect(Object.keys(content)).toHaveLength(isNew ? NEW_KEYS : OLD_KEYS)
  expect(await engine.leases.timeToLive(9)).toEqual(isNew ? expect.anything() : undefined)
  const isTidy = () => !engine.status().isCleaning || undefined
  await until('the cleanup has finished', isTidy)
  expect(Object.keys(await contentOf(engine))).toHaveLength(isNew ? NEW_KEYS : OLD_KEYS)
  await running[Symbol.asyncDispose]()
  return isNew ? 'new' : 'old'
}

async function keysInFile(folder: string): Promise<number> {
  const root = openDatabase({ path: folder, noSubdir: false })
  const keys = root.openDB({ name: 'kv', encoding: 'binary', keyEncoding: 'binary' }).getKeysCount()
  await root.close()
  return keys
}

const MOMENTS: [string, readonly ('old' | 'new')[]][] = [
  ['halfway', ['old']],
  ['done', ['new']],
  ['0', ['old']],
  ['3', ['old', 'new']],
  ['27', ['old', 'new']],
]

test.each(MOMENTS)(
  'a process that is killed in a restore (%s) leaves the complete old or new content, and the rest is removed',
  async (when, allowed) => {
    const folder = await folderOfDead(when)
    const found = await lookInto(folder)
    expect(allowed).toContain(found)
    expect(await keysInFile(folder)).toBe(found === 'new' ? NEW_KEYS : OLD_KEYS)
  },
)
