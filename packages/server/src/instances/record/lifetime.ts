/**
 * Compares the processes of a client: an old process must not overwrite the data of its successor.
 *
 * @module
 */

import { RegistryError, invalidArgument } from '@rollcall/protocol/errors'
import { LIMITS } from '@rollcall/protocol'
import type { InstanceRef } from './instance-key.ts'
import { displacementOf } from './displacement.ts'
import type { Facts } from './facts.ts'
import { isReleased, type Life, type LiveRecord } from './record.ts'
import { compareStamps, isProcessStart, lifetimeOf, processStartOf, type Stamp } from './stamp.ts'

/**
 * A client without a process start counts as the same process if it registers again within this
 * time after its eviction.
 */
const RETURN_MS = 60_000

/**
 * How the process start of a request compares with the registered lifetime. `none` means that the
 * request has no process start.
 */
export type ProcessOrder = 'none' | 'older' | 'same' | 'newer'

export function compareProcess(
  processStartMs: number | undefined,
  life: Life | null,
): ProcessOrder {
  if (processStartMs === undefined) return 'none'
  if (life === null) return 'newer'
  const order = compareStamps(lifetimeOf(processStartMs), life.lifetime)
  if (order === 0) return 'same'
  return order < 0 ? 'older' : 'newer'
}

interface ProcessFacts {
  readonly lifetime: Stamp | undefined
  readonly facts: Facts
}

/**
 * Whether a registration comes from the same process as the earlier registration, as far as a node
 * can tell.
 */
export function isSameProcess(
  { lifetime, facts }: ProcessFacts,
  { life, content }: Pick<LiveRecord, 'life' | 'content'>,
  wallMs: number,
): boolean {
  const hasClosed = isReleased(life) && life.principal === undefined
  if (life.cancelled && !hasClosed) return false
  if (!lifetime || !isProcessStart(lifetime))
    return !life.evicted || wallMs - life.tombAtMs <= RETURN_MS
  // An agent sends its own process start, not the program's, and a new agent takes over programs
  // that are still running. So compare the program's pid.
  const pid = agentPidOf(facts)
  if (pid !== undefined && pid === content.metadata['pid']) return true
  return compareStamps(lifetime, content.lifetime) === 0
}

/**
 * Whether a registration that passes `isSameProcess` may still bring the values of a new release of
 * the program. A client without a process start can restart unnoticed, and an agent keeps its process
 * start when a program restarts.
 */
export function mayBeNewRelease({ lifetime, facts }: ProcessFacts, before: Facts): boolean {
  // An equal checksum proves that the client has repeated its values. Comparing the values can
  // mislead, since a node of release 0.4.0 stores an operator's values as if the client had sent
  // them.
  if (facts.connection !== 0) return facts.connection !== before.connection
  return !lifetime || !isProcessStart(lifetime) || agentPidOf(facts) !== agentPidOf(before)
}

function agentPidOf({ tags, metadata }: Facts): string | undefined {
  return tags.includes('agent') ? metadata['pid'] : undefined
}

/** Rejects a number that cannot be the start time of a client process. */
export function checkProcessStart(processStartMs: number | undefined): void {
  if (processStartMs === undefined || processStartMs >= LIMITS.sessionMin) return
  const message = 'session must be the start time of the client process in epoch milliseconds.'
  throw invalidArgument(message, { field: 'session', session: processStartMs })
}

/**
 * Rejects a new process start that other nodes might not accept. Requests of a known process need no
 * check: a wrong clock must not end the life of an instance.
 */
export function checkNewProcessStart(processStartMs: number, wallMs: number): void {
  if (processStartMs <= wallMs + LIMITS.sessionAheadMaxMs) return
  const message =
    'session is more than 23 hours ahead of the clock of this node; correct the clock of the client or of the node.'
  throw invalidArgument(message, { field: 'session', session: processStartMs, nodeTime: wallMs })
}

/**
 * Returns the error for a request from an outdated process of an instance. `life` is the
 * life that is registered. The detail `displaced` tells an agent that it may take a new session.
 */
export function superseded({ service, id }: InstanceRef, life: Life): RegistryError {
  const message = `A newer process has registered instance "${id}" of "${service}", or this session was cancelled; stop this process, or register with a greater session.`
  return new RegistryError('superseded', message, {
    details: {
      session: processStartOf(life.lifetime),
      ...(displacementOf(life) && { displaced: true }),
    },
  })
}
