/**
 * Whether the value of a key is valid in its format. The node, the commands and the editor all use
 * this check. The time of a parser grows with the value, and it cannot pause.
 *
 * @module
 */

import { parseXml, XmlError } from '@rgrove/parse-xml'
import { DEFAULT_SCHEMA, loadAll, Type, YAMLException } from 'js-yaml'
import { parse as parseToml, TomlError } from 'smol-toml'
import { invalidArgument, type RegistryError } from '../errors.ts'
import { jsonFaultOf, placeOf, type TextFault } from '../text/json-text.ts'
import { faultText, type KeyFormat, type SyntaxFault } from './format.ts'

const PARSERS: Readonly<Record<KeyFormat, (text: string) => TextFault | SyntaxFault | undefined>> =
  {
    json: jsonFaultOf,
    yaml: yamlFaultOf,
    properties: propertiesFaultOf,
    xml: xmlFaultOf,
    toml: tomlFaultOf,
  }

const REASON_MAX_LENGTH = 200
const DECLARED_ENCODING = /^<\?xml[^>]*\sencoding\s*=\s*["']([\w-]+)/
/** Maven and Spring replace `@name@` and `${name}`, which YAML would take for its own signs. */
const PLACEHOLDER = /@[\w.-]+@|\$\{(?:[^{}\n]|\{[^{}\n]*\})*\}/g
const WITH_ANY_TAG = DEFAULT_SCHEMA.extend(
  (['scalar', 'sequence', 'mapping'] as const).map((kind) => new Type('!', { kind, multi: true })),
)
const YAML_REASONS: readonly (readonly [RegExp, string])[] = [
  [/\balias\b/, 'a value that starts with * needs quotes, or an anchor'],
  [/^bad indentation/, 'the indentation is wrong, or the value needs quotes'],
  [/^duplicated/, 'the key is repeated'],
]
/** A comment, an escape that Java refuses, or another escape. */
const PROPERTIES_TOKEN = /^[ \t\f]*[#!].*|(\\u(?![\da-fA-F]{4}))|\\[^]/gm

/** Returns the first fault. A byte-order mark of UTF-8 and all kinds of line ends are valid. */
export function syntaxFaultOf(
  format: KeyFormat,
  value: Uint8Array | string,
): SyntaxFault | undefined {
  const { decoded, isDamaged } =
    typeof value === 'string' ? { decoded: value, isDamaged: false } : decode(format, value)
  const text = decoded.replace(/^\uFEFF/, '').replaceAll(/\r\n?/g, '\n')
  const offset = text.search(isDamaged ? /[\0\uFFFD]/ : /\0/)
  const found =
    offset < 0
      ? parse(format, text)
      : { offset, reason: 'the bytes are no text in UTF-8, so save the file in that encoding' }
  if (!found) return undefined
  const { line, column } = 'offset' in found ? placeOf(text, found.offset) : found
  const reason = found.reason.replace(/^[A-Z](?![A-Z])/, (first) => first.toLowerCase())
  return { line, column, reason: reason.slice(0, REASON_MAX_LENGTH).replace(/\.$/, '') }
}

/** Returns the error with which a write of a broken value is refused. */
export function syntaxRefusal(key: string, format: KeyFormat, fault: SyntaxFault): RegistryError {
  const { line, column } = fault
  return invalidArgument(
    `The value of ${JSON.stringify(key)} is ${faultText(format, fault)}. Its prefix refuses broken values; correct it.`,
    { key, format, line, column },
  )
}

/** Properties may have any encoding of single bytes, and XML the one that it declares. */
function decode(format: KeyFormat, bytes: Uint8Array): { decoded: string; isDamaged: boolean } {
  const lenient = new TextDecoder().decode(bytes)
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

function parse(format: KeyFormat, text: string): TextFault | SyntaxFault | undefined {
  try {
    return PARSERS[format](text)
  } catch (error) {
    if (error instanceof RangeError) return { offset: 0, reason: 'it is nested too deeply' }
    throw error
  }
}

/** `js-yaml` accepts what Spring's parser accepts; the package `yaml` refuses some of those files. */
function yamlFaultOf(text: string): TextFault | undefined {
  const plain = text.replaceAll(PLACEHOLDER, (found) => found.replaceAll(/[@{}]/g, '_'))
  try {
    loadAll(plain, () => {}, { schema: WITH_ANY_TAG })
    return undefined
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error
    const { mark, reason } = error
    const [, plainer = reason] = YAML_REASONS.find(([pattern]) => pattern.test(reason)) ?? []
    // The parser adds a line end to the text.
    return { offset: Math.min(mark.position, text.length), reason: plainer }
  }
}

/** Java takes any other line for a property. */
function propertiesFaultOf(text: string): TextFault | undefined {
  for (const { 1: escape, index } of text.matchAll(PROPERTIES_TOKEN)) {
    if (escape === undefined) continue
    return { offset: index, reason: '\\u needs four hexadecimal digits, and a backslash is \\\\' }
  }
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
