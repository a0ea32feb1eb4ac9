/**
 * What `rollcall sentinel metrics --since` asks for, and how it shows the changes of rules.
 *
 * @module
 */

import type { Sentinel } from '@rollcall/client'
import { hasCode, RegistryError, type SentinelHistory } from '@rollcall/protocol'
import { pause, systemClock } from '@rollcall/runtime'
import type { CommandContext } from '../../context.ts'

type Query = Parameters<Sentinel['metricsHistory']>[1]

/** Enough for a node to read a full folder. */
const WAIT_MS = 300_000
/** The node holds each request for some seconds itself. */
const POLL_MS = 100
const NAMES_SHOWN = 5

/** Asks until the sums are whole. Sets the exit code 1 if they are not after some minutes. */
export async function wholeHistory(
  sentinel: Sentinel,
  { app, query }: { readonly app: string; readonly query: Query },
  { warn, exitWith }: CommandContext,
): Promise<SentinelHistory> {
  const ask = (): Promise<SentinelHistory> =>
    sentinel.metricsHistory(app, query).catch(explainNoHistory)
  const endsAtMs = systemClock.monotonicMs() + WAIT_MS
  let answer = await ask()
  if (answer.source === 'none') {
    const message =
      'The node has no source for --since. Run "rollcall sentinel fetch --store DIR" and start the node with --sentinel-store DIR, or use --remote-write URL and --sentinel-query URL.'
    throw new RegistryError('precondition_failed', message)
  }
  if (answer.incomplete !== undefined) warn(`${answer.incomplete} Waiting for the whole sums.`)
  while (answer.incomplete !== undefined && systemClock.monotonicMs() < endsAtMs) {
    await pause(systemClock, POLL_MS)
    answer = await ask()
  }
  if (answer.incomplete !== undefined) {
    warn(`The sums are not whole. ${answer.incomplete} Run the command again.`)
    exitWith(1)
  }
  return answer
}

export function changeText(change: SentinelHistory['changes'][number]): string {
  const { kind, revision, principal, resources } = change
  const more = resources.length > NAMES_SHOWN ? ` and ${resources.length - NAMES_SHOWN} more` : ''
  const names = resources.length === 0 ? '' : ` of ${resources.slice(0, NAMES_SHOWN).join(', ')}`
  const by = principal === undefined ? '' : ` by ${principal}`
  return `${kind} rules${names}${more}, revision ${revision}${by}`
}

function explainNoHistory(error: unknown): never {
  if (!hasCode(error, 'route_not_found')) throw error
  const message =
    'This node runs a release before 0.5.0, which has only the last five minutes. Omit --since, upgrade the node, or name a newer one in --server.'
  throw new RegistryError('precondition_failed', message)
}
