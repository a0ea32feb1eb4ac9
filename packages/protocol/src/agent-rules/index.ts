/**
 * Parses the agent's rules from a file and from resources. This is a separate entry point, because
 * it needs a YAML parser.
 *
 * @module
 */

export { checkAgentRule, parseRuleFile, parseRuleResource } from './parse.ts'
export type { AgentRule, Conditions } from './rule.ts'
