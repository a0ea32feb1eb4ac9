/**
 * Parses JSON so that each number stays the text that the file has, such as `1.10`.
 *
 * @module
 */

import { invalidArgument, parseJsonText } from '@rollcall/protocol'

/** In valid JSON: a string, with the colon that makes it a name; a number; a brace. */
const TOKEN = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|-?\d[\d.eE+-]*|[{}]/g

/** `text` starts in `firstLine` of its file. Throws `invalid_argument`, also for a repeated name. */
export function parseJsonValues(text: string, name: string, firstLine = 1): unknown {
  const lineAt = (offset: number): number =>
    firstLine + text.slice(0, offset).split('\n').length - 1
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch {
    // The empty lines give the error its line in the file.
    return parseJsonText('\n'.repeat(firstLine - 1) + text, name)
  }
  const open: Set<string>[] = []
  const parts: string[] = []
  let copied = 0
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
    }
  }
  return copied === 0 ? value : JSON.parse(parts.join('') + text.slice(copied))
}
