import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import { seededRandom } from '@rollcall/runtime'
import { temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { openBackupInput } from './backup-input.ts'

const CHUNK_BYTES = 16_384
const random = seededRandom(1)
/** Random digits keep the compressed backup larger than the 64 KiB that are examined. */
const DIGITS = Array.from({ length: 15_000 }, () => random()).join('\n')
const BACKUP = Buffer.from(`{"format":"rollcall-backup"}\n${DIGITS}`)

function pipeOf(bytes: Buffer) {
  const chunks: Buffer[] = []
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES) {
    chunks.push(bytes.subarray(at, at + CHUNK_BYTES))
  }
  const stream = Readable.from(chunks)
  return { openInput: () => stream }
}

test.each([
  { kind: 'plain', bytes: BACKUP, gzip: false },
  { kind: 'compressed', bytes: gzipSync(BACKUP), gzip: true },
])('a large $kind backup from a pipe can be read completely, twice', async ({ bytes, gzip }) => {
  await using input = await openBackupInput('-', pipeOf(bytes))

  expect(bytes.length).toBeGreaterThan(100_000)
  expect(input).toMatchObject({ bytes: bytes.length, gzip })
  expect(bytes.equals(await buffer(input.open()))).toBe(true)
  expect(bytes.equals(await buffer(input.open()))).toBe(true)
})

test('stops reading a pipe after 64 KiB that are not a backup', async () => {
  await using input = await openBackupInput('-', pipeOf(Buffer.from(DIGITS)))

  expect(input.bytes).toBe(65_536)
})

test('reads a named file instead of standard input', async () => {
  await using folder = await temporaryFolder()
  const path = join(folder.path, 'backup')
  await writeFile(path, 'from the file')

  await using input = await openBackupInput(path, pipeOf(BACKUP))

  expect(String(await buffer(input.open()))).toBe('from the file')
})

test('refuses to read a backup from a terminal', async () => {
  const terminal = { ...pipeOf(BACKUP), confirm: () => Promise.resolve(true) }

  await expect(openBackupInput('-', terminal)).rejects.toThrow('Standard input is a terminal')
})
