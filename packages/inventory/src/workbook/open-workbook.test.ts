import { readFileSync } from 'node:fs'
import { strFromU8, strToU8, unzipSync, zipSync } from 'fflate'
import { expect, test } from 'vitest'
import { openFile, readRows, type ReadRowsOptions } from '../formats/read-rows.ts'

const SHEET = 'xl/worksheets/sheet1.xml'
/** The same sheets, as two programs write them. LibreOffice's file uses the 1904 date system. */
const sample = (program: string): Buffer =>
  readFileSync(new URL(`../testing/${program}.xlsx`, import.meta.url))

async function read(bytes: Uint8Array, options: Partial<ReadRowsOptions> = {}) {
  const name = 'The file'
  return readRows(await openFile(bytes, name), { name, known: ['hostname', 'ip'], ...options })
}

function edited(path: string, from: string | RegExp, to: string): Uint8Array {
  const files = unzipSync(sample('openpyxl'))
  const xml = strFromU8(files[path] ?? new Uint8Array())
  return zipSync({ ...files, [path]: strToU8(xml.replace(from, to)) })
}

test.each([
  ['openpyxl', {}, [expect.stringContaining('no result for 1 formula, first in G8')]],
  ['libreoffice', { note: '2' }, []],
])('reads titles, merged cells, dates and numbers from %s', async (program, formula, more) => {
  const { rows, notes } = await read(sample(program), { sheet: 'machines' })

  expect(rows.map(({ number, properties }) => [number, properties])).toEqual([
    [
      5,
      {
        hostname: 'web-1',
        ip: '10.0.0.1/24',
        rack: 'r1',
        bought: '2024-02-01',
        serial: '123456789012345',
        note: '007',
      },
    ],
    [
      6,
      {
        hostname: 'web-2',
        ip: '10.0.0.2',
        rack: 'r1',
        bought: '2024-02-01 13:30:00',
        serial: expect.stringMatching(/^1\.2345678901234/),
        note: '#N/A',
      },
    ],
    [8, { hostname: 'db-1', rack: '机柜 2', bought: '08:15:00', serial: '0.3', ...formula }],
  ])
  expect(notes).toEqual([
    'Row 4 is the header; the rows above it were skipped.',
    'Spaces around cells were removed.',
    expect.stringMatching(/headings, the first in row 7/),
    expect.stringMatching(/merged across rows.* row 5/),
    expect.stringMatching(/more than 15 digits.* row 6/),
    ...more,
  ])
})

test.each([
  ['formatCode="yyyy-mm-dd"', 'formatCode="[HH]:MM"'],
  ['<xf numFmtId="164"', '<xf numFmtId="46"'],
])('reads a duration as a number of days, if %s becomes %s', async (from, to) => {
  const { rows } = await read(edited('xl/styles.xml', from, to), { sheet: 'Machines' })

  expect(rows[0]?.properties['bought']).toBe('45323')
})

test.each([
  ['t="n"><v>0.30000000000000004', '0.3'],
  ['t="b"><v>0', 'FALSE'],
])('reads the cell %s as %s', async (cell, text) => {
  const { rows } = await read(edited(SHEET, 't="n"><v>0.3</v>', `${cell}</v>`), {
    sheet: 'Machines',
  })

  expect(rows[2]?.properties['serial']).toBe(text)
})

test('asks which sheet to read, and offers neither hidden nor empty sheets', async () => {
  const bytes = sample('libreoffice')

  await expect(read(bytes)).rejects.toThrow('sheets: "Machines", "R&D". Choose one with --sheet.')
  await expect(read(bytes, { sheet: 'x' })).rejects.toThrow('has no sheet "x". It has "Machines"')
  await expect(read(bytes, { sheet: 'Empty' })).rejects.toThrow('has only empty cells')
  await expect(read(strToU8('a\n'), { sheet: 'x' })).rejects.toThrow('is not a workbook')
})

test('reads the only visible sheet that has values', async () => {
  const { rows } = await read(edited('xl/workbook.xml', 'state="visible"', 'state="hidden"'))

  expect(rows).toEqual([{ number: 2, properties: { hostname: 'lab-1', spare: 'TRUE' } }])
})

test('reads the only sheet with a known column, and names the others', async () => {
  const { rows, notes } = await read(sample('openpyxl'), { known: ['spare'] })

  expect(rows).toHaveLength(1)
  expect(notes).toEqual([expect.stringContaining('"R&D" was read, and not "Machines"')])
})

test('reads hidden rows, and warns of those that have values', async () => {
  const hiding = '<row r="2" hidden="1"/><row r="3"$1<row r="6" hidden="1"'
  const bytes = edited(SHEET, /<row r="3"(.*)<row r="6"/, hiding)
  const { rows, notes } = await read(bytes, { sheet: 'Machines' })

  expect(rows).toHaveLength(3)
  expect(notes).toContainEqual(expect.stringContaining('hides 1 row, first row 6.'))
})

test('warns of a number that is shown with leading zeros', async () => {
  const bytes = edited('xl/styles.xml', 'formatCode="yyyy-mm-dd"', 'formatCode="000000"')
  const { rows, notes } = await read(bytes, { sheet: 'Machines' })

  expect(rows[0]?.properties['bought']).toBe('45323')
  expect(notes).toContainEqual(expect.stringContaining('1 number with leading zeros, first in E5.'))
})

test('warns that a cell which is merged across columns fills only the first', async () => {
  const { notes } = await read(edited(SHEET, 'D5:D6', 'B5:C5'), { sheet: 'Machines' })

  expect(notes).toContainEqual(expect.stringMatching(/only to the first column.* row 5/))
})

test.each([
  ['not an .xlsx workbook', () => zipSync({ 'content.xml': strToU8('<a/>') })],
  ['is an .xls workbook, or has a password', () => Uint8Array.of(0xd0, 0xcf, 0x11, 0xe0, 0)],
  ['damaged or incomplete', () => sample('openpyxl').subarray(0, 3_000)],
  ['is a damaged workbook', () => edited(SHEET, 'r="B5"', 'r="A5"')],
  ['cells, and the limit is 10000000', () => edited(SHEET, 'r="G8"', 'r="XFD1000000"')],
  ['rows, and the limit is 1048576', () => edited(SHEET, '<row r="8"', '<row r="9999999999"')],
])('names the cause: %s', async (cause, bytesOf) => {
  await expect(read(bytesOf())).rejects.toThrow(cause)
})

test('refuses a workbook that is too large before it unpacks it', async () => {
  const bytes = Buffer.from(zipSync({ [SHEET]: strToU8('<a/>') }))
  const unpackedSizeAt = bytes.indexOf('PK\x01\x02') + 24
  bytes.writeUInt32LE(2 ** 27 + 1, unpackedSizeAt)

  await expect(read(bytes)).rejects.toMatchObject({
    code: 'limit_exceeded',
    details: { what: 'unpacked bytes', limit: 2 ** 27 },
  })
})

test('reads text in CDATA, and rows and cells without an address', async () => {
  const cell = (text: string) => `<c t="inlineStr"><is><t><![CDATA[${text}]]></t></is></c>`
  const row = (...texts: string[]) => `<row>${texts.map(cell).join('')}</row>`
  const data = `<sheetData>${row('hostname', 'owner')}${row('web-1', 'R&D')}</sheetData>`
  const bytes = edited(SHEET, /<sheetData>.*(?=<\/worksheet>)/s, data)

  expect((await read(bytes, { sheet: 'machines' })).rows).toEqual([
    { number: 2, properties: { hostname: 'web-1', owner: 'R&D' } },
  ])
})
