/**
 * Parses and formats properties of resources, such as `hostname=db-1`.
 *
 * @module
 */

import { faultsText, invalidArgument, type Resource } from '@rollcall/protocol'

type Properties = Readonly<Record<string, string>>

/** Parses pairs; a value may contain `=`. Throws `invalid_argument`. */
export function propertiesOf(pairs: readonly string[]): Properties {
  const entries = pairs.map((pair): [string, string] => {
    const at = pair.indexOf('=')
    if (at > 0) return [pair.slice(0, at), pair.slice(at + 1)]
    throw invalidArgument(`A property must be name=value, not "${pair}".`)
  })
  return Object.fromEntries(entries)
}

/** Formats properties on one line, sorted by name. Quotes values that would be ambiguous. */
export function propertiesText(properties: Properties): string {
  const names = Object.keys(properties).sort()
  return names.map((name) => `${name}=${valueText(properties[name] ?? '')}`).join(' ') || '-'
}

/** Formats the properties of a resource, and what an incomplete one lacks. */
export function contentText({ properties, incomplete }: Resource): string {
  const text = propertiesText(properties)
  return incomplete ? `${text} (incomplete: ${faultsText(incomplete)})` : text
}

function valueText(value: string): string {
  return /^[^\s"=]+$/.test(value) ? value : JSON.stringify(value)
}
