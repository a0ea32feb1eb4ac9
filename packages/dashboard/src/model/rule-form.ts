/**
 * Computes what the form of a Sentinel rule shows and saves. A draft holds only the texts that the
 * user has typed, so all other fields of the rule stay unchanged.
 *
 * @module
 */

import {
  appliesTo,
  SENTINEL_RULE_FIELDS,
  sentinelNameWarnings,
  type SentinelField,
  type SentinelFields,
  type SentinelRule,
  type SentinelRuleKind,
  type SentinelRules,
} from '@rollcall/protocol'

/** Texts by the `key` of their field. */
export type FormValues = Readonly<Record<string, string>>

export interface FormField extends SentinelField {
  /** The path of the field within the rule, such as `clusterConfig.flowId`. */
  readonly path: string
  /**
   * Identifies the field in `FormValues`. It consists of the path and the label, because a choice
   * in the form may change the unit of a field.
   */
  readonly key: string
  readonly text: string
  /** True if the value is stored as a fraction from 0 to 1, and shown as a percentage. */
  readonly isShare?: boolean
}

export interface RuleDraft {
  readonly kind: SentinelRuleKind
  readonly rule: SentinelRule
  readonly typed: FormValues
}

/** An exception in a parameter rule: a parameter value that has its own limit. */
export interface ParamItem {
  readonly object?: string
  readonly classType?: string
  readonly count?: number | undefined
}

/** A path of an API group. */
export interface PathItem {
  readonly pattern?: string
  readonly matchStrategy?: number
}

const SHARE = { isShare: true, min: 0, max: 100, meaning: '' }
/** How the form shows the `count` of a circuit breaker, indexed by the breaker's `grade`. */
const THRESHOLDS: readonly Partial<FormField>[] = [
  { label: 'Slow means above (ms)', meaning: '' },
  { label: 'Errors (%)', ...SHARE },
  { label: 'Errors', meaning: '' },
]
/** The fields that the form presents differently from Sentinel's format, by kind and field name. */
const CHANGES: Readonly<Record<string, Partial<FormField>>> = {
  'degrade slowRatioThreshold': { label: 'Slow calls (%)', ...SHARE },
  'system highestCpuUsage': { label: 'CPU usage (%)', ...SHARE },
  'authority limitApp': { meaning: 'Separated by commas.' },
}
/** The default of a system rule's thresholds. The form shows it as an empty field. */
export const NO_LIMIT = -1

export function percent(share: number): number {
  return Number((share * 100).toPrecision(12))
}

/**
 * Returns the fields that apply with the user's current choices, and the rule with the typed
 * values.
 */
export function ruleForm(draft: RuleDraft): { fields: FormField[]; rule: SentinelRule } {
  const { kind, typed } = draft
  const fields: FormField[] = []
  const walk = (table: SentinelFields, stored: SentinelRule, prefix: string): SentinelRule => {
    const edited = { ...stored }
    for (const [name, own] of Object.entries(table)) {
      if (!isEditable(name, own) || !appliesTo(own, edited, table)) continue
      const path = prefix + name
      if (own.fields) {
        // An optional nested object gets a yes/no field that turns it on or off.
        const text = typed[path] ?? String(own.isRequired ?? stored[name] !== undefined)
        if (!own.isRequired) fields.push({ ...own, type: 'boolean', path, key: path, text })
        const inner = (stored[name] ?? {}) as SentinelRule
        edited[name] = text === 'true' ? walk(own.fields, inner, `${path}.`) : undefined
        continue
      }
      const isThreshold = kind === 'degrade' && name === 'count'
      const grade = Number(edited['grade'] ?? 0)
      const field = {
        ...own,
        ...(isThreshold ? THRESHOLDS[grade] : CHANGES[`${kind} ${name}`]),
        isRare: prefix === 'clusterConfig.' || own.isRare === true,
      }
      const key = `${path} ${field.label}`
      const hasOtherUnit = isThreshold && grade !== (stored['grade'] ?? 0)
      const text = typed[key] ?? inputText(field, hasOtherUnit ? undefined : stored[name])
      if (key in typed) edited[name] = storedValue(field, text)
      if (key in typed && kind === 'authority' && name === 'limitApp') edited[name] = unspaced(text)
      fields.push({ ...field, path, key, text })
    }
    return edited
  }
  return { rule: walk(SENTINEL_RULE_FIELDS[kind], draft.rule, ''), fields }
}

/** Replaces the rule at `index` with `saved`, or appends `saved` if `index` is negative. */
export function withRule(
  rules: readonly SentinelRule[],
  index: number,
  ...saved: readonly SentinelRule[]
): SentinelRule[] {
  return index < 0 ? [...rules, ...saved] : rules.toSpliced(index, 1, ...saved)
}

