/**
 * Finds the hostnames that several running agents use. An agent that has lost its name to a newer
 * one registers in `WAITING_SERVICE`, so every node of the site gives the same sentences.
 *
 * @module
 */

import { MACHINE_SERVICE, unlessCode, WAITING_KEYS, WAITING_SERVICE } from '@rollcall/protocol'
import { getOrAdd, Slices, type Clock } from '@rollcall/runtime'
import type { InstancePlane, ShownInstance } from '../../instances/index.ts'

export interface AgentParts {
  readonly instances: Pick<InstancePlane, 'elsewhere' | 'instance' | 'snapshot'>
  readonly clock: Clock
}

/** An upgrade may start the new agent of a machine this long before it stops the old one. */
export const OVERLAP_MS = 60_000
/** How many waiting agents a sentence names. It only counts the rest. */
const NAMED_MAX = 3
/** No env has this name, so `instances.elsewhere` returns all envs for it. */
const NO_ENV = ''

/** Returns a sentence for each name for which agents of this site wait, in all envs. */
export async function agentRisks(parts: AgentParts): Promise<string[]> {
  const { instances, clock } = parts
  const conflicts = new Map<ShownInstance, string[]>()
  const slices = new Slices(clock)
  for (const { env } of instances.elsewhere({ env: NO_ENV, service: WAITING_SERVICE })) {
    for (const waiting of instances.snapshot({ env, service: WAITING_SERVICE }).own) {
      const holder = holderFor(waiting, parts)
      if (holder && !mayBeHandOver(waiting, holder, clock.wallMs()))
        getOrAdd(conflicts, holder, () => []).push(describe(waiting))
      if (slices.isOver()) await slices.pause()
    }
  }
  return Array.from(conflicts, ([holder, waiting]) => sentenceOf(holder, waiting)).toSorted()
}

/** Returns the agent that has the name, if both agents still send heartbeats. */
function holderFor(waiting: ShownInstance, { instances }: AgentParts): ShownInstance | undefined {
  const id = waiting.record.content.metadata[WAITING_KEYS.machine]
  if (id === undefined || waiting.heldSinceMs > 0) return undefined
  const key = { env: waiting.service.env, zone: waiting.zone, service: MACHINE_SERVICE, id }
  const holder = unlessCode('instance_not_found', () => instances.instance(key).instance)
  if (!holder || holder.homeZone || holder.heldSinceMs > 0) return undefined
  return holder.record.content.tags.includes('agent') ? holder : undefined
}

function mayBeHandOver(waiting: ShownInstance, holder: ShownInstance, nowMs: number): boolean {
  const isRecent = nowMs - waiting.record.content.registeredAtMs < OVERLAP_MS
  return isRecent && addressesOf(waiting) === addressesOf(holder)
}

function sentenceOf(holder: ShownInstance, waiting: readonly string[]): string {
  const more = waiting.length - NAMED_MAX
  const named = waiting.toSorted().slice(0, NAMED_MAX).join(' and at ')
  const others =
    waiting.length === 1
      ? `the agent at ${named} waits, and lists no services`
      : `the agents at ${named}${more > 0 ? ` and ${more} more` : ''} wait, and list no services`
  return `${waiting.length + 1} agents use the hostname "${holder.id}" in env "${holder.service.env}". The agent at ${addressesOf(holder)} has the name; ${others}. Stop the agent that does not belong there. If it runs on another machine, such as a clone, you can instead give that machine its own hostname and restart its agent.`
}

function describe(waiting: ShownInstance): string {
  const pid = Number(waiting.record.content.metadata[WAITING_KEYS.pid])
  return addressesOf(waiting) + (Number.isInteger(pid) ? ` (pid ${pid})` : '')
}

/**
 * Returns the addresses of a waiting agent or of the name's holder, which use the same metadata
 * key. Any client may write that key, so a value that is not a list of IP addresses is not shown.
 */
function addressesOf({ record }: ShownInstance): string {
  const listed = record.content.metadata[WAITING_KEYS.addresses] ?? ''
  return /^[\da-f.:,]{1,1000}$/i.test(listed) ? listed : 'an unknown address'
}
