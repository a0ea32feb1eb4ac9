/**
 * Reads Sentinel's rules from a file. The registry validates each rule.
 *
 * @module
 */

import {
  isObject,
  decodeText,
  invalidArgument,
  parseJsonText,
  type SentinelRule,
  type SentinelRuleKind,
} from '@rollcall/protocol'

export interface RulesSource {
  /** Starts a sentence, such as `The file "flow.json"`. */
  readonly name: string
  readonly kind: SentinelRuleKind
  readonly encoding?: string | undefined
}

const STRING = /"(?:[^"\\\n]|\\.)*"/
const STRING_OR_COMMENT = new RegExp(`(${STRING.source})|//.*|/\\*[^]*?\\*/`, 'g')
const STRING_OR_LAST_COMMA = new RegExp(`(${STRING.source}|[[{]\\s*,)|,(?=\\s*[\\]}])`, 'g')

/** Accepts a list or `{rules}`, as JSON or YAML. Throws `invalid_argument`. */
export async function parseRules(bytes: Uint8Array, source: RulesSource): Promise<SentinelRule[]> {
  const { name, kind, encoding } = source
  const content = await contentOf(decodeText(bytes, { name, encoding, option: '--encoding' }), name)
  // An empty input is more often a failed command than the wish to lift all limits.
  if (content === undefined) throw invalidArgument(`${name} is empty. For no rules, write [].`)
  const whole = isObject(content) ? content : { rules: content }
  if (typeof whole['kind'] === 'string' && whole['kind'] !== kind) {
    throw invalidArgument(`${name} has rules of the kind ${whole['kind']}, not ${kind}.`)
  }
  const { rules } = whole
  if (!Array.isArray(rules)) {
    throw invalidArgument(
      `${name} must be a list of rules, or have one in "rules". Put a single rule in [ ] too.`,
    )
  }
  if (rules.every(isObject)) return rules
  const number = rules.findIndex((rule) => !isObject(rule)) + 1
  throw invalidArgument(`${name} has no fields in rule ${number}; each rule must be an object.`)
}

async function contentOf(text: string, name: string): Promise<unknown> {
  const start = text.trimStart()
  if (/^(?:[[{]|\/[/*])/.test(start)) {
    // Sentinel's own parser accepts comments and a last comma, so the files of its users have them.
    const json = blanked(blanked(text, STRING_OR_COMMENT), STRING_OR_LAST_COMMA)
    return parseJsonText(json, name)
  }
  const { parseDocuments } = await import('@rollcall/inventory')
  // Each value stays text, such as the resource `1.10`. The registry knows which fields are numbers.
  const documents = parseDocuments(text, name)
  if (documents.length < 2) return documents[0]
  throw invalidArgument(`${name} has ${documents.length} documents. Put all rules in one list.`)
}

/** Keeps strings, and the line and column of all that follows. */
function blanked(text: string, pattern: RegExp): string {
  return text.replace(pattern, (found, kept?: string) => kept ?? found.replaceAll(/./g, ' '))
}
