/**
 * Reads rules from the text of a file, and from the properties of a resource.
 *
 * @module
 */

import { invalidArgument } from '../errors.ts'
import { YamlReader } from '../text/yaml-reader.ts'
import { readRule, RULE_KEYS } from './read-rule.ts'
import { RULE_LIMITS, type AgentRule } from './rule.ts'
import { Values } from './values.ts'

/** The properties that contain YAML. The others are plain text. */
const STRUCTURED: ReadonlySet<string> = new Set(['match', 'tags', 'metadata', 'checks'])
/** Faults that an editor does not show, and of which the parser reports only the consequences. */
const HIDDEN_CAUSES: readonly (readonly [RegExp, string])[] = [
  [/^ *(- *)?(\w+:)?\u00A0/m, 'the line has a no-break space; replace it with a space'],
  [/[\0\uFFFD]/, 'the text is not UTF-8; save the file as UTF-8'],
]
const ORDER_MAX = 1_000_000
const ORDER_DEFAULT = 100

/** Throws `invalid_argument` with the problems and their lines. */
export function parseRuleFile(path: string, text: string): readonly AgentRule[] {
  const yaml = new YamlReader(path, text)
  const lines = text.replaceAll(/\r\n?/g, '\n')
  for (const [pattern, problem] of HIDDEN_CAUSES) {
    const offset = lines.search(pattern)
    if (offset === -1) continue
    yaml.problems.length = 0
    yaml.report({ offset }, problem)
  }
  // The parser misreads the text after a syntax error, which would add false problems.
  yaml.demandNoProblems('The rules file')
  const values = new Values(yaml)
  const { rules } = yaml.fields(yaml.root, 'the file', ['rules'])
  // An empty file is more likely an interrupted copy than the wish to have no rules.
  if (!rules.node) yaml.report(rules, '"rules" is missing or empty; write "rules: []" for none')
  const limit = { key: 'rules', max: RULE_LIMITS.rulesInFile }
  const read = values.list(rules.node ? rules : { ...rules, isMissing: true }, limit, (item) => {
    const origin = { place: yaml.placeOf(item), isRemote: false }
    return readRule(values, yaml.fields(item, 'a rule', RULE_KEYS), origin)
  })
  yaml.demandNoProblems('The rules file')
  return read ?? []
}

/**
 * Parses a rule from a resource's properties. Throws `invalid_argument` if the rule is invalid, or
 * uses a feature that is allowed only in a file.
 */
export function parseRuleResource(
  place: string,
  properties: Readonly<Record<string, string>>,
): AgentRule & { readonly order: number } {
  const entries = Object.entries(properties)
  const { resourceBytes } = RULE_LIMITS
  if (new TextEncoder().encode(entries.flat().join('')).length > resourceBytes) {
    throw invalidArgument(`The agent-rule has more than ${resourceBytes} bytes; split it.`)
  }
  const lines = entries.map(([key, value]) => {
    const text = STRUCTURED.has(key)
      ? `\n${value}`.replaceAll(/\r\n?|\n/g, '\n  ')
      : ` ${JSON.stringify(value)}`
    return `${JSON.stringify(key)}:${text}\n`
  })
  const yaml = new YamlReader(undefined, lines.join(''))
  yaml.demandNoProblems('The agent-rule')
  const values = new Values(yaml)
  const fields = yaml.fields(yaml.root, 'a rule', [...RULE_KEYS, 'order', 'comment'])
  const order = values.count(fields.order, 'order', [0, ORDER_MAX]) ?? ORDER_DEFAULT
  const rule = readRule(values, fields, { place, isRemote: true })
  yaml.demandNoProblems('The agent-rule')
  return { ...rule, order }
}

/** Throws `invalid_argument` for the properties of a resource that an agent would refuse. */
export function checkAgentRule(properties: Readonly<Record<string, string>>): void {
  parseRuleResource('', properties)
}
