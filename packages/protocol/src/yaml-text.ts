/**
 * Turns the bytes of a YAML file into text.
 *
 * @module
 */

import { CST, Lexer } from 'yaml'
import { decodeText } from './text-file.ts'

/** As `decodeText`. Comments may have any encoding. */
export function decodeYaml(bytes: Uint8Array, name: string): string {
  return decodeText(bytes, { name, withoutComments })
}

function withoutComments(text: string): string {
  const tokens = Array.from(new Lexer().lex(text))
  // A block of text may begin with "#" too.
  return tokens.filter((token, at) => token[0] !== '#' || tokens[at - 1] === CST.SCALAR).join('')
}
