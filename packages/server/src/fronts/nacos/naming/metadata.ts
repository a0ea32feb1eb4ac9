/**
 * Reads the metadata and the weight of an instance, and the metadata keys that have a special
 * meaning.
 *
 * @module
 */

import { LIMITS, NACOS_BEAT_KEYS, NACOS_WEIGHT_MAX } from '@rollcall/protocol'
import { fault, isAbsent, numberIn, objectIn } from '../values.ts'

export type Metadata = Readonly<Record<string, string>>

export interface Beats {
  readonly intervalMs: number
  readonly ttlMs: number
}

const USUAL_BEATS: Beats = { intervalMs: 5_000, ttlMs: 15_000 }
const NONE: Metadata = Object.freeze({})

/**
 * Reads metadata from an object, a JSON string or a list such as `a=1,b=2`. Throws
 * `invalid_argument`.
 */
export function metadataIn(value: unknown): Metadata {
  if (isAbsent(value) || value === 'null') return NONE
  const isList = typeof value === 'string' && !value.trimStart().startsWith('{')
  const pairs = isList
    ? Object.fromEntries(value.split(',').map(pairIn))
    : objectIn('metadata', value)
  if (Object.hasOwn(pairs, '__proto__')) throw fault('metadata', 'must not have the key __proto__')
  if (Object.values(pairs).every((one) => typeof one === 'string')) return pairs as Metadata
  const texts: Record<string, string> = {}
  for (const [key, one] of Object.entries(pairs)) {
    if (one === null) continue
    if (typeof one === 'object') throw fault('metadata', 'must have strings as values')
    texts[key] = typeof one === 'string' ? one : JSON.stringify(one)
  }
  return texts
}

/** Reads a weight, if there is one. Throws `invalid_argument`. */
export function weightIn(value: unknown): number | undefined {
  const weight = numberIn('weight', value)
  if (weight === undefined || (weight >= 0 && weight <= NACOS_WEIGHT_MAX)) return weight
  throw fault('weight', `must be from 0 to ${NACOS_WEIGHT_MAX}`)
}

/**
 * Returns the heartbeat interval and the ttl that the metadata sets. An instance expires when Nacos
 * would stop reporting it as healthy.
 */
export function beatsOf(metadata: Metadata): Beats {
  if (
    (metadata[NACOS_BEAT_KEYS.interval] ??
      metadata[NACOS_BEAT_KEYS.timeout] ??
      metadata[NACOS_BEAT_KEYS.delete]) === undefined
  ) {
    return USUAL_BEATS
  }
  const intervalMs = timeIn(metadata[NACOS_BEAT_KEYS.interval]) ?? USUAL_BEATS.intervalMs
  const timeoutMs = timeIn(metadata[NACOS_BEAT_KEYS.timeout]) ?? USUAL_BEATS.ttlMs
  const wantedMs = Math.min(timeoutMs, timeIn(metadata[NACOS_BEAT_KEYS.delete]) ?? timeoutMs)
  const ttlMs = Math.min(Math.max(wantedMs, 2 * intervalMs, LIMITS.ttlMinMs), LIMITS.ttlMaxMs)
  return { intervalMs: Math.min(intervalMs, ttlMs / 2), ttlMs }
}

function timeIn(text: string = ''): number | undefined {
  return /^[1-9]\d{0,11}$/.test(text) ? Number(text) : undefined
}

function pairIn(text: string): [string, string] {
  const at = text.indexOf('=')
  if (at < 1) throw fault('metadata', 'must be a JSON object, or pairs like a=1,b=2')
  return [text.slice(0, at), text.slice(at + 1)]
}
