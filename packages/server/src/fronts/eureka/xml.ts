/**
 * Converts between XML and the JSON form of a document, in which `$` is the text of an element and
 * `@name` is an attribute.
 *
 * @module
 */

import { parseXml, XmlElement, XmlError } from '@rgrove/parse-xml'
import { invalidArgument } from '@rollcall/protocol'
import type { Sent } from './fields.ts'

/**
 * Limits the tags in a body, since the parser is recursive. A registration has about 40 elements,
 * and up to 128 more for metadata.
 */
const TAGS_MAX = 1_000
/** Letters that the parsers of all editions of XML accept in a name. */
const LETTERS = 'A-Za-zÀ-ÖØ-öø-ÿ\\u4E00-\\u9FA5'
const NOT_IN_NAME = new RegExp(`^[^${LETTERS}]|[^${LETTERS}0-9.-]`, 'g')
const ESCAPED_IN_NAME = /_(?:_|-|\.[0-9a-f]{4})/g
const NOT_IN_TEXT = /[&<>\r]|[^\t\n -\uD7FF\uE000-\uFFFD\u{10000}-\u{10FFFF}]/gu
/** The only name that differs between XML and JSON. */
const OVERRIDDEN = 'overriddenstatus'
const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '\r': '&#xd;',
}

/** Parses XML into an object whose only key is the root element. Throws `invalid_argument`. */
export function readXml(text: string): Sent {
  if (text.split('<', TAGS_MAX + 2).length > TAGS_MAX + 1) {
    throw invalidArgument(`The body has more than ${TAGS_MAX} tags.`)
  }
  try {
    const { root } = parseXml(text)
    return root ? { [root.name]: elementAsJson(root) } : {}
  } catch (error) {
    if (!(error instanceof XmlError)) throw error
    throw invalidArgument(`The body is not XML: see line ${error.line}, column ${error.column}.`)
  }
}

function elementAsJson({ children, attributes, text }: XmlElement): unknown {
  const elements = children.filter((child) => child instanceof XmlElement)
  if (elements.length > 0) {
    return Object.fromEntries(
      elements.map((child) => [unescapedName(child.name), elementAsJson(child)]),
    )
  }
  const enabled = attributes['enabled']
  return enabled === undefined ? text : { $: text, '@enabled': enabled }
}

/**
 * Encodes an element. Attributes are not escaped, so only keys and text content may come from
 * users.
 */
export function xmlOf(name: string, value: unknown): string {
  if (typeof value !== 'object' || value === null) {
    return `<${name}>${xmlText(String(value))}</${name}>`
  }
  let attributes = ''
  let content = ''
  for (const [key, part] of Object.entries(value as Sent)) {
    if (part === undefined) continue
    if (key === '@class' || (key === '@enabled' && name !== 'metadata')) {
      attributes += ` ${key.slice(1)}="${part as string}"`
    } else if (key === '$' && name !== 'metadata') content += part as number
    else
      content += xmlOf(
        key === 'overriddenStatus' && name === 'instance' ? OVERRIDDEN : nameOf(key),
        part,
      )
  }
  return `<${name}${attributes}>${content}</${name}>`
}

/** Escapes text, and replaces the characters that XML cannot express. */
export function xmlText(text: string): string {
  return text.replace(NOT_IN_TEXT, (character) => ENTITIES[character] ?? '\uFFFD')
}

/** Escapes a key as Eureka does, so that Prometheus labels keep their names. */
function nameOf(key: string): string {
  return key.replace(NOT_IN_NAME, (unit) => {
    if (unit === '_') return '__'
    return unit === '$' ? '_-' : `_.${unit.charCodeAt(0).toString(16).padStart(4, '0')}`
  })
}

function unescapedName(name: string): string {
  return name.replace(ESCAPED_IN_NAME, (escape) => {
    if (escape.length === 2) return escape === '__' ? '_' : '$'
    return String.fromCharCode(Number.parseInt(escape.slice(2), 16))
  })
}
