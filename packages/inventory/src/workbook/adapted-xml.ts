/**
 * Rewrites the XML of a workbook where `read-excel-file` would misread it without a sign. Pure.
 *
 * @module
 */

import { isoText } from './date-text.ts'

const FORMAT = /(<(?:\w+:)?numFmt\s[^<>]*\bformatCode=)"([^"]*)"/g
/** The parts of a number format that are shown as they are, or that choose a colour or a locale. */
const LITERALS = /&quot;.*?&quot;|\[[^\]]*\]|[\\_*]./g
const ISO_DATE_CELL = /(<(?:\w+:)?c\s[^<>]*\bt="d"[^<>]*><(?:\w+:)?v>)([^<]*)/g

export function adapted(xml: string): string {
  return xml
    // An error such as `#N/A` would be an empty cell, which removes a property.
    .replaceAll(/(<(?:\w+:)?c\s[^<>]*\bt=)"e"/g, '$1"str"')
    // An ISO date would be read in the local time zone.
    .replaceAll(
      ISO_DATE_CELL,
      (_, tags: string, iso: string) => tags.replace('t="d"', 't="str"') + isoText(iso),
    )
    // This is LibreOffice's spelling of the 1904 date system.
    .replace(/(<(?:\w+:)?workbookPr\s[^<>]*\bdate1904=)"true"/, '$1"1"')
    .replaceAll(FORMAT, (_, start: string, code: string) => `${start}"${plainFormat(code)}"`)
    // The format 46 is a duration.
    .replaceAll(/(<(?:\w+:)?xf\s[^<>]*\bnumFmtId=)"46"/g, '$1"0"')
}

/** A duration of 36 hours would be 12:00, and a date in the format `yyyymmdd` would be a number. */
function plainFormat(code: string): string {
  if (/\[(?:h+|m+|s+)\]/i.test(code)) return '0'
  return /yy|dd|mmm|ggg/i.test(code.replaceAll(LITERALS, '')) ? 'yyyy-mm-dd' : code
}

/** XlsxWriter stores 0 as the result of each formula, and marks the workbook to be calculated. */
export function withoutPlaceholders(sheet: string, workbook: string): string {
  const isUncalculated = /\bfullCalcOnLoad="(?:1|true)"/.test(workbook)
  return isUncalculated ? sheet.replaceAll('</f><v>0</v>', '</f><v/>') : sheet
}
