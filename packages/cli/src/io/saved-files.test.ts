import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { openRegistry } from '../testing/registry.ts'

async function saved(text: string, encoding: BufferEncoding): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'rollcall-saved-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  await writeFile(join(folder, 'file'), text, encoding)
  return join(folder, 'file')
}

test.each([
  [['txn', '--file'], '{"then": [\r\n{"put": {"key": "site", "value": "Köln"}}]}'],
  [['resource', 'describe', 'rack', '--schema'], '{"properties":\r\n{"site": {"enum": ["Köln"]}}}'],
])('%j reads files with a byte-order mark, and rejects Windows-1252', async (command, text) => {
  await using r = await openRegistry()
  const refused = await r.run([...command, await saved(text, 'latin1')])
  expect([refused.code, refused.err[0]]).toEqual([2, expect.stringContaining('UTF-8 in line 2')])
  for (const encoding of ['utf8', 'utf16le'] as const) {
    expect((await r.run([...command, await saved(`\uFEFF${text}`, encoding)])).code).toBe(0)
  }
  const shown = command[0] === 'txn' ? ['kv', 'get', 'site'] : ['resource', 'types', '--json']
  const { text: lines, bytes } = await r.run(shown)
  expect(lines + bytes.toString()).toContain('Köln')
})

test('the API reads a file with a byte-order mark as a body, and rejects Windows-1252', async () => {
  await using r = await openRegistry()
  const send = (text: string, encoding: BufferEncoding) =>
    r.t.api('POST /resources/rack?ns=pool', {
      body: Buffer.from(text, encoding),
      headers: { 'content-type': 'application/json' },
    })
  const text = '{"properties": {"site": "Köln"}}'
  expect((await send(text, 'latin1')).body).toMatchObject({
    code: 'invalid_json',
    detail: expect.stringContaining('The body is not valid UTF-8 in line 1.'),
  })
  for (const encoding of ['utf8', 'utf16le'] as const) {
    expect((await send(`\uFEFF${text}`, encoding)).bytes.toString()).toContain('Köln')
  }
  expect((await send(text.replace('ö', '\uFFFD'), 'utf8')).status).toBe(201)
})
