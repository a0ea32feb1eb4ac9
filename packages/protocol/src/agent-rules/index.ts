/**
 * The rules of the agent, as a file and as resources. It is an entry of its own, since it needs a
 * parser for YAML.
 *
 * @module
 */

export { checkAgentRule, parseRuleFile, parseRuleResource } from './parse.ts'
export type { AgentRule, Conditions } from './rule.ts'
