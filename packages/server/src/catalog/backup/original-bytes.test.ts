import { expect, test } from 'vitest'
import { OriginalBytes } from './original-bytes.ts'

const TEXT = '{"k":"é😀"}\n\n{"end":true}\n'
const WINDOWS = `\uFEFF${TEXT.replaceAll('\n', '\r\n')}`

test.each([
  ['unchanged bytes', Buffer.from(TEXT)],
  ['CR line endings', Buffer.from(TEXT.replaceAll('\n', '\r'))],
  ['UTF-8 with a byte-order mark and CRLF', Buffer.from(WINDOWS)],
  ['UTF-16LE', Buffer.from(TEXT, 'utf16le')],
  ['UTF-16BE', Buffer.from(TEXT, 'utf16le').swap16()],
  ['UTF-16LE with a byte-order mark and CRLF', Buffer.from(WINDOWS, 'utf16le')],
  ['UTF-16BE with a byte-order mark and CRLF', Buffer.from(WINDOWS, 'utf16le').swap16()],
])('recovers a backup from %s, in one chunk or byte by byte', (form, bytes) => {
  for (const chunks of [[bytes], Array.from(bytes, (byte) => Buffer.of(byte))]) {
    const original = new OriginalBytes()

    expect(Buffer.concat(chunks.map((chunk) => original.of(chunk))).toString()).toBe(TEXT)
    expect(original.isUtf16).toBe(form.startsWith('UTF-16'))
  }
})

test('keeps a byte-order mark that is not at the start of the backup', () => {
  const original = new OriginalBytes()
  original.of(Buffer.from('{"k":"'))

  expect(original.of(Buffer.from('\uFEFFa')).toString()).toBe('\uFEFFa')
})
