import { expect, test } from 'vitest'
import { markupOf, paddedCells, sheetEntries } from './sheet-markup.ts'

test('finds the sheets by relative and absolute paths, with any prefix and quotes', () => {
  const workbook = `<x:sheet name="a" r:id="2"/><x:sheet state='veryHidden' r:id='1'/>`
  const relations = '<Relationship Id="1" Target="/xl/b.xml"/><Relationship Id="2" Target="a.xml"/>'

  expect(sheetEntries(workbook, relations)).toEqual([
    { path: 'xl/a.xml', title: 'a', isHidden: false },
    { path: 'xl/b.xml', title: '', isHidden: true },
  ])
})

test('measures the rectangle of the values, without cells that have only a format', () => {
  const sheet = '<row r="3"><c r="AB3"><v>1</v></c></row><row r="9"><c r="ZZ9" s="1"/></row>'

  expect(markupOf(sheet)).toMatchObject({ cellCount: 3 * 28, lastRow: 9 })
  expect(markupOf('')).toEqual({
    cellCount: 0,
    lastRow: 0,
    merges: [],
    uncalculated: [],
    hiddenRows: [],
  })
})

test('reads merged ranges, also of one cell', () => {
  expect(markupOf('<mergeCell ref="B2:AA10"/><mergeCell ref="C1"/>').merges).toEqual([
    { top: 1, left: 1, bottom: 9, right: 26 },
    { top: 0, left: 2, bottom: 0, right: 2 },
  ])
})

test('lists the formulas without a result, but not those whose result is an empty text', () => {
  const sheet =
    '<c r="A1"><f>1</f><v/></c><c r="B1" t="str"><f>""</f><v></v></c><c r="C1"><f>1</f><v>1</v></c><c r="D1"><f t="shared"/></c>'

  expect(markupOf(sheet).uncalculated).toEqual(['A1', 'D1'])
})

test('lists the hidden rows, as Excel and LibreOffice mark them', () => {
  const sheet = '<row r="1" hidden="1"/><row r="2" hidden="false"/><row hidden="true" r="3"/>'

  expect(markupOf(sheet).hiddenRows).toEqual([1, 3])
})

test.each([
  ['s="1"><v>7', ['A1']],
  ['s="1" t="n"><f>3+4</f><v>17', ['A1']],
  ['s="1"><v>107', []],
  ['s="1" t="s"><v>7', []],
  ['s="0"><v>7', []],
  ['s="2"><v>7', []],
])('finds whether the cell %s is shown with leading zeros', (cell, addresses) => {
  const styles = `<numFmt numFmtId="164" formatCode="000"/><numFmt numFmtId="165" formatCode="0.00"/>
    <cellStyleXfs><xf numFmtId="164"/></cellStyleXfs>
    <cellXfs><xf numFmtId="0"/><xf numFmtId="164"/><xf numFmtId="165"/></cellXfs>`

  expect(paddedCells(`<c r="A1" ${cell}</v></c>`, styles)).toEqual(addresses)
})

test.each([
  [String.raw`00000\-0000`, true],
  ['&quot;SERVER-&quot;000', true],
  ['[$-409]00_ ;@', true],
  ['&quot;00&quot;0', false],
  [String.raw`[$-1009]\00_0`, false],
  ['#,##0;000', false],
  ['0#', true],
  ['00%', false],
  ['[&gt;=1000]0000;0', false],
  ['0E+00', false],
  ['# ?/100', false],
])('finds whether the format %s gives 7 leading zeros', (code, isPadded) => {
  const styles = `<numFmt numFmtId="164" formatCode="${code}"/><cellXfs><xf numFmtId="164"/></cellXfs>`

  expect(paddedCells('<c r="A1" s="0"><v>7</v></c>', styles)).toEqual(isPadded ? ['A1'] : [])
})
