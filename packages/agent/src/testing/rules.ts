/**
 * Rules for tests.
 *
 * @module
 */

import { parseRuleFile, type AgentRule } from '@rollcall/protocol/agent-rules'

/** Each text has the fields of one rule, which is at line 2, 3 and so on of the file `f`. */
export function rulesOf(...texts: readonly string[]): readonly AgentRule[] {
  return parseRuleFile('f', `rules: [\n${texts.map((text) => `  { ${text} },\n`).join('')} ]`)
}
