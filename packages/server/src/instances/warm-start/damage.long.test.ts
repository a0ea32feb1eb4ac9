import { writeFileSync } from 'node:fs'
import { seededRandom } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { DamagedFileError, readTable } from './reader.ts'
import { never, stopped } from './testing/stopped-node.ts'

test('rejects a file with one changed byte', async () => {
  const { whole, path } = await stopped()
  const random = seededRandom(7)
  for (let at = 0; at < whole.length; at += 1) {
    const bytes = Buffer.from(whole)
    bytes[at] = (bytes[at] ?? 0) ^ (1 << Math.floor(random() * 8))
    writeFileSync(path(), bytes)
    await expect(readTable(path(), never), `byte ${at}`).rejects.toThrow(DamagedFileError)
  }
})
