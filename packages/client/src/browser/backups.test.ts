import { createHash } from 'node:crypto'
import { BACKUP_TYPE } from '@rollcall/protocol'
import { StandIn } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { connect } from './index.ts'

const LINES = '{"version":1}\n{"key":"größe"}\n'
const sha256 = createHash('sha256').update(LINES).digest('hex')
const WHOLE = `${LINES}${JSON.stringify({ end: true, count: 1, sha256, revision: 7 })}\n`

async function download(text: string) {
  await using far = await StandIn.open((_, response) => {
    response.writeHead(200, { 'content-type': BACKUP_TYPE }).end(text)
  })
  await using registry = connect({ server: far.url })
  const { file, ...facts } = await registry.client.backups.download()
  return { text: await file.text(), ...facts }
}

test('downloads a whole backup, also on a page without hashes', async () => {
  expect(await download(WHOLE)).toEqual({ text: WHOLE, count: 1, isStale: false, revision: 7 })
  onTestFinished(() => void vi.unstubAllGlobals())
  vi.stubGlobal('crypto', { getRandomValues: crypto.getRandomValues.bind(crypto) })
  expect(await download(WHOLE)).toMatchObject({ text: WHOLE })
})

test.each([
  ['truncated', LINES],
  ['checksum', WHOLE.replace('ö', 'ü')],
])('refuses a backup with the reason "%s"', async (reason, text) => {
  await expect(download(text)).rejects.toMatchObject({
    code: 'invalid_backup',
    details: { reason },
  })
})
