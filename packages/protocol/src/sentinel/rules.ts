/**
 * Checks Sentinel's rules. A client answers "success" for any list, and then ignores invalid rules
 * and unknown fields, so they are refused here.
 *
 * @module
 */

import { invalidArgument, limitExceeded, type RegistryError } from '../errors.ts'
import { isObject } from '../text/mismatch.ts'
import { closest, shortened } from '../text/words.ts'
import { conflictsIn, faultOf } from './faults.ts'
import {
  appliesTo,
  SENTINEL_RULE_FIELDS,
  type SentinelField,
  type SentinelFields,
} from './fields.ts'
import { withoutOtherKinds } from './other-kinds.ts'
import { isGatewayKind, type SentinelRule, type SentinelRuleKind } from './sentinel.ts'

const RULES_MAX = 10_000
/** Resources can be SQL statements, or signatures of methods. */
const TEXT_MAX = 16_384

/** The fields that Sentinel's own dashboard adds. It also adds its own number as `id`. */
const OF_DASHBOARD = ['app', 'ip', 'port', 'gmtCreate', 'gmtModified']
/** The state of a circuit breaker, which clients before 1.8 report with its rule. */
const OF_STATE = ['passCount', 'cut']
/** The original dashboard before 1.6.3 has another name for this field. */
const RENAMED = new Map([['avgLoad', 'highestSystemLoad']])
/** The length in seconds of each `intervalUnit` of Sentinel's own dashboard. */
const UNITS_SEC = [1, 60, 3_600, 86_400]

const DECIMAL = /^-?\d+(?:\.\d+)?$/
const INT_MAX = 2 ** 31 - 1
const FORMS = {
  text: 'a text',
  number: 'a number',
  int: `a whole number up to ${INT_MAX}`,
  long: 'a whole number, in quotes if it is above 2^53',
  boolean: 'true or false',
  object: 'an object',
  list: 'a list',
}

/** A part of a rule. */
interface Place {
  readonly index: number
  /** Such as `clusterConfig.flowId`; empty for the rule. */
  readonly path: string
  /** False inside a field that has no effect. */
  readonly applies: boolean
}

/**
 * Returns the rules as they are stored: with the fields in one order, numbers as numbers, and without
 * nulls, the additions of the original dashboard and `ignoredSentinelFields`. Throws
 * `invalid_argument` with `index` and `field` in its details, or `limit_exceeded`.
 */
export function readSentinelRules(
  kind: SentinelRuleKind,
  given: readonly unknown[],
): SentinelRule[] {
  if (given.length > RULES_MAX) throw limitExceeded('Sentinel rules', RULES_MAX, given.length)
  const conflictOf = conflictsIn(kind)
  return given.map((one, index) => {
    const place = { index, path: '', applies: true }
    const { rule: plain } = withoutOtherKinds(kind, unwrapped(one, place))
    const fields = isGatewayKind(kind) && isObject(plain) ? ofGateway(plain, place) : plain
    const rule = readObject(SENTINEL_RULE_FIELDS[kind], fields, place)
    const fault = faultOf(kind, rule) ?? conflictOf(rule, index)
    if (fault) throw refused(inside(place, fault.field), fault.reason)
    return rule
  })
}

/** Returns the fields of other kinds that `readSentinelRules` drops from a rule that it accepts. */
export function ignoredSentinelFields(kind: SentinelRuleKind, given: unknown): readonly string[] {
  return withoutOtherKinds(kind, unwrapped(given, { index: 0, path: '', applies: true })).dropped
}

/**
 * Normalizes a gateway rule. Drops `index`, which a gateway adds, and `id`, which gateway rules do
 * not have. Converts the period from the format of Sentinel's own dashboard, which a gateway would
 * ignore.
 */
function ofGateway(given: SentinelRule, place: Place): SentinelRule {
  const { paramItem, interval, intervalUnit = 0, ...others } = given
  const item = isObject(paramItem) ? { ...paramItem, index: null } : (paramItem ?? null)
  const rule = { ...others, id: null, paramItem: item }
  if (interval === undefined) return rule
  const unitSec = UNITS_SEC[Number(converted('int', intervalUnit))]
  if (unitSec === undefined) {
    const form = '0 (seconds), 1 (minutes), 2 (hours) or 3 (days)'
    throw wrong(inside(place, 'intervalUnit'), form, intervalUnit)
  }
  const at = inside(place, 'interval')
  const intervalSec = unitSec * Number(readValue({ type: 'int', label: '', min: 1 }, interval, at))
  if (converted('long', others['intervalSec'] ?? intervalSec) !== intervalSec) {
    throw refused(at, 'gives another period than "intervalSec"; remove one of them')
  }
  return { ...rule, intervalSec }
}

/** The original dashboard wraps some kinds in `rule`, and may repeat their fields beside it. */
function unwrapped(given: unknown, place: Place): unknown {
  if (!isObject(given)) return given
  const { rule, ...outer } = given
  const isExported = isObject(rule) || OF_DASHBOARD.some((name) => name in outer)
  const dropped = [...OF_DASHBOARD, ...OF_STATE, ...(isExported ? ['id'] : [])]
  const fields = new Map<string, unknown>()
  for (const [name, value] of Object.entries(isObject(rule) ? outer : given)) {
    if (value !== null && !dropped.includes(name)) fields.set(RENAMED.get(name) ?? name, value)
  }
  for (const [name, value] of Object.entries(isObject(rule) ? rule : {})) {
    if (value === null) continue
    const beside = fields.get(name) ?? value
    if (typeof value !== 'object' && beside !== value) {
      throw refused(inside(place, name), 'has another value inside "rule"; remove one of them')
    }
    fields.set(name, value)
  }
  return Object.fromEntries(fields)
}

