import { expect, test } from 'vitest'
import { adapted, withoutPlaceholders } from './adapted-xml.ts'

test.each([
  ['yyyymmdd', 'yyyy-mm-dd'],
  ['DDMMM', 'yyyy-mm-dd'],
  ['[$-411]ggge&quot;年&quot;m&quot;月&quot;', 'yyyy-mm-dd'],
  ['[h]:mm', '0'],
  ['hh:mm', 'hh:mm'],
  ['0 &quot;hdd&quot;', '0 &quot;hdd&quot;'],
  ['[$DDM]0\\d\\d', '[$DDM]0\\d\\d'],
])('the number format %s becomes %s', (code, expected) => {
  const format = (text: string) => `<numFmt numFmtId="164" formatCode="${text}"/>`
  expect(adapted(format(code))).toBe(format(expected))
})

test.each([
  ['2024-02-01T00:30:00', '2024-02-01 00:30:00'],
  ['2024-02-01T00:00:00', '2024-02-01'],
  ['2024-02-01T00:00:00.000Z', '2024-02-01'],
  ['2024-02-01T00:30:00.25', '2024-02-01 00:30:00'],
  ['08:15:00', '08:15:00'],
])('the ISO date %s becomes the text %s', (date, text) => {
  expect(adapted(`<c r="A1" t="d" s="1"><v>${date}</v></c>`)).toBe(
    `<c r="A1" t="str" s="1"><v>${text}</v></c>`,
  )
})

test('the result 0 is a placeholder only in a workbook that awaits its calculation', () => {
  const sheet = '<c><f>A1</f><v>0</v></c><c><v>0</v></c>'
  expect(withoutPlaceholders(sheet, '<calcPr calcId="1"/>')).toBe(sheet)
  expect(withoutPlaceholders(sheet, '<calcPr fullCalcOnLoad="1"/>')).toBe(
    '<c><f>A1</f><v/></c><c><v>0</v></c>',
  )
})
