/**
 * Whether Spring Boot loads a YAML text. `tests/src/conformance/syntax` compares this check with
 * Spring's own loader.
 *
 * @module
 */

import { YAMLException } from 'js-yaml'
import type { TextFault } from '../../text/json-text.ts'
import { parserReasonOf } from '../yaml-reasons.ts'
import { layoutFaultsOf } from './yaml-layout.ts'
import { rewriteYaml } from './yaml-rewrite.ts'
import { yamlTreeOf } from './yaml-tree.ts'
import { valueFaultsOf } from './yaml-values.ts'

/** Spring refuses these characters everywhere, even in comments. */
const UNPRINTABLE = /[^\t\n -~\u0085\u00A0-\uD7FF\uE000-\uFFFD\u{10000}-\u{10FFFF}]/u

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
    return { offset, reason: parserReasonOf(error.reason, text.charAt(offset)) }
  }
}
