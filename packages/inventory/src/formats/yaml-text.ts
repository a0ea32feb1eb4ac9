/**
 * Writes a string as YAML, so that both YAML 1.1 and YAML 1.2 parsers read it back as a string.
 *
 * @module
 */

import { unicodeEscape } from '@rollcall/protocol'

const WORD = /^(?!(?:y|n|yes|no|on|off|true|false|null|e[-\d]+)$)[a-z][\w./-]*$/i
/** JSON allows these characters in a string, but YAML forbids them or reads them as line ends. */
const UNPRINTABLE = /[\u007F-\u009F\u2028\u2029\uFEFF\uFFFE\uFFFF]/g

export function yamlText(text: string): string {
  if (WORD.test(text)) return text
  return JSON.stringify(text).replaceAll(UNPRINTABLE, unicodeEscape)
}
