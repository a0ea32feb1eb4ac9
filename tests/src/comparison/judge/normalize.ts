/**
 * Replaces the values that differ between two runs of one version with placeholders.
 *
 * A placeholder keeps the type of its value, and the unit of a time. So a missing field, a number
 * that became a string, and seconds that became milliseconds are still differences.
 *
 * @module
 */

import { isList, isObject, type Answer, type Json } from './answer.ts'
import {
  DOCUMENTS,
  UNORDERED_LISTS,
  VOLATILE_ITEMS,
  VOLATILE_PLACES,
  VOLATILE_TEXTS,
} from './volatile.ts'

export interface RunFacts {
  /** The wall time of the run, in epoch milliseconds. */
  readonly nowMs: number
  /** Texts that only this run has, such as its ports, each with the name of its placeholder. */
  readonly names: ReadonlyMap<string, string>
}

const TIME_WINDOW_MS = 8 * 86_400_000
const UNITS_PER_MS = { s: 0.001, ms: 1, µs: 1_000, ns: 1_000_000 }

/** Returns the answer to a call with placeholders, and with unordered lists sorted. */
export function normalize(call: string, answer: Answer, facts: RunFacts): Answer {
  const appliesHere = (rule: { readonly call?: RegExp }) => rule.call?.test(call) ?? true
  const volatile = VOLATILE_PLACES.filter(appliesHere)
  const omitted = VOLATILE_ITEMS.filter(appliesHere)
  const unordered = UNORDERED_LISTS.filter(appliesHere)

  function visit(place: string, value: Json): Json {
    if (place === 'body' && DOCUMENTS.test(call)) return '<document>'
    if (isList(value)) {
      const isOmitted = (item: Json) =>
        omitted.some((rule) => rule.place.test(place) && rule.item.test(JSON.stringify(item)))
      const items = value
        .filter((item) => !isOmitted(item))
        .map((item) => visit(`${place}[]`, item))
      return unordered.some((rule) => rule.place.test(place)) ? sorted(items) : items
    }
    if (isObject(value)) {
      const fields = Object.entries(value).map(
        ([field, inner]) =>
          [normalizeText(field, facts), visit(`${place}.${field}`, inner)] as const,
      )
      return Object.fromEntries(fields)
    }
    if (typeof value !== 'string' && typeof value !== 'number') return value
    const rule = volatile.find((candidate) => candidate.place.test(place))
    if (rule && value !== '') return `<${typeof value}: ${rule.what}>`
    if (typeof value === 'string') return normalizeText(value, facts)
    // The error codes of Nacos are in the range of the ports of a run.
    return place === 'body.code' ? value : normalizeNumber(value, facts)
  }

  const headers = visit('headers', answer.headers) as Answer['headers']
  return { status: answer.status, headers, body: visit('body', answer.body) }
}

function sorted(items: readonly Json[]): Json[] {
  return items.toSorted((left, right) => JSON.stringify(left).localeCompare(JSON.stringify(right)))
}

function normalizeNumber(value: number, facts: RunFacts): Json {
  const name = nameOfNumber(value, facts)
  return name === undefined ? value : `<number: ${name}>`
}

function normalizeText(text: string, facts: RunFacts): string {
  let result = text
  for (const [known, name] of facts.names) {
    if (/^\d+$/.test(known)) continue
    // A short host name may occur by chance inside a random token.
    const pattern = /^\w+$/.test(known) ? new RegExp(`\\b${known}\\b`, 'g') : known
    result = result.replaceAll(pattern, `<${name}>`)
  }
  for (const { pattern, what } of VOLATILE_TEXTS) result = result.replaceAll(pattern, `<${what}>`)
  return result.replaceAll(/\d{5,}/g, (digits) => {
    const name = nameOfNumber(Number(digits), facts)
    return name === undefined ? digits : `<${name}>`
  })
}

function nameOfNumber(value: number, { nowMs, names }: RunFacts): string | undefined {
  const name = names.get(String(value))
  if (name !== undefined) return name
  for (const [unit, perMs] of Object.entries(UNITS_PER_MS)) {
    if (Math.abs(value / perMs - nowMs) < TIME_WINDOW_MS) return `time in ${unit}`
  }
  return undefined
}
