import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { cachedFolder } from './cached-folder.ts'

function setUp() {
  const cache = mkdtempSync(join(tmpdir(), 'rollcall-cache-'))
  onTestFinished(() => rmSync(cache, { recursive: true }))
  return { cache, folder: join(cache, 'tool') }
}

const writing = (text: string) => (folder: string) => writeFile(join(folder, 'file'), text)

test('fills a folder only once', async () => {
  const { folder } = setUp()
  expect(await cachedFolder(folder, writing('first'))).toBe(folder)
  expect(await cachedFolder(folder, () => Promise.reject(new Error('filled again')))).toBe(folder)
  expect(readFileSync(join(folder, 'file'), 'utf8')).toBe('first')
})

test('a caller that finishes later uses the folder that was complete first', async () => {
  const { cache, folder } = setUp()
  await cachedFolder(folder, async (fresh) => {
    await cachedFolder(folder, writing('quick'))
    await writing('slow')(fresh)
  })
  expect(readFileSync(join(folder, 'file'), 'utf8')).toBe('quick')
  expect(readdirSync(cache)).toEqual(['tool'])
})

test('a failure leaves no folder', async () => {
  const { cache, folder } = setUp()
  const failing = cachedFolder(folder, async (fresh) => {
    await writing('half')(fresh)
    throw new Error('no network')
  })
  await expect(failing).rejects.toThrow('no network')
  expect(readdirSync(cache)).toEqual([])
})
