/**
 * Parses the JSON of an inventory, whose values are all text.
 *
 * @module
 */

import { invalidArgument, isObject, parseJsonText } from '@rollcall/protocol'

/**
 * Matches these tokens of valid JSON: a string, with its colon if it is a name; a number; a brace.
 */
const TOKEN = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|-?\d[\d.eE+-]*|[{}]/g

/**
 * Parses JSON, and keeps each number as its original text, such as `1.10`. `firstLine` is the line
 * of the file at which `text` starts. Throws `invalid_argument` for invalid JSON, or for a repeated
 * name in an object.
 */
export function parseJsonValues(text: string, name: string, firstLine = 1): unknown {
  const lineAt = (offset: number): number =>
    firstLine + text.slice(0, offset).split('\n').length - 1
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch {
    // Prepend empty lines, so that the error reports the line number within the file.
    return parseJsonText('\n'.repeat(firstLine - 1) + text, name)
  }
  const open: Set<string>[] = []
  const parts: string[] = []
  let copied = 0
  let hasEscapedName = false
  for (const { 0: token, 1: string, 2: colon, index } of text.matchAll(TOKEN)) {
    if (token === '{') open.push(new Set())
    else if (token === '}') open.pop()
    else if (string === undefined) {
      parts.push(text.slice(copied, index), `"${token}"`)
      copied = index + token.length
    } else if (colon !== undefined) {
      if (open.at(-1)?.has(string) === true) {
        const line = lineAt(index)
        const message = `${name} has ${string} twice in one object, in line ${line}. Remove one.`
        throw invalidArgument(message, { line })
      }
      open.at(-1)?.add(string)
      hasEscapedName ||= string.includes('\\')
    }
  }
  const quoted = parts.join('') + text.slice(copied)
  if (hasEscapedName) return parseNamesSeparately(quoted)
  return copied === 0 ? value : JSON.parse(quoted)
}

/**
 * Works around a bug of V8 in Node.js 24 and 26: `JSON.parse` can return a name of an earlier object
 * in place of a name with an escape sequence. It parses single strings correctly.
 */
function parseNamesSeparately(text: string): unknown {
  const placeholders = new Map<string, string>()
  const withPlaceholders = text.replaceAll(TOKEN, (token, string: string, colon?: string) => {
    if (colon === undefined) return token
    const placeholder = placeholders.get(string) ?? `n${placeholders.size}`
    placeholders.set(string, placeholder)
    return `"${placeholder}":`
  })
  const names = new Map(
    Array.from(placeholders, ([string, placeholder]) => [
      placeholder,
      JSON.parse(string) as string,
    ]),
  )
  return JSON.parse(withPlaceholders, (_key, value: unknown): unknown => {
    if (!isObject(value)) return value
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [names.get(key), item]))
  })
}
