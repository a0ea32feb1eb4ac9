/**
 * Reads one rule. A mistake could rename or hide the services of a fleet, so the reader never
 * guesses.
 *
 * @module
 */

import { LIMITS, PORT_MAX } from '../limits.ts'
import { isName, RESERVED_PREFIX } from '../names.ts'
import { present } from '../present.ts'
import type { Item } from '../text/yaml-reader.ts'
import { readCheck } from './read-check.ts'
import { RULE_LIMITS, TEXT_CONDITIONS, type AgentRule, type Conditions } from './rule.ts'
import { type Values } from './values.ts'

const SETTINGS = ['name', 'scheme', 'tags', 'metadata', 'ttl', 'checks'] as const
export const RULE_KEYS = ['match', ...SETTINGS, 'ignore'] as const
export type RuleFields = Record<(typeof RULE_KEYS)[number], Item>

const PATTERN = new RegExp(`^\\P{C}{1,${RULE_LIMITS.patternLength}}$`, 'u')
const TAG = new RegExp(`^\\P{C}{1,${LIMITS.tagMaxLength}}$`, 'u')
const SCHEME = /^[a-z][a-z\d+.-]{0,31}$/i
/** The agent sets these keys itself, except `__proto__`, which is special in JavaScript objects. */
const RESERVED_KEY = /^(pid|command|user|bind|rollcall\..*|__proto__)$/

export function readRule(
  values: Values,
  fields: RuleFields,
  origin: Pick<AgentRule, 'place' | 'isRemote'>,
): AgentRule {
  const { isRemote } = origin
  const match = readConditions(values, fields.match, isRemote)
  const ignore = values.flag(fields.ignore, 'ignore')
  for (const key of ignore === true ? SETTINGS : []) {
    if (fields[key].isMissing) continue
    values.yaml.report(fields[key], `a rule that ignores its listeners cannot have "${key}"`)
  }
  const settings = present({
    ignore,
    name: readName(values, fields.name),
    scheme: values.matching(fields.scheme, SCHEME, '"scheme" must be a word such as http'),
    tags: values.list(fields.tags, { key: 'tags', max: RULE_LIMITS.tags }, (tag) =>
      values.matching(tag, TAG, `a tag must be text of 1 to ${LIMITS.tagMaxLength} characters`),
    ),
    metadata: readMetadata(values, fields.metadata),
    ttlMs: values.durationMs(fields.ttl, 'ttl', [LIMITS.ttlMinMs, LIMITS.ttlMaxMs]),
    checks: values.list(fields.checks, { key: 'checks', max: LIMITS.checksMax }, (check) =>
      readCheck(values, check, isRemote),
    ),
  })
  return { ...origin, match, ...settings }
}

function readConditions(values: Values, item: Item, isRemote: boolean): Conditions {
  const { yaml } = values
  if (!item.node) {
    yaml.report(item, 'a rule needs "match" with its conditions; "match: {}" takes every listener')
  }
  const fields = yaml.fields(item, '"match"', [...TEXT_CONDITIONS, 'port'])
  if (isRemote && !fields.command.isMissing) {
    yaml.report(
      fields.command,
      'a resource cannot match by "command", which would reveal secret arguments; use "program"',
    )
  }
  const some = <T>(key: keyof Conditions, read: (item: Item) => T | undefined): T[] | undefined => {
    const field = fields[key]
    if (field.node && yaml.list(field).length === 0) yaml.report(field, `"${key}" is an empty list`)
    return values.list(field, { key, max: RULE_LIMITS.values }, read)
  }
  const texts = TEXT_CONDITIONS.map((key) => {
    const problem = `"${key}" must be text of 1 to ${RULE_LIMITS.patternLength} characters`
    return [key, some(key, (one) => values.matching(one, PATTERN, problem))] as const
  })
  const port = some('port', (one) =>
    values.one(one, portsOf, `"port" must be from 1 to ${PORT_MAX}, or a range such as 8000-8099`),
  )
  return { ...present(Object.fromEntries(texts)), ...present({ port }) }
}

function portsOf(text: string): readonly [number, number] | undefined {
  if (text === '*') return [1, PORT_MAX]
  const [, from = '0', to = from] = /^(\d{1,5})(?: ?- ?(\d{1,5}))?$/.exec(text) ?? []
  const first = Number(from)
  const last = Number(to)
  return first >= 1 && first <= last && last <= PORT_MAX ? [first, last] : undefined
}

function readName(values: Values, item: Item): string | undefined {
  const form = `"name" must be 1 to ${LIMITS.nameMaxLength} of A-Z a-z 0-9 . _ - : /, without ".." or a leading "/"`
  const name = values.one(item, (text) => (isName(text) ? text : undefined), form)
  if (name?.startsWith(RESERVED_PREFIX) === true) {
    values.yaml.report(item, `names under "${RESERVED_PREFIX}" are reserved; choose another name`)
  }
  return name
}

function readMetadata(values: Values, item: Item): Record<string, string> | undefined {
  const { yaml } = values
  if (item.isMissing) return undefined
  if (!item.node) yaml.report(item, '"metadata" has no value; give it one, or omit it')
  const pairs = [...yaml.entries(item, '"metadata"')].map(([key, value]) => {
    if (key === '') yaml.report(value, 'a key of "metadata" must be text')
    if (RESERVED_KEY.test(key)) {
      yaml.report(value, `the key "${key}" of "metadata" is reserved; choose another key`)
    }
    const form = `a value of "metadata" must be text; write '' for an empty one`
    return [key, values.one(value, String, form) ?? ''] as const
  })
  const { metadataPairs, metadataBytes } = RULE_LIMITS
  const bytes = new TextEncoder().encode(pairs.flat().join('')).length
  if (pairs.length > metadataPairs || bytes > metadataBytes) {
    const limits = `${metadataPairs} pairs and ${metadataBytes} bytes`
    yaml.report(item, `"metadata" can have at most ${limits}`)
  }
  return Object.fromEntries(pairs)
}
