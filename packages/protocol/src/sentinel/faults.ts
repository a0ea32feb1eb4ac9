/**
 * The reasons for which a Sentinel client ignores a rule whose fields are each valid.
 *
 * @module
 */

import { SENTINEL_RULE_FIELDS } from './fields.ts'
import type { SentinelRule, SentinelRuleKind } from './sentinel.ts'

export interface Fault {
  /** Empty for the whole rule. */
  readonly field: string
  readonly reason: string
}

/** The attribute of a gateway's rule, or a path of an API group. */
interface Match {
  readonly pattern?: string
  readonly matchStrategy?: number
}

/** The bit widths of Java's integer types, by the type names that clients accept. */
const BITS = new Map([
  ['byte', 8],
  ['java.lang.Byte', 8],
  ['short', 16],
  ['java.lang.Short', 16],
  ['int', 32],
  ['java.lang.Integer', 32],
  ['long', 64],
  ['java.lang.Long', 64],
])
const NO_PATTERN =
  'is not a Java regular expression; write .* for any text, and \\ before a literal { ( or ['
const FRACTION = /^(?:double|float|java\.lang\.(?:Double|Float))$/

/** Returns why clients would ignore a rule, or undefined if they would use it. */
export function faultOf(kind: SentinelRuleKind, rule: SentinelRule): Fault | undefined {
  if (kind === 'system') return ofSystem(rule)
  if (kind === 'gateway') return ofAttribute(rule)
  if (kind === 'api') return ofPaths(rule)
  if (kind === 'degrade' && rule['grade'] === 1 && Number(rule['count']) > 1) {
    return {
      field: 'count',
      reason: 'must be from 0 to 1, since "grade": 1 makes it a share of errors',
    }
  }
  return ofCallers(kind, rule) ?? ofPattern(rule) ?? ofWindow(rule) ?? ofItems(rule)
}

/**
 * Returns a function that checks each rule of a list, in order, for conflicts with earlier rules.
 */
export function conflictsIn(
  kind: SentinelRuleKind,
): (rule: SentinelRule, index: number) => Fault | undefined {
  const field = kind === 'api' ? 'apiName' : 'resource'
  const seen = new Map<unknown, { readonly index: number; readonly mode: unknown }>()
  return ({ resourceMode: mode = 0, paramItem, [field]: name }, index) => {
    if (kind !== 'authority' && kind !== 'api' && paramItem === undefined) return undefined
    const first = seen.get(name)
    if (!first) {
      seen.set(name, { index, mode })
      return undefined
    }
    const other = `that of rule ${first.index + 1}`
    if (kind === 'gateway') {
      const reason = `differs from ${other} for the same resource, so a gateway would use none of its rules`
      return mode === first.mode ? undefined : { field: 'resourceMode', reason }
    }
    const only =
      kind === 'api'
        ? 'API group of a name; list all paths'
        : 'authority rule for a resource; list all callers'
    return { field, reason: `is also ${other}, and clients use only one ${only} in one` }
  }
}

/** With an invalid expression, a gateway limits every value. */
function ofAttribute({ paramItem = {} }: SentinelRule): Fault | undefined {
  const { pattern = '', matchStrategy } = paramItem as Match
  if (matchStrategy !== 2 || isJavaPattern(pattern)) return undefined
  return { field: 'paramItem.pattern', reason: NO_PATTERN }
}

