/**
 * Shared by all kinds of traffic.
 *
 * @module
 */

import { HEADERS } from '@rollcall/protocol'
import { systemClock, type Random } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { jsonOf, type CatalogAnswer, type CatalogClient } from '../../support/catalog-client.ts'
import type { Recorder } from './recorder.ts'

export const LINEARIZABLE = 'consistency=linearizable'
const LOOKED_WITHIN_MS = 30_000

export interface Loaded {
  /** One for each node. */
  readonly clients: readonly CatalogClient[]
  readonly recorder: Recorder
  readonly random: Random
  /** Follows the first part of each key, so that several loads can use one catalog in turn. */
  readonly scope: string
  /** The longest pause of a client between two requests. */
  readonly pauseMaxMs: number
}

/** One kind of traffic. */
export interface Traffic {
  /** Runs until `signal` aborts, despite errors. */
  run(signal: AbortSignal): Promise<void>
  /** Reads the final state after the last repair. */
  close(): Promise<void>
}

/** Returns a random client. */
export function anyOf({ clients, random }: Loaded): CatalogClient {
  const client = clients[Math.floor(random() * clients.length)]
  if (!client) throw new Error('There are no clients.')
  return client
}

/** Waits for a random time. Returns whether to continue. */
export function pause({ random, pauseMaxMs }: Loaded, signal: AbortSignal): Promise<boolean> {
  return systemClock.sleep(1 + random() * pauseMaxMs, signal)
}

/** Returns the revision of a read. */
export function revisionOf(answer: CatalogAnswer): number {
  return Number(answer.headers[HEADERS.revision])
}

/** Returns undefined if the read failed. */
export async function served(
  ask: Promise<CatalogAnswer>,
  recorder: Recorder,
): Promise<CatalogAnswer | undefined> {
  const answer = await ask.catch(() => undefined)
  if (!answer || answer.status === 503 || answer.status === 504) return undefined
  if (answer.status === 200 || answer.status === 404) return answer
  recorder.problems.push(`a read failed with ${answer.status}: ${JSON.stringify(jsonOf(answer))}`)
  return undefined
}

/** Retries the final read, without which the checks cannot detect lost writes. */
export async function lastLook(look: () => Promise<unknown>): Promise<void> {
  await until('the final read succeeds', look, { withinMs: LOOKED_WITHIN_MS })
}
