/**
 * Reads and writes the fact `foreign` of an instance. It consists of a protocol name, a space, and
 * a JSON object with the protocol's fields that no other fact covers. A node of release 0.1.0 drops
 * the fact, and another release may have written it, so a reader must check each field that it
 * reads. No other file depends on this format.
 *
 * @module
 */

import type { Protocol } from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'

export function foreignFact(protocol: Protocol, fields: object): string {
  return `${protocol} ${JSON.stringify(fields)}`
}

export function isForeignOf(protocol: Protocol, fact: string): boolean {
  return fact.startsWith(protocol) && fact.startsWith(' {', protocol.length)
}

/** Decodes the fields in the fact. Returns undefined for an instance of another protocol. */
export function foreignFields(
  protocol: Protocol,
  fact: string,
): Readonly<Record<string, unknown>> | undefined {
  if (!isForeignOf(protocol, fact)) return undefined
  return tryJson(fact.slice(protocol.length + 1)) as Record<string, unknown> | undefined
}

/**
 * A quick test that avoids decoding most facts. If it returns false, no field name starts with
 * `nameStart`.
 */
export function mayHaveField(fact: string, nameStart: string): boolean {
  return fact.includes(nameStart)
}

/**
 * Reads and replaces the string fields with the given names, at any depth, without decoding the
 * fact. Lists read these fields for each instance, and decoding would take several times as long.
 */
export class TextFields {
  readonly #pattern: RegExp

  constructor(names: readonly string[]) {
    // JSON escapes the quotes in a text, so no text can look like a field.
    this.#pattern = new RegExp(String.raw`([{,]"(?:${names.join('|')})":)"((?:[^"\\]|\\.)*)"`, 'g')
  }

  read(fact: string): string[] {
    const values: string[] = []
    // `matchAll` would copy the expression.
    for (let match = this.#pattern.exec(fact); match; match = this.#pattern.exec(fact))
      values.push(unescaped(match[2] ?? ''))
    return values
  }

  /** Returns the fact with other values in these fields. */
  replace(fact: string, change: (value: string) => string): string {
    const field = (_: string, name: string, value: string): string =>
      name + JSON.stringify(change(unescaped(value)))
    return fact.replace(this.#pattern, field)
  }
}

function unescaped(json: string): string {
  return json.includes('\\') ? (JSON.parse(`"${json}"`) as string) : json
}
