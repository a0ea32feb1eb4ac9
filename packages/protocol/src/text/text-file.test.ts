import { expect, test } from 'vitest'
import { decodeText, encodingWarning } from './text-file.ts'

const name = 'The file'
const TEXT = 'site\nKöln €\n'
const utf16 = (text: string) => Buffer.from(text, 'utf16le')
const WINDOWS = Buffer.from('site\r\nK\xf6ln \x80\r\n', 'latin1')

test.each([
  ['a mark', Buffer.from(`\ufeff${TEXT}`)],
  ['CRLF', Buffer.from(TEXT.replaceAll('\n', '\r\n'))],
  ['CR', Buffer.from(TEXT.replaceAll('\n', '\r'))],
  ['UTF-16', utf16(`\ufeff${TEXT}`)],
  ['UTF-16BE', utf16(`\ufeff${TEXT}`).swap16()],
  ['UTF-16 without a mark', utf16(TEXT)],
])('%s gives the text of a clean file', (_, bytes) => {
  expect(decodeText(bytes, { name })).toBe(TEXT)
})

test('another encoding is refused with its line, unless it is named', () => {
  expect(() => decodeText(WINDOWS, { name, option: '--encoding' })).toThrow(
    /not valid UTF-8 in line 2\..*--encoding windows-1252\.$/,
  )
  expect(decodeText(WINDOWS, { name, encoding: 'windows-1252' })).toBe(TEXT)
  expect(() => decodeText(WINDOWS, { name, encoding: 'ansi' })).toThrow('"ansi" is not known')
})

test.each([
  ['PK\x03\x04', 'is a workbook'],
  ['\x1f\x8b', 'is compressed'],
  ['\xff\xfe\0\0', 'is in UTF-32'],
  ['a\nb\n\xc3', 'in line 3'],
])('%j is refused with its cause', (start, message) => {
  expect(() => decodeText(Buffer.from(start, 'latin1'), { name })).toThrow(message)
})

test('samples appear only where the user can name an encoding', () => {
  const gbk = Buffer.from('b1b1bea9', 'hex')
  const options = { name, option: '--encoding' }
  const advice = '"北京" (Chinese, GBK) needs --encoding gb18030'
  expect(() => decodeText(gbk, options)).toThrow(advice)
  expect(() => decodeText(gbk, { name })).toThrow(/Save it as UTF-8\.$/)
  expect(encodingWarning(gbk, { ...options, encoding: 'windows-1252' })).toContain(advice)
  expect(
    encodingWarning(Buffer.from('\ufeff北京'), { ...options, encoding: 'gbk' }),
  ).toBeUndefined()
})
