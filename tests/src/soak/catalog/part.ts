/**
 * Common types of the parts of the catalog's load.
 *
 * @module
 */

import { API_BASE, HEADERS } from '@rollcall/protocol'
import type { Random } from '@rollcall/runtime'
import { headerIn } from '../../../../bench/src/drivers/connections/response-reader.ts'
import type { Tally } from '../tally.ts'
import type { Outcome } from './client.ts'

/** The start of the name of every key. */
export const PREFIX = 'soak/'

export interface Soaked {
  readonly url: string
  readonly random: Random
  readonly tally: Tally
  /** The revisions of acknowledged writes since the last check of the watchers. */
  readonly acknowledged: Set<number>
}

/** Monotonic milliseconds. */
export interface Restart {
  readonly diedAtMs: number
  readonly startedAtMs: number
  readonly readyAtMs: number
}

/** One kind of client, with its checks. */
export interface Part {
  /** Loads the node until `signal` aborts. The node may be killed in the meantime. */
  load(signal: AbortSignal): Promise<void>
  /** Compares the content of the node with the acknowledged writes. There are no writes in the meantime. */
  check(): Promise<void>
  restarted?(restart: Restart): void
}

export function kvUrl(key: string, query = ''): string {
  return `${API_BASE}/kv/${key}${query}`
}

/** Records an acknowledged write with the revision of its answer. */
export function acknowledge({ tally, acknowledged }: Soaked, what: string, head: string): void {
  tally.count(what)
  const revision = Number(headerIn(head, HEADERS.revision))
  if (Number.isSafeInteger(revision) && revision > 0) acknowledged.add(revision)
  else tally.problem(`${what} were acknowledged without a revision:\n${head}`)
}

/** Records an unexpected answer. */
export function unexpected({ tally }: Soaked, what: string, outcome: Outcome): void {
  const text = outcome.kind === 'answered' ? `${outcome.status} ${outcome.text}` : outcome.kind
  tally.problem(`${what}: ${text.slice(0, 300)}`)
}

/** Returns a random integer from 0 to `limit` - 1. */
export function below(limit: number, random: Random): number {
  return Math.floor(random() * limit)
}
