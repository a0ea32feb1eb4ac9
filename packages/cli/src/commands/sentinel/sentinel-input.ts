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
  SENTINEL_RULE_KINDS,
  type SentinelRule,
  type SentinelRuleKind,
} from '@rollcall/protocol'

export interface RulesSource {
  /** Names the source at the start of an error message, such as `The file "flow.json"`. */
  readonly name: string
  readonly kind: SentinelRuleKind
  readonly encoding?: string | undefined
}

const STRING = /"(?:[^"\\\n]|\\.)*"/
const STRING_OR_COMMENT = new RegExp(`(${STRING.source})|//.*|/\\*[^]*?\\*/`, 'g')
const STRING_OR_LAST_COMMA = new RegExp(`(${STRING.source}|[[{]\\s*,)|,(?=\\s*[\\]}])`, 'g')
const SHOWN_MAX = 60

/**
 * Accepts a list or `{rules}`, as JSON or YAML, and the answers of the original dashboard and of
 * Nacos. Throws `invalid_argument`.
 */
export async function parseRules(bytes: Uint8Array, source: RulesSource): Promise<SentinelRule[]> {
  const { name, kind, encoding } = source
  const text = decodeText(bytes, { name, encoding, option: '--encoding' })
  const content = await unwrapped(await contentOf(text, name), name)
  // Empty input more often comes from a failed command than from a wish to remove all rules.
  if (content === undefined) throw invalidArgument(`${name} is empty. For no rules, write [].`)
  const whole = isObject(content) ? content : { rules: content }
  if (typeof whole['kind'] === 'string' && whole['kind'] !== kind) {
    throw invalidArgument(
      `${name} has rules of the kind ${whole['kind']}, not ${kind}. Name that kind, or another file.`,
    )
  }
  const { rules } = whole
  if (!Array.isArray(rules)) throw invalidArgument(`${name} ${whyNoList(content, kind)}`)
  return rules.map((rule: unknown, index) => {
    const place = `in rule ${index + 1}`
    if (!isObject(rule)) {
      throw invalidArgument(`${name} has no fields ${place}; each rule must be an object.`)
    }
    // The registry rejects `__proto__` before it validates the rules, so its error would not name
    // the rule.
    if (!JSON.stringify(rule).includes('"__proto__":')) return rule
    throw invalidArgument(`${name} has the field "__proto__" ${place}; remove it.`)
  })
}

/**
 * Extracts the rules from an API response. Sentinel's own dashboard returns the list in `data`.
 * Nacos returns it as text in `data`, `content` or `data.content`.
 */
async function unwrapped(given: unknown, name: string): Promise<unknown> {
  if (!isObject(given) || 'rules' in given) return given
  const { success, code = 0, msg, message, data = given } = given
  if (success === false || !['0', '200'].includes(JSON.stringify(code).replaceAll('"', ''))) {
    const failure = shown(msg ?? message ?? code)
    throw invalidArgument(`${name} reports a failure: ${failure}. Export the rules again.`)
  }
  const inner = isObject(data) ? (data['content'] ?? given) : data
  if (typeof inner !== 'string') return inner
  return contentOf(inner, `The configuration in ${name.replace(/^The/, 'the')}`)
}

function whyNoList(content: unknown, kind: SentinelRuleKind): string {
  const form = 'must be a list of rules in JSON or YAML'
  if (typeof content === 'string') return `${form}, but starts with ${shown(content)}.`
  const fields = isObject(content) ? content : {}
  const lists = SENTINEL_RULE_KINDS.filter((one) => Array.isArray(fields[one])).map(shown)
  return lists.length > 0
    ? `has lists in ${lists.join(', ')}. Give only the list of ${kind} rules, as with: jq .${kind}`
    : `${form}, or have one in "rules". Put a single rule in [ ] too.`
}

function shown(value: unknown): string {
  return JSON.stringify(typeof value === 'string' ? value.slice(0, SHOWN_MAX) : value)
}

async function contentOf(text: string, name: string): Promise<unknown> {
  const start = text.trimStart()
  if (/^(?:[[{]|\/[/*])/.test(start)) {
    // Sentinel's own parser accepts comments and trailing commas, so users' files contain them.
    const json = blanked(blanked(text, STRING_OR_COMMENT), STRING_OR_LAST_COMMA)
    return parseJsonText(json, name)
  }
  if (start.startsWith('<')) {
    throw invalidArgument(`${name} is HTML or XML, such as a login page. Save the rules as JSON.`)
  }
  if (start.startsWith('```')) {
    throw invalidArgument(`${name} is Markdown. Remove the lines with \`\`\`.`)
  }
  const line = text.split('\n').findIndex((one) => /^[\s-]*\w*:?\u00A0/.test(one)) + 1
  if (line > 0) {
    throw invalidArgument(`${name} has a no-break space in line ${line}; replace it with a space.`)
  }
  const { parseDocuments } = await import('@rollcall/inventory')
  // Each value stays text, such as the resource `1.10`. The registry knows which fields are numbers.
  const documents = parseDocuments(text, name)
  if (documents.length < 2) return documents[0]
  throw invalidArgument(`${name} has ${documents.length} documents. Put all rules in one list.`)
}

/**
 * Replaces the matches with spaces, except for strings, so that errors keep their line and column.
 */
function blanked(text: string, pattern: RegExp): string {
  return text.replace(pattern, (found, kept?: string) => kept ?? found.replaceAll(/./g, ' '))
}
