/**
 * Parses and formats properties of resources, such as `hostname=db-1`.
 *
 * @module
 */

import { faultsText, invalidArgument, machineTimeMsOf, type Resource } from '@rollcall/protocol'
import { timeText } from '../io/output.ts'

type Properties = Readonly<Record<string, string>>

/** Splits at the first `=`. `rule` begins the message of `invalid_argument` for a text without a key. */
export function splitPair(text: string, rule: string): [key: string, value: string] {
  const at = text.indexOf('=')
  if (at > 0) return [text.slice(0, at), text.slice(at + 1)]
  throw invalidArgument(`${rule}, not "${text}".`)
}

export function propertiesOf(pairs: readonly string[]): Properties {
  return Object.fromEntries(pairs.map((pair) => splitPair(pair, 'A property must be name=value')))
}

/** Formats properties on one line, sorted by name. Quotes values that would be ambiguous. */
export function propertiesText(properties: Properties): string {
  const names = Object.keys(properties).sort()
  return names.map((name) => `${name}=${valueText(properties[name] ?? '')}`).join(' ') || '-'
}

/**
 * Formats the properties of a resource. Appends its timestamps as dates and, if the resource is
 * incomplete, what it lacks.
 */
export function contentText({ type, properties, incomplete }: Resource): string {
  const times = Object.entries(properties).flatMap(([name, value]) => {
    const atMs = machineTimeMsOf(type, name, value)
    return atMs === undefined ? [] : ` (${name}: ${timeText(atMs)})`
  })
  const text = propertiesText(properties) + times.join('')
  return incomplete ? `${text} (incomplete: ${faultsText(incomplete)})` : text
}

function valueText(value: string): string {
  return /^[^\s"=]+$/.test(value) ? value : JSON.stringify(value)
}