/**
 * Splits a flow rule that names several callers into one rule for each. A rule in cluster mode is
 * not split, because each copy would need its own id at the token server.
 */
export function rulesPerCaller(kind: SentinelRuleKind, rule: SentinelRule): SentinelRule[] {
  const warning = sentinelNameWarnings(kind, rule).find(({ field }) => field === 'limitApp')
  const callers = warning?.corrections ?? []
  if (callers.length < 2 || rule['clusterMode'] === true) return [rule]
  return callers.map((limitApp) => ({ ...rule, limitApp }))
}

/**
 * Returns the index of the rule `before[index]` in the newer list `after`. The rule is found if it
 * is unchanged, or if it is the only changed rule of its resource. Returns -1 if the rule is gone
 * or the match is ambiguous.
 */
export function laterIndex(
  before: readonly SentinelRule[],
  index: number,
  after: readonly SentinelRule[],
): number {
  const rule = before[index]
  if (!rule) return -1
  const same = after.map(ruleText).indexOf(ruleText(rule))
  if (same >= 0) return same
  const onlyIn = (one: readonly SentinelRule[], other: readonly SentinelRule[]): SentinelRule[] => {
    const known = new Set(other.map(ruleText))
    return one.filter((each) => resourceOf(each) === resourceOf(rule) && !known.has(ruleText(each)))
  }
  const [added, ...more] = onlyIn(after, before)
  const isClear = added && more.length === 0 && onlyIn(before, after).length === 1
  return isClear ? after.indexOf(added) : -1
}

/**
 * Returns the index of the rule that the button of a resource edits, or -1. Adding a second rule
 * would not relax the first. Among flow rules, it is the one that limits all calls per second.
 */
export function mainRuleIndex(
  { kind, rules }: Pick<SentinelRules, 'kind' | 'rules'>,
  resource: unknown,
): number {
  if (kind !== 'flow')
    return rules.findIndex((rule) => rule['resource'] === resource && !rule['regex'])
  return rules.findIndex(
    ({ limitApp = 'default', grade = 1, strategy = 0, regex = false, ...rule }) =>
      rule['resource'] === resource && limitApp === 'default' && grade === 1 && !strategy && !regex,
  )
}

/**
 * Returns the form's label for a field that the node has refused. The node uses Sentinel's field
 * names, as in `body.rules[0].count`.
 */
export function labelAt(refused: string, fields: readonly FormField[]): string | undefined {
  const path = refused.replace(/^body\.rules\[\d+\]\.?/, '')
  const [, list, item] = /^(\w+)\[(\d+)\]/.exec(path) ?? []
  if (item) return `${list === 'predicateItems' ? 'Path' : 'Exception'} ${Number(item) + 1}`
  return path === '' ? 'This rule' : fields.find((field) => field.path === path)?.label
}

/** Serialises a rule so that equal rules give equal texts, whatever the order of their fields. */
export function ruleText(rule: SentinelRule): string {
  const sorted = Object.entries(rule).sort(([left], [right]) => (left < right ? -1 : 1))
  return JSON.stringify(Object.fromEntries(sorted))
}

export function itemsOf({ paramFlowItemList: items }: SentinelRule): readonly ParamItem[] {
  return Array.isArray(items) ? (items as ParamItem[]) : []
}

export function pathsOf({ predicateItems: paths }: SentinelRule): readonly PathItem[] {
  return Array.isArray(paths) ? (paths as PathItem[]) : []
}

/** Returns the resource of a rule, or the name of an API group. Empty for a system rule. */
export function resourceOf({ apiName, resource = apiName }: SentinelRule): string {
  return typeof resource === 'string' ? resource : ''
}

/**
 * The form omits the id and the rare text fields, which have no effect, and lists, which have their
 * own inputs.
 */
function isEditable(name: string, { type, isRare }: SentinelField): boolean {
  return name !== 'id' && type !== 'list' && !(type === 'text' && isRare)
}

function inputText(field: SentinelField & Partial<FormField>, stored: unknown): string {
  const value = (stored ?? field.default) as SentinelField['default']
  if (value === undefined || (field.default === NO_LIMIT && Number(value) < 0)) return ''
  return String(field.isShare ? percent(Number(value)) : value)
}

function storedValue({ type, isShare }: Partial<FormField>, text: string): unknown {
  if (text === '') return undefined
  if (type === 'text') return text
  if (type === 'boolean') return text === 'true'
  if (isShare) return Number((Number(text) / 100).toPrecision(12))
  // A long value outside the safe integer range stays a string, because a number would lose digits.
  return type === 'long' && !Number.isSafeInteger(Number(text)) ? text : Number(text)
}

/** Trims each name in a comma-separated list. Sentinel would treat a space as part of the name. */
function unspaced(names: string): string {
  return names
    .split(',')
    .map((name) => name.trim())
    .join(',')
}
