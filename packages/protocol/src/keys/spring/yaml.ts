/**
 * Whether Spring Boot loads a YAML text. `tests/src/conformance/syntax` compares this check with
 * Spring's own loader.
 *
 * @module
 */

import { YAMLException } from 'js-yaml'
import type { TextFault } from '../../text/json-text.ts'
import { INDENTATION_REASON, layoutFaultsOf, TAB_REASON, TAG_REASON } from './yaml-layout.ts'
import { rewriteYaml } from './yaml-rewrite.ts'
import { yamlTreeOf } from './yaml-tree.ts'
import { valueFaultsOf } from './yaml-values.ts'

/** Spring refuses these characters everywhere, even in comments. */
const UNPRINTABLE = /[^\t\n -~\u0085\u00A0-\uD7FF\uE000-\uFFFD\u{10000}-\u{10FFFF}]/u

/** Clearer replacements for the messages of `js-yaml`, some of which quote the value. */
const REASONS: readonly (readonly [RegExp, string])[] = [
  [/\btag\b/, TAG_REASON],
  [/\balias\b/, 'a value that starts with * needs quotes, or an anchor'],
  [/^bad indentation/, INDENTATION_REASON],
  [/^tab /, TAB_REASON],
  [
    /^missed comma/,
    'a comma is missing, or a value between brackets or braces needs quotes, as ${…} does',
  ],
]

/** Returns the first fault that stops the parser, or else the first fault in the text. */
export function yamlFaultOf(text: string): TextFault | undefined {
  const unprintable = text.search(UNPRINTABLE)
  if (unprintable >= 0)
    return {
      offset: unprintable,
      reason: 'this control character is not allowed, so delete it',
    }
  const rewritten = rewriteYaml(text)
  const fault = parse(rewritten.text)
  if (!fault) return undefined
  // The parser adds a line end to the text.
  const offset = Math.min(rewritten.originalOffsetOf(fault.offset), text.length)
  return { offset, reason: fault.reason }
}

function parse(text: string): TextFault | undefined {
  try {
    const documents = yamlTreeOf(text)
    const faults = [...layoutFaultsOf(text, documents), ...documents.flatMap(valueFaultsOf)]
    return faults.sort((left, right) => left.offset - right.offset)[0]
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error
    const offset = error.mark.position
    return { offset, reason: reasonOf(error.reason, text.charAt(offset)) }
  }
}

function reasonOf(original: string, character: string): string {
  const [, reason = original] = REASONS.find(([pattern]) => pattern.test(original)) ?? []
  return character === '@' && !/escape|hexadecimal/.test(original)
    ? 'a value that starts with @ needs quotes, and Maven does not fill in @…@ in a Nacos configuration'
    : reason
}
