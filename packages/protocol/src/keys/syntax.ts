/**
 * Whether the value of a key is valid in its format. The node, the commands and the editor all use
 * this check. Parsing is synchronous, and takes longer for larger values.
 *
 * @module
 */

import { parseXml, XmlError } from '@rgrove/parse-xml'
import { parse as parseToml, TomlError } from 'smol-toml'
import { invalidArgument, type RegistryError } from '../errors.ts'
import { NACOS_PREFIX } from '../nacos/config.ts'
import { jsonFaultOf, lineAndColumnAt, type TextFault } from '../text/json-text.ts'
import { faultText, type KeyFormat, type SyntaxFault } from './format.ts'
import { propertiesFaultOf } from './spring/properties.ts'
import { yamlFaultOf } from './spring/yaml.ts'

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
const MAVEN_PLACEHOLDER = /@([\w.-]+)@/g

/**
 * Returns the first fault. A byte-order mark of UTF-8 and all kinds of line ends are valid. In YAML,
 * Maven's placeholder `@name@` needs no quotes, unless `key` names a Nacos configuration: an
 * application reads that at run time, so Maven never fills it in.
 */
export function syntaxFaultOf(
  format: KeyFormat,
  value: Uint8Array | string,
  key: string = '',
): SyntaxFault | undefined {
  const { decoded, isDamaged } =
    typeof value === 'string' ? { decoded: value, isDamaged: false } : decode(format, value)
  // In properties, Spring reads a byte-order mark as the start of a key, even before a `#`.
  const unmarked = format === 'properties' ? decoded : decoded.replace(/^\uFEFF/, '')
  const lines = unmarked.replaceAll(/\r\n?/g, '\n')
  const mayBeFilledIn = format === 'yaml' && !key.startsWith(NACOS_PREFIX)
  const text = mayBeFilledIn ? lines.replaceAll(MAVEN_PLACEHOLDER, '_$1_') : lines
  const offset = text.search(isDamaged ? /[\0\uFFFD]/ : /\0/)
  const found =
    offset < 0
      ? parse(format, text)
      : { offset, reason: 'the bytes are not UTF-8 text, so save the file in that encoding' }
  if (!found) return undefined
  const { line, column } = 'offset' in found ? lineAndColumnAt(text, found.offset) : found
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

function parse(format: KeyFormat, text: string): TextFault | SyntaxFault | undefined {
  try {
    return PARSERS[format](text)
  } catch (error) {
    if (error instanceof RangeError) return { offset: 0, reason: 'it is nested too deeply' }
    throw error
  }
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
