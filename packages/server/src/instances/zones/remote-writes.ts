/**
 * Patches and cancels of remote instances. The zone that holds the instance merges such a write
 * like a write from a peer, so the write can be repeated until the replica contains it.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import { pause } from '@rollcall/runtime'
import { tombstoneOf } from '../writes/tombstone.ts'
import type { PlaneCore } from '../plane-core.ts'
import { checkProcessStart, compareProcess } from '../record/lifetime.ts'
import { merge } from '../record/merge.ts'
import { EMPTY_RECORD, isLive, signed, type InstanceRecord, type Patch } from '../record/record.ts'
import { isRepeatedOverride } from '../record/repeated-override.ts'
import { receive } from '../replication/receive.ts'
import { warnOfEndedDrain } from '../writes/ended-drain.ts'
import { patchedParts } from '../writes/set.ts'
import type { Contacts } from './contacts.ts'
import { instanceKeyOf, type RemoteEntry } from '../table/entry.ts'
import type { Send, WriteMessage } from './messages.ts'

const ATTEMPTS = 6
const ATTEMPT_MS = 500
const POLL_EVERY_MS = 10

export interface RemoteWritesOptions {
  readonly core: PlaneCore
  readonly contacts: Pick<Contacts, 'nodesOf'>
  readonly send: Send
}

/**
 * Sends writes to the zone that holds an instance. Both methods reject with `unavailable` or
 * `outcome_unknown` if the zone does not answer.
 */
export class RemoteWrites {
  readonly #options: RemoteWritesOptions

  constructor(options: RemoteWritesOptions) {
    this.#options = options
  }

  async set(remote: RemoteEntry, patch: Patch, principal?: string): Promise<void> {
    const { record } = remote.copy
    if (!isLive(record)) return
    const { core } = this.#options
    const signedPatch = { ...patch, principal }
    const parts = patchedParts(core, record, signedPatch)
    if (!parts.content && parts.override && isRepeatedOverride(record, parts.override)) {
      // Send it only once, since a site before release 0.7.0 never confirms a repetition.
      const [node] = this.#nodesOf(remote)
      if (node !== undefined) this.#options.send(node, messageOf(remote, parts, principal))
      return
    }
    await this.#write(remote, parts, principal)
    const applied = { patch: signedPatch, before: record, override: parts.override }
    warnOfEndedDrain(core, instanceKeyOf(remote), applied)
  }

  /** Has no effect if another process has registered the instance. */
  async cancel(
    remote: RemoteEntry,
    processStartMs: number | undefined,
    principal?: string,
  ): Promise<void> {
    checkProcessStart(processStartMs)
    const { life } = remote.copy.record
    if (!life || (processStartMs !== undefined && compareProcess(processStartMs, life) !== 'same'))
      return
    const tomb = signed(tombstoneOf(this.#options.core, life, life.lifetime), principal)
    await this.#write(remote, { life: tomb }, principal)
  }

  async #write(
    remote: RemoteEntry,
    parts: Partial<InstanceRecord>,
    principal?: string,
  ): Promise<void> {
    const { core, send } = this.#options
    const { zone } = remote.homeZone
    const write = messageOf(remote, parts, principal)
    const isDone = (): boolean =>
      !remote.copy.isListed || merge(remote.copy.record, write.record) === remote.copy.record
    const nodes = this.#nodesOf(remote)
    for (let attempt = 0; !isDone(); attempt += 1) {
      const node = nodes[attempt % nodes.length]
      if (node === undefined || attempt === ATTEMPTS) {
        const message = `Site "${zone}" holds instance "${remote.id}" and does not answer; send the request to a node of that site, or try again later.`
        throw new RegistryError(attempt === 0 ? 'unavailable' : 'outcome_unknown', message, {
          details: { zone },
        })
      }
      send(node, write)
      for (let waitedMs = 0; waitedMs < ATTEMPT_MS && !isDone(); waitedMs += POLL_EVERY_MS) {
        await pause(core.options.clock, POLL_EVERY_MS)
      }
    }
  }

  #nodesOf({ homeZone: { zone, state } }: RemoteEntry): readonly string[] {
    return state === 'reachable' ? this.#options.contacts.nodesOf(zone) : []
  }
}

function messageOf(
  remote: RemoteEntry,
  parts: Partial<InstanceRecord>,
  principal: string | undefined,
): WriteMessage {
  const record = { ...EMPTY_RECORD, ...parts }
  return { kind: 'zone-write', key: instanceKeyOf(remote), record, ...(principal && { principal }) }
}

/** Applies the write of another zone, and replicates it. Such a write can end a life, but not begin one. */
export function receiveWrite(core: PlaneCore, message: WriteMessage, from: string): void {
  const entry = core.table.find(message.key)
  if (!entry || !core.canLapse(entry) || message.record.life?.cancelled === false) return
  const way = { isNewChange: true, isBooting: false, handOver: () => {} }
  if (receive(core, message, way) !== 'merged') return
  core.neighbours.wrote(entry, false)
  core.zoneWrites.notify({ ...message, from })
}