function ofPaths({ predicateItems }: SentinelRule): Fault | undefined {
  const paths = predicateItems as readonly Match[]
  if (paths.length === 0) return { field: '', reason: 'has no paths; give it at least one' }
  for (const [at, { pattern = '', matchStrategy }] of paths.entries()) {
    const field = `predicateItems[${at}].pattern`
    if (matchStrategy === 2 && !isJavaPattern(pattern)) return { field, reason: NO_PATTERN }
    // Sentinel calls strategy 1 "prefix", but reads the pattern as an Ant path pattern.
    if (matchStrategy === 1 && !/[*?]|\{[^{]*\}/.test(pattern)) {
      return { field, reason: 'has no wildcard, so it matches no path; end it with /**' }
    }
  }
  return undefined
}

/**
 * Rejects a system rule without a limit. As the last in a list, such a rule even disables the
 * others.
 */
function ofSystem(rule: SentinelRule): Fault | undefined {
  const limits = Object.entries(SENTINEL_RULE_FIELDS.system)
    .filter(([, field]) => field.default === -1)
    .map(([name]) => name)
  if (limits.some((name) => Number(rule[name]) >= 0)) return undefined
  return { field: '', reason: `sets no limit; give it one of ${limits.join(', ')}` }
}

/**
 * Rejects spaces around caller names. Clients compare names exactly, so with the deny list "a, b",
 * caller "b" would pass.
 */
function ofCallers(kind: SentinelRuleKind, { limitApp }: SentinelRule): Fault | undefined {
  const field = 'limitApp'
  if (typeof limitApp !== 'string' || limitApp.trim() === '') return undefined
  if (kind === 'authority' && /(?:^|,)\s|\s(?:,|$)|，/.test(limitApp)) {
    return { field, reason: 'must separate the callers by "," without spaces, as in "a,b"' }
  }
  if (kind !== 'flow' || limitApp === limitApp.trim()) return undefined
  return { field, reason: 'must not begin or end with a space' }
}

function ofPattern({
  regex,
  resource,
  clusterMode,
  controlBehavior = 0,
}: SentinelRule): Fault | undefined {
  if (regex !== true) return undefined
  if (clusterMode === true || controlBehavior !== 0) {
    return { field: 'regex', reason: 'needs "clusterMode": false and "controlBehavior": 0' }
  }
  return isJavaPattern(String(resource)) ? undefined : { field: 'resource', reason: NO_PATTERN }
}

/** Checks groups, classes and repetitions, after removing the syntax in which JavaScript differs. */
function isJavaPattern(pattern: string): boolean {
  const plain = pattern
    .replaceAll(/\\Q.*?(?:\\E|$)|\\[pPxN]\{[^}]*\}?|\\[^CEFIJKLMOTUYgijlmoqy]/gs, 'x')
    .replaceAll(/\[\^?\]?[^\]]*(\]|$)/g, (_class, end) => (end === '' ? '[' : 'x'))
    .replaceAll(/\(\?[a-zA-Z-]*\)/g, '|')
    .replaceAll(/\(\?(?:[a-zA-Z-]*:|>|<?[=!]|<\w+>)/g, '(?:')
    .replaceAll(/\{\d+(?:,\d*)?\}/g, 'x*')
    .replaceAll(/([*+?])\+/g, '$1')
    .replaceAll(/[\]}^$]/g, 'x')
  try {
    return new RegExp(plain, 'u').unicode
  } catch {
    return false
  }
}

function ofWindow({ clusterMode, clusterConfig }: SentinelRule): Fault | undefined {
  if (clusterMode !== true) return undefined
  const { sampleCount = 10, windowIntervalMs = 1_000 } = clusterConfig as Record<string, number>
  if (windowIntervalMs % sampleCount === 0) return undefined
  const reason = `must divide "windowIntervalMs", which is ${windowIntervalMs}`
  return { field: 'clusterConfig.sampleCount', reason }
}

function ofItems({ paramFlowItemList = [] }: SentinelRule): Fault | undefined {
  const items = paramFlowItemList as readonly { object: string; classType?: string }[]
  const at = items.findIndex(({ object, classType = '' }) => !isValueOf(classType, object))
  if (at < 0) return undefined
  const reason = `is not a value of the type ${items[at]?.classType}`
  return { field: `paramFlowItemList[${at}].object`, reason }
}

/** Whether the text is a valid value of the Java type. Clients read all other types as strings. */
function isValueOf(type: string, text: string): boolean {
  const bits = BITS.get(type)
  if (bits !== undefined) {
    return /^[+-]?\d+$/.test(text) && BigInt.asIntN(bits, BigInt(text)) === BigInt(text)
  }
  if (FRACTION.test(type)) return !Number.isNaN(Number(text.trim().replace(/[dDfF]$/, '') || 'x'))
  return type !== 'char' || text !== ''
}
