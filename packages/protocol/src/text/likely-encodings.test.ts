import { expect, test } from 'vitest'
import { betterEncoding, likelyEncodings } from './likely-encodings.ts'

const BEIJING = 'b1b1bea9'
const fileOf = (hex: string, start = 'hostname;site\r\nweb-1;') =>
  Buffer.concat([Buffer.from(start), Buffer.from(hex, 'hex')])

test.each([
  ['gb18030', '北京', 'b1b1bea9'],
  ['gb18030', '上海', 'c9cfbaa3'],
  ['gb18030', '深圳机房', 'c9eedbdabbfab7bf'],
  ['gb18030', 'OA系统 张伟', '4f41cfb5cdb320d5c5ceb0'],
  ['big5', '台北', 'a578a55f'],
  ['big5', '高雄機房', 'b0aab6afbef7a9d0'],
  ['shift_jis', '東京', '938c8b9e'],
  ['shift_jis', 'サーバー', '8354815b836f815b'],
  ['euc-kr', '서울 데이터센터 운영팀', 'bcadbfef20b5a5c0ccc5cdbcbec5cd20bfeebfb5c6c0'],
  ['windows-1251', 'Москва', 'cceef1eae2e0'],
  ['windows-1251', 'ЦОД Київ', 'd6cec420cae8bfe2'],
  ['windows-1252', 'Köln', '4bf66c6e'],
  ['windows-1252', 'São Conceição', '53e36f20436f6e636569e7e36f'],
  ['windows-1252', '25°C', '3235b043'],
  ['windows-1250', 'Łódź', 'a3f3649f'],
])('%s comes first for %s', (encoding, sample, hex) => {
  expect(likelyEncodings(fileOf(hex))[0]).toMatchObject({ encoding, sample })
  expect(betterEncoding(fileOf(hex), encoding)).toBeUndefined()
  expect(betterEncoding(Buffer.from(sample), 'utf-8')).toBeUndefined()
  expect(betterEncoding(Buffer.from(sample), 'latin1')).toMatchObject({ encoding: 'utf-8', sample })
})

test('omits unlikely encodings, and those that repeat a sample', () => {
  const encodingsOf = (hex: string) => likelyEncodings(fileOf(hex)).map(({ encoding }) => encoding)
  expect(encodingsOf(BEIJING)).toEqual(['gb18030', 'big5', 'euc-kr'])
  expect(encodingsOf('4bf66c6e')).toEqual(['windows-1252'])
  expect(encodingsOf('')).toEqual([])
})

test('finds a short sample late in a file, and in a very long word', () => {
  expect(likelyEncodings(fileOf(BEIJING, 'web,1\n'.repeat(9_000)))[0]?.sample).toBe('北京')
  expect(likelyEncodings(fileOf(BEIJING.repeat(90_000), 'x'.repeat(31)))[0]?.sample).toBe(
    'x'.repeat(12) + '北京'.repeat(6),
  )
})

test('doubts an encoding in which the file is merely valid', () => {
  expect(betterEncoding(fileOf(BEIJING), 'windows-1252')?.sample).toBe('北京')
  expect(betterEncoding(fileOf('cfb5cdb3'), 'utf-8')?.sample).toBe('系统')
  expect(betterEncoding(Buffer.from('北京'), 'gbk')?.encoding).toBe('utf-8')
  expect(betterEncoding(fileOf('cceef1eae2e0'), 'gbk')?.sample).toBe('Москва')
})

test('does not doubt ASCII, or an encoding that it cannot judge', () => {
  expect(betterEncoding(fileOf(''), 'windows-1252')).toBeUndefined()
  expect(betterEncoding(fileOf(BEIJING), 'koi8-r')).toBeUndefined()
  expect(betterEncoding(fileOf('cfb5cdb3'), 'gbk')).toBeUndefined()
  expect(betterEncoding(Buffer.from('误差 ϵ'), 'utf-8')).toBeUndefined()
})
