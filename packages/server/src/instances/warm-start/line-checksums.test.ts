import { expect, test } from 'vitest'
import { LineVerifier, withChecksum } from './line-checksums.ts'

const HEADER = '{"journal":1}'
const LINES = ['17', '{"memory":1}', '["größer","1"]', '["last"]']
const SECTION = `${HEADER}\n${LINES.map(withChecksum).join('')}`
const BEFORE_CHECKSUM = Buffer.from('\n"')

function read(text: string) {
  const verifier = new LineVerifier(HEADER)
  const lines = { verified: [] as string[], unverified: [] as string[], ignored: [] as string[] }
  for (const line of text.split('\n')) lines[verifier.judge(line)].push(line)
  return { verified: lines.verified, unverified: lines.unverified, isDamaged: verifier.isDamaged }
}

test('the format stays the same in later releases', () => {
  expect(withChecksum('123456789')).toBe('"3421780262"\n123456789\n')
})

test('uses no line with a changed bit, and keeps the others', () => {
  const whole = Buffer.from(SECTION)
  // If the first checksum is unreadable, the first line counts as one of an earlier release.
  for (let at = SECTION.indexOf('\n17') + 1; at < whole.length - 1; at += 1) {
    for (let bit = 0; bit < 8; bit += 1) {
      const bytes = Buffer.from(whole)
      bytes.writeUInt8(whole.readUInt8(at) ^ (1 << bit), at)
      const { verified, ...rest } = read(bytes.toString())
      expect(rest, `byte ${at}, bit ${bit}`).toEqual({ unverified: [], isDamaged: true })
      expect(LINES).toEqual(expect.arrayContaining(verified))
      // A damaged newline joins a line with the checksum of the next line.
      expect(verified).toHaveLength(
        LINES.length - (BEFORE_CHECKSUM.equals(whole.subarray(at, at + 2)) ? 2 : 1),
      )
    }
  }
})

test('reports a damaged header', () => {
  expect(read(SECTION.replace('1', '3'))).toEqual({ verified: [], unverified: [], isDamaged: true })
})

test('a journal that was cut off anywhere does not count as damaged, also when it is continued', () => {
  for (let length = 0; length <= SECTION.length; length += 1) {
    const cut = SECTION.slice(0, length)
    expect(read(cut).isDamaged).toBe(false)
    const verified = [...read(cut).verified, ...LINES]
    expect(read(`${cut}\n${SECTION}`)).toMatchObject({ verified, isDamaged: false })
  }
})

test('reads the sections of an earlier release before and after its own', () => {
  const plain = `${HEADER}\n${LINES.join('\n')}\n`
  expect(read([plain, SECTION, plain].join('\n'))).toEqual({
    verified: LINES,
    unverified: [...LINES, ...LINES],
    isDamaged: false,
  })
})
