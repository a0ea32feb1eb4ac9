/**
 * Finds values of properties that are probably typing mistakes. Unlike a field fault, a doubt does
 * not make a resource incomplete: the node stores the resource and serves it as usual.
 *
 * @module
 */

import { doubtText, paddingDoubt, withoutLookAlikes, type TextDoubt } from '../text/pasted-text.ts'
import type { Resource } from './resource.ts'

type Properties = Resource['properties']
type Check = (value: string) => TextDoubt | undefined
type Spellings = readonly (readonly [typed: RegExp, meant: string])[]

/** Longer values are free text. */
const VALUE_MAX_LENGTH = 256

const UNITS: Spellings = [
  [/毫秒$/, 'ms'],
  [/(?:秒[钟鐘]?|sec(?:ond)?s?)$/i, 's'],
  [/(?:分[钟鐘]?|min(?:ute)?s?)$/i, 'm'],
  [/(?:小?[时時]|hours?)$/i, 'h'],
  [/(?:天|days?)$/i, 'd'],
  [/(?:[周週]|weeks?)$/i, 'w'],
]
const OPERATORS: Spellings = [
  [/≤|=<|小于等于/, '<='],
  [/≥|=>|大于等于/, '>='],
  [/≠|<>|不等于/, '!='],
  [/《|小于/, '<'],
  [/》|大于/, '>'],
  [/^=$|等于/, '=='],
]

/** lodastack inserts the fields of an alarm into a Kapacitor script, so they need its syntax. */
const duration = format(/^\d+(?:ms|[uµsmhdw])$/, 'a duration such as 30s, 5m or 1h', UNITS)
const wholeNumber = format(/^\d+$/, 'a whole number')

/** The checks by `TYPE/PROPERTY`. */
const CHECKS: Readonly<Record<string, Check>> = {
  'alarm/period': duration,
  'alarm/every': duration,
  'alarm/expression': format(
    /^(?:[<>]=?|[=!][=~])$/,
    'a comparison such as <, >= or ==',
    OPERATORS,
  ),
  'alarm/value': format(/^-?(?:\d+\.?\d*|\.\d+)$/, 'a number'),
  'alarm/func': format(/^\w+$/, 'the name of a function, such as mean'),
  'alarm/enable': format(/^(?:true|false)$/, 'true or false'),
  'alarm/level': wholeNumber,
  'alarm/blockstep': wholeNumber,
  'alarm/maxblocktime': wholeNumber,
  'alarm/measurement': lookAlikeDoubt,
  'alarm/alert': lookAlikeDoubt,
  'alarm/groups': lookAlikeDoubt,
  'alarm/groupby': lookAlikeDoubt,
  'alarm/where': lookAlikeDoubt,
  'collect/measurement_type': lookAlikeDoubt,
  'collect/port': wholeNumber,
  'machine/hostname': lookAlikeDoubt,
  'machine/ip': lookAlikeDoubt,
}

/** Checks one value. Without a resource type, as for metadata, only its padding is checked. */
export function propertyDoubt(
  type: string | undefined,
  name: string,
  value: string,
): TextDoubt | undefined {
  if (value === '' || value.length > VALUE_MAX_LENGTH || value.trim().includes('\n'))
    return undefined
  return paddingDoubt(value) ?? CHECKS[`${type ?? ''}/${name}`]?.(value)
}

/** Returns a warning for each doubtful name and value, except for those that `before` already has. */
export function propertyWarnings(
  type: string | undefined,
  properties: Properties,
  before: Properties = {},
): string[] {
  return Object.entries(properties).flatMap(([name, value]) => {
    if (before[name] === value) return []
    const nameDoubt = paddingDoubt(name)
    if (nameDoubt) return doubtText('The name', name, nameDoubt)
    const doubt = propertyDoubt(type, name, value)
    return doubt ? doubtText(name, value, doubt) : []
  })
}

function format(pattern: RegExp, expected: string, spellings: Spellings = []): Check {
  return (value) => {
    if (pattern.test(value)) return undefined
    const plain = withoutLookAlikes(value).replaceAll(' ', '')
    const corrected = spellings.reduce((text, [typed, meant]) => text.replace(typed, meant), plain)
    return {
      reason: `is not ${expected}`,
      suggestion: pattern.test(corrected) ? corrected : undefined,
    }
  }
}

/** Ignores quoted text, such as the strings in a condition. */
function lookAlikeDoubt(value: string): TextDoubt | undefined {
  const suggestion = value.replaceAll(/'[^']*'|"[^"]*"|(\P{ASCII})/gu, (all, unquoted?: string) =>
    unquoted === undefined ? all : withoutLookAlikes(unquoted),
  )
  return suggestion === value
    ? undefined
    : { reason: 'has characters that only look like ASCII', suggestion }
}
