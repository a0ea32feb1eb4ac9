/**
 * Finds characters in the value of a key that look like syntax but are not, such as a no-break space
 * in YAML's indentation or the full-width colon in `port：8080`. Parsers often accept them with
 * another meaning. Comments, quoted text and non-ASCII prose may contain them.
 *
 * @module
 */

import { lineAndColumnAt } from '../text/json-text.ts'
import { codePointText, withoutLookAlikes } from '../text/pasted-text.ts'
import { countText } from '../text/words.ts'
import type { KeyFormat, SyntaxFault } from './format.ts'

/** One UTF-16 code unit, and the text that was probably meant. */
export interface LookAlike {
  readonly offset: number
  readonly replacement: string
}

/** The consecutive parts of a line, without its comment. */
type LineParts = Readonly<Record<'indent' | 'key' | 'separator' | 'value', string>>

const NON_ASCII = /\P{ASCII}/gu
const STRING_OR_COMMENT = /"""[^]*?"""|'{3}[^]*?'{3}|"(?:[^"\\\n]|\\.)*"?|'[^'\n]*'|#.*/g
/** Includes the dashes of list items. */
const YAML_INDENT = /^(?:[\s\u200b]|[-－–](?=\s))*/
const YAML_ENTRY = /^("[^"]*"|'[^']*'|[^"'#[{][^#]*?)(:(?:\s+|$))/
const YAML_MISTYPED_ENTRY = /^([\p{L}\p{N}_.-]+ *)(：\s*)/u
/** The start of a value whose more deeply indented lines are text. */
const YAML_SCALAR = /^(?:[&!]\S* +)*[^\s&![{]/
const PROPERTIES_ENTRY = /^(\s*)([\w.[\]-]+(?=[：＝])|[^\s=:#!＝]*)(\s*[=:：＝]?\s*)(.*)/

/** Returns the look-alikes in the order of the text, whose lines must end with `\n`. */
export function lookAlikesIn(format: KeyFormat, text: string): LookAlike[] {
  if (format === 'xml' || text.search(NON_ASCII) < 0) return []
  if (format === 'yaml') return inYaml(text)
  return format === 'properties' ? inProperties(text) : allIn(withoutStrings(text), 0)
}

/** Describes the first look-alike of a value, and counts the others. */
export function lookAlikeWarning(format: KeyFormat, value: string): SyntaxFault | undefined {
  const text = value.replace(/^\uFEFF/, '').replaceAll(/\r\n?/g, '\n')
  const [first, ...others] = lookAlikesIn(format, text)
  if (!first) return undefined
  const more = others.length > 0 ? ` (and ${countText(others.length, 'more look-alike')})` : ''
  return {
    ...lineAndColumnAt(text, first.offset),
    reason: describe(text.charAt(first.offset)) + more,
  }
}

function describe(character: string): string {
  const meant = withoutLookAlikes(character)
  const code = codePointText(character)
  if (meant === '') return `${code} is an invisible character`
  return meant === ' '
    ? `${code} only looks like a space`
    : `"${character}" (${code}) only looks like "${meant}"`
}

function inYaml(text: string): LookAlike[] {
  let scalarColumn = Infinity
  return [...text.matchAll(/.+/g)].flatMap(({ 0: line, index }) => {
    const column = line.search(/[^ ]/)
    if (column < 0 || column > scalarColumn) return []
    const parts = yamlPartsOf(line)
    const { indent, key, value } = parts
    const startsScalar = YAML_SCALAR.test(value) && (key !== '' || indent.includes('-'))
    const ownColumn = key === '' ? indent.lastIndexOf('-') : indent.length
    scalarColumn = startsScalar ? ownColumn : Infinity
    // YAML needs a space between the colon and the value.
    const colonAt =
      parts.separator === '：' && value !== '' ? index + indent.length + key.length : -1
    return inLine(parts, index).map((one) =>
      one.offset === colonAt ? { ...one, replacement: ': ' } : one,
    )
  })
}

function yamlPartsOf(line: string): LineParts {
  const indent = YAML_INDENT.exec(line)?.[0] ?? ''
  const rest = line.slice(indent.length)
  // A list item such as `- 注意：…` is a sentence.
  const isProse = indent.includes('-') && !/^[\w.-]+ *：/.test(rest)
  const entry = YAML_ENTRY.exec(rest) ?? (isProse ? null : YAML_MISTYPED_ENTRY.exec(rest))
  const [start = '', key = '', separator = ''] = entry ?? []
  const written = rest.slice(start.length)
  const value = /^["'[{]/.test(written)
    ? withoutStrings(written)
    : written.replace(/(?<=^|\s)#.*/, '')
  return { indent, key: withoutStrings(key), separator, value }
}

function inProperties(text: string): LookAlike[] {
  // A backslash at the end of a line continues its value in the next line.
  return [...text.matchAll(/(?<!\\\n)^.+/gm)].flatMap(({ 0: line, index }) => {
    const [, indent = '', key = '', separator = '', value = ''] = PROPERTIES_ENTRY.exec(line) ?? []
    return inLine({ indent, key, separator, value: key === '' ? '' : value }, index)
  })
}

function inLine({ indent, key, separator, value }: LineParts, start: number): LookAlike[] {
  const separatorAt = start + indent.length + key.length
  return [
    // An ideographic space is as wide as two spaces.
    ...allIn(indent, start).map((one) =>
      indent[one.offset - start] === '\u3000' ? { ...one, replacement: '  ' } : one,
    ),
    ...unlessProse(key, start + indent.length),
    ...allIn(separator, separatorAt),
    ...unlessProse(value, separatorAt + separator.length),
  ]
}

/** In prose, only trailing whitespace is doubtful. Prose has non-ASCII letters, or several words. */
function unlessProse(text: string, start: number): LookAlike[] {
  const isProse = /\P{ASCII}|[a-z] [a-z]/u.test(withoutLookAlikes(text))
  const skipped = isProse ? text.trimEnd().length : 0
  return allIn(text.slice(skipped), start + skipped)
}

function allIn(text: string, start: number): LookAlike[] {
  return [...text.matchAll(NON_ASCII)].flatMap(({ 0: character, index }) => {
    const replacement = withoutLookAlikes(character)
    return replacement === character ? [] : { offset: start + index, replacement }
  })
}

/** Overwrites quoted strings and comments, so that all offsets stay. */
function withoutStrings(text: string): string {
  return text.replaceAll(STRING_OR_COMMENT, ({ length }) => '_'.repeat(length))
}
