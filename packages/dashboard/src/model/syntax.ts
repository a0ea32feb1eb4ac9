/**
 * Determines the format of an edited value, and finds its first syntax error.
 *
 * @module
 */

import { lookAlikeWarning, type KeyFormat, type SyntaxFault } from '@rollcall/protocol'
import { syntaxFaultOf } from '@rollcall/protocol/syntax'

export interface ValueEdit {
  /** The format of the key. If undefined, the format is guessed from `before` and `after`. */
  readonly format: KeyFormat | undefined
  readonly before: string
  readonly after: string
}

export interface SyntaxVerdict {
  readonly format?: KeyFormat
  readonly fault?: SyntaxFault | undefined
  /** The first character that only looks like syntax. It never prevents a save. */
  readonly lookAlike?: SyntaxFault | undefined
}

/** The check is strict, so that the editor can warn about what only Spring Boot refuses. */
export function checked(edited: ValueEdit): SyntaxVerdict {
  const format = edited.format ?? guessedFormat(edited)
  if (!format) return {}
  const fault = syntaxFaultOf(format, edited.after, { isStrict: true })
  return { format, fault, lookAlike: lookAlikeWarning(format, edited.after) }
}

function guessedFormat({ before, after }: ValueEdit): KeyFormat | undefined {
  if (/^\s*[[{]/.test(before) && !syntaxFaultOf('json', before)) return 'json'
  if (/^\s*(\[\s*)?\{\s*"/.test(after)) return 'json'
  // A single line with a colon may be a sentence, so YAML needs at least two lines.
  const lines = before.split(/[\r\n]/).filter((line) => line.trim() !== '')
  const first = lines.find((line) => !/^(\s*#|---)/.test(line)) ?? ''
  const isMap = lines.length > 1 && /^(?!\s*- ).*:(\s|$)/.test(first)
  return isMap && !syntaxFaultOf('yaml', before) ? 'yaml' : undefined
}