function readObject(fields: SentinelFields, given: unknown, place: Place): SentinelRule {
  if (!isObject(given)) throw wrong(place, FORMS.object, given)
  for (const name of Object.keys(given)) {
    if (Object.hasOwn(fields, name) || given[name] === null) continue
    throw refused(inside(place, shortened(name)), `is unknown; ${hintFor(name, fields)}`)
  }
  const read: Record<string, unknown> = {}
  for (const [name, field] of Object.entries(fields)) {
    const value = given[name] ?? undefined
    if (value === undefined && !field.isRequired) continue
    // The fields that `when` names come earlier in the table.
    const at = inside(place, name, appliesTo(field, read, fields))
    if (value !== undefined) read[name] = readValue(field, value, at)
    else if (at.applies) {
      throw refused(at, `is missing; it must be ${formOf(field)}`)
    }
  }
  return read
}

function readValue(field: SentinelField, given: unknown, place: Place): unknown {
  const { type, fields = {} } = field
  if (type === 'object') return readObject(fields, given, place)
  if (type === 'list' && Array.isArray(given)) {
    return given.map((item, at) =>
      readObject(fields, item, { ...place, path: `${place.path}[${at}]` }),
    )
  }
  const value = converted(type, given)
  if (value === undefined) throw wrong(place, FORMS[type], given)
  if (typeof value === 'string' && value.length > TEXT_MAX) {
    throw wrong(place, `a text of at most ${TEXT_MAX} characters`, given)
  }
  const isChecked = place.applies || field.choices !== undefined
  if (isChecked && !isInBounds(field, value, place)) throw wrong(place, formOf(field), given)
  return value
}

/**
 * Converts a value like the clients' parser: numbers and booleans may be quoted, and strings may be
 * given as numbers or booleans.
 */
function converted(
  type: SentinelField['type'],
  given: unknown,
): string | number | boolean | undefined {
  if (typeof given !== 'string' && typeof given !== 'number' && typeof given !== 'boolean') {
    return undefined
  }
  const text = String(given)
  if (type === 'text')
    return typeof given === 'number' && Math.abs(given) >= 2 ** 53 ? undefined : text
  if (type === 'boolean') return /^(?:true|false)$/i.test(text) ? /^t/i.test(text) : undefined
  if (type === 'list' || !(typeof given === 'number' || DECIMAL.test(text))) return undefined
  const number = Number(text)
  if (type === 'number') return Number.isFinite(number) ? number : undefined
  if (Number.isSafeInteger(number)) {
    return type === 'long' || Math.abs(number) <= INT_MAX ? number : undefined
  }
  // Without quotes, such a number has already lost digits.
  const isLong = type === 'long' && typeof given === 'string' && /^\d{1,19}$/.test(text)
  return isLong && BigInt(text) < 2n ** 63n ? String(BigInt(text)) : undefined
}

function isInBounds(
  field: SentinelField,
  value: string | number | boolean,
  { path }: Place,
): boolean {
  const { type, isRequired = false, choices, min = -Infinity, max = Infinity } = field
  // An argument can be an empty text.
  if (type === 'text') return !isRequired || path.endsWith('.object') || String(value).trim() !== ''
  return choices ? Number(value) in choices : Number(value) >= min && Number(value) <= max
}

function formOf({ type, choices, min, max }: SentinelField): string {
  if (choices) {
    return Object.entries(choices)
      .map(([value, meaning]) => `${value} (${meaning})`)
      .join(' or ')
  }
  if (type === 'text') return 'a text that is not blank'
  const form = type === 'int' || type === 'long' ? 'a whole number' : FORMS[type]
  if (min === undefined) return max === undefined ? form : `${form} up to ${max}`
  return max === undefined ? `${form} of at least ${min}` : `${form} from ${min} to ${max}`
}

function hintFor(name: string, fields: SentinelFields): string {
  const known = Object.keys(fields)
  const owners = Object.entries(SENTINEL_RULE_FIELDS).filter(([, of]) => Object.hasOwn(of, name))
  const kinds = owners
    .map(([kind]) => kind)
    .join(', ')
    .replace(/, (?=\w+$)/, ' and ')
  if (kinds !== '' && ('resource' in fields || 'apiName' in fields)) {
    return `it belongs to ${kinds} rules. Remove it, or store the list as the right kind`
  }
  const meant = closest(shortened(name), known)
  return meant === undefined ? `the fields are ${known.join(', ')}` : `you may mean "${meant}"`
}

function inside({ index, path, applies }: Place, name: string, alsoApplies = true): Place {
  return { index, path: path === '' ? name : `${path}.${name}`, applies: applies && alsoApplies }
}

function wrong(place: Place, form: string, given: unknown): RegistryError {
  const whole = Array.isArray(given) ? FORMS.list : FORMS.object
  const isWhole = typeof given === 'object' && given !== null
  const shown = isWhole
    ? whole
    : JSON.stringify(typeof given === 'string' ? shortened(given) : given)
  return refused(place, `must be ${form}, not ${shown}`)
}

function refused({ index, path }: Place, reason: string): RegistryError {
  const subject = path === '' ? '' : `: ${JSON.stringify(path)}`
  const field = `body.rules[${index}]${path === '' ? '' : `.${path}`}`
  return invalidArgument(`Rule ${index + 1}${subject} ${reason}.`, { field, index, reason })
}
