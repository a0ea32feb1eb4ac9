/**
 * What the form of a rule shows and saves. A draft has only the typed texts, so all other fields of
 * the rule stay as they are.
 *
 * @module
 */

import {
  appliesTo,
  SENTINEL_RULE_FIELDS,
  type SentinelField,
  type SentinelFields,
  type SentinelRule,
  type SentinelRuleKind,
} from '@rollcall/protocol'

/** Texts by the `key` of their field. */
export type FormValues = Readonly<Record<string, string>>

export interface FormField extends SentinelField {
  /** Such as `clusterConfig.flowId`. */
  readonly path: string
  /** The path and the label, since a choice may change the unit of a field. */
  readonly key: string
  readonly text: string
  /** Stored from 0 to 1, and shown in percent. */
  readonly isShare?: boolean
}

export interface RuleDraft {
  readonly kind: SentinelRuleKind
  readonly rule: SentinelRule
  readonly typed: FormValues
}

/** A value of a parameter with a limit of its own. */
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
/** The `count` of a circuit breaker, by its `grade`. */
const THRESHOLDS: readonly Partial<FormField>[] = [
  { label: 'Slow means above (ms)', meaning: '' },
  { label: 'Errors (%)', ...SHARE },
  { label: 'Errors', meaning: '' },
]
/** Where the form differs from Sentinel's format. */
const CHANGES: Readonly<Record<string, Partial<FormField>>> = {
  'degrade slowRatioThreshold': { label: 'Slow calls (%)', ...SHARE },
  'system highestCpuUsage': { label: 'CPU usage (%)', ...SHARE },
  'authority limitApp': { meaning: 'Separated by commas.' },
}
/** The default of a system rule's thresholds, for which the field is empty. */
export const NO_LIMIT = -1

export function percent(share: number): number {
  return Number((share * 100).toPrecision(12))
}

/** Returns the fields that have an effect with the typed choices, and the rule with their values. */
export function ruleForm(draft: RuleDraft): { fields: FormField[]; rule: SentinelRule } {
  const { kind, typed } = draft
  const fields: FormField[] = []
  const walk = (table: SentinelFields, stored: SentinelRule, prefix: string): SentinelRule => {
    const edited = { ...stored }
    for (const [name, own] of Object.entries(table)) {
      if (!isEditable(name, own) || !appliesTo(own, edited, table)) continue
      const path = prefix + name
      if (own.fields) {
        // An optional object has a switch.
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

/** Replaces the rule at `index`, or adds one if there is none. */
export function withRule(
  rules: readonly SentinelRule[],
  index: number,
  rule: SentinelRule,
): SentinelRule[] {
  return index < 0 ? [...rules, rule] : rules.with(index, rule)
}

/**
 * Finds the rule `before[index]` in a later list: unchanged, or as the only changed rule of its
 * resource. Returns -1 if it is gone, or if that is unclear.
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

/** Finds the flow rule for all calls a second of a resource, which a second one could not raise. */
export function limitIndex(rules: readonly SentinelRule[], resource: unknown): number {
  return rules.findIndex(
    ({ limitApp = 'default', grade = 1, strategy = 0, regex = false, ...rule }) =>
      rule['resource'] === resource && limitApp === 'default' && grade === 1 && !strategy && !regex,
  )
}

/** The node names a refused field as Sentinel does: `body.rules[0].count`. */
export function labelAt(refused: string, fields: readonly FormField[]): string | undefined {
  const path = refused.replace(/^body\.rules\[\d+\]\.?/, '')
  const [, list, item] = /^(\w+)\[(\d+)\]/.exec(path) ?? []
  if (item) return `${list === 'predicateItems' ? 'Path' : 'Exception'} ${Number(item) + 1}`
  return path === '' ? 'This rule' : fields.find((field) => field.path === path)?.label
}

/** Equal for equal rules, whatever the order of their fields. */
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

/** The name of an API group is a resource too. Empty for a system rule. */
export function resourceOf({ apiName, resource = apiName }: SentinelRule): string {
  return typeof resource === 'string' ? resource : ''
}

/** The rare texts and the id have no effect, and the list has its own inputs. */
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
  // As a number, it would lose digits.
  return type === 'long' && !Number.isSafeInteger(Number(text)) ? text : Number(text)
}

/** Sentinel would take a space as a part of a name. */
function unspaced(names: string): string {
  return names
    .split(',')
    .map((name) => name.trim())
    .join(',')
}
