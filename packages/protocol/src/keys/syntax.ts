/**
 * Whether the value of a key is valid in its format. The node, the commands and the editor all use
 * this check. Parsing is synchronous, and takes longer for larger values.
 *
 * @module
 */

import { parseXml, XmlError } from '@rgrove/parse-xml'
import { parse as parseToml, TomlError } from 'smol-toml'
import { invalidArgument, type RegistryError } from '../errors.ts'
import { jsonFaultOf, lineAndColumnAt, type TextFault } from '../text/json-text.ts'
import { faultText, type KeyFormat, type SyntaxFault, type SyntaxRule } from './format.ts'
import { generalYamlFaultOf } from './general-yaml.ts'
import { ESCAPE_REASON, propertiesFaultOf } from './spring/properties.ts'
import { yamlFaultOf } from './spring/yaml.ts'

type Parser = (text: string) => TextFault | SyntaxFault | undefined

const PARSERS: Readonly<Record<KeyFormat, Parser>> = {
  json: jsonFaultOf,
  yaml: generalYamlFaultOf,
  properties: javaPropertiesFaultOf,
  xml: xmlFaultOf,
  toml: tomlFaultOf,
}
const SPRING_PARSERS: Readonly<Partial<Record<KeyFormat, Parser>>> = {
  yaml: yamlFaultOf,
  properties: propertiesFaultOf,
}

const REASON_MAX_LENGTH = 200
const ENCODING_REASON = 'the bytes are not UTF-8 text, so save the file in that encoding'
const DECLARED_ENCODING = /^<\?xml[^>]*\sencoding\s*=\s*["']([\w-]+)/
const MAVEN_PLACEHOLDER = /@([\w.-]+)@/g
/** A comment, an escape that Java refuses, or another escape. */
const PROPERTIES_TOKEN = /^\uFEFF?[ \t\f]*[#!].*|(\\u(?![\da-fA-F]{4}))|\\[^]/gm

/**
 * Returns the first fault. A byte-order mark of UTF-8 and all kinds of line ends are valid. A strict
 * check also finds what only Spring Boot refuses, if the value has no other fault.
 */
export function syntaxFaultOf(
  format: KeyFormat,
  value: Uint8Array | string,
  { isStrict }: Pick<SyntaxRule, 'isStrict'> = { isStrict: false },
): SyntaxFault | undefined {
  const { decoded, isDamaged } =
    typeof value === 'string' ? { decoded: value, isDamaged: false } : decode(format, value)
  // In properties, Spring reads a byte-order mark as the start of a key, even before a `#`.
  const unmarked = format === 'properties' ? decoded : decoded.replace(/^\uFEFF/, '')
  const text = unmarked.replaceAll(/\r\n?/g, '\n')
  const offset = text.search(isDamaged ? /[\0\uFFFD]/ : /\0/)
  if (offset >= 0) return { ...lineAndColumnAt(text, offset), reason: ENCODING_REASON }
  const spring = SPRING_PARSERS[format]
  if (!isStrict || !spring) return generalFaultOf(format, text)
  const fault = faultOf(spring, text)
  return fault && (generalFaultOf(format, text) ?? { ...fault, isSpringOnly: true })
}

/** Returns the error with which a write of a broken value is refused. */
export function syntaxRefusal(key: string, format: KeyFormat, fault: SyntaxFault): RegistryError {
  const { line, column } = fault
  const advice = fault.isSpringOnly
    ? 'Its prefix has a strict syntax rule; correct the value, or store it elsewhere if it is not for Spring.'
    : 'Its prefix refuses broken values; correct it.'
  return invalidArgument(
    `The value of ${JSON.stringify(key)} is ${faultText(format, fault)}. ${advice}`,
    { key, format, line, column },
  )
}

/** Returns a fault that every rule refuses. */
function generalFaultOf(format: KeyFormat, text: string): SyntaxFault | undefined {
  const fault = faultOf(PARSERS[format], text)
  const spring = SPRING_PARSERS[format]
  if (!fault || !spring) return fault
  // Spring loads a few texts that the general parser refuses, such as the keys `1` and `"1"`.
  return faultOf(spring, text.replaceAll(MAVEN_PLACEHOLDER, '_$1_')) && fault
}

function faultOf(parser: Parser, text: string): SyntaxFault | undefined {
  const found = parse(parser, text)
  if (!found) return undefined
  const { line, column } = 'offset' in found ? lineAndColumnAt(text, found.offset) : found
  const reason = found.reason.replace(/^[A-Z](?![A-Z])/, (first) => first.toLowerCase())
  return { line, column, reason: reason.slice(0, REASON_MAX_LENGTH).replace(/\.$/, '') }
}

/**
 * Decodes a value. Properties may use any single-byte encoding, and XML uses its declared encoding.
 */
function decode(format: KeyFormat, bytes: Uint8Array): { decoded: string; isDamaged: boolean } {
  const lenient = new TextDecoder('utf-8', { ignoreBOM: format === 'properties' }).decode(bytes)
  if (format === 'properties') return { decoded: lenient, isDamaged: false }
  const encoding = format === 'xml' ? DECLARED_ENCODING.exec(lenient)?.[1] : undefined
  try {
    // A text that can be read as ASCII is not in UTF-16, whatever it declares.
    const decoder = new TextDecoder(encoding?.replace(/^utf-16$/i, 'utf-8'), { fatal: true })
    return { decoded: decoder.decode(bytes), isDamaged: false }
  } catch {
    return { decoded: lenient, isDamaged: true }
  }
}

function parse(parser: Parser, text: string): TextFault | SyntaxFault | undefined {
  try {
    return parser(text)
  } catch (error) {
    if (error instanceof RangeError) return { offset: 0, reason: 'it is nested too deeply' }
    throw error
  }
}

/** Java reads every line as a comment or a property, so only an escape can be wrong. */
function javaPropertiesFaultOf(text: string): TextFault | undefined {
  for (const { 1: escape, index } of text.matchAll(PROPERTIES_TOKEN))
    if (escape !== undefined) return { offset: index, reason: ESCAPE_REASON }
  return undefined
}

function xmlFaultOf(text: string): SyntaxFault | undefined {
  try {
    // The parser reads no DTD, which may define entities.
    parseXml(text, { ignoreUndefinedEntities: text.includes('<!DOCTYPE') })
    return undefined
  } catch (error) {
    if (!(error instanceof XmlError)) throw error
    const { line, column, message } = error
    return { line, column, reason: message.replace(/(?:: | \(line ).*/s, '') }
  }
}

function tomlFaultOf(text: string): SyntaxFault | undefined {
  try {
    parseToml(text, { integersAsBigInt: true })
    return undefined
  } catch (error) {
    if (!(error instanceof TomlError)) throw error
    const { line, column, message } = error
    return { line, column, reason: message.replace(/^[^:]*: (.*)[^]*/, '$1') }
  }
}
