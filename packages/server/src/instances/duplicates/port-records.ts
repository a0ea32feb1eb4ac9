/**
 * Writes and reads the records of auxiliary ports. They are ordinary instances, which replicate and
 * expire. An agent renews one by repeating the registration that the node refuses.
 *
 * @module
 */

import { unlessCode, type InstanceStatus } from '@rollcall/protocol'
import { STEP_ENTRIES } from '../constants.ts'
import type { PlaneCore } from '../plane-core.ts'
import { completeFacts } from '../record/facts.ts'
import type { ServiceKey } from '../record/instance-key.ts'
import { effectiveStatus } from '../record/record.ts'
import { completeKey, find } from '../table/find.ts'
import { applyRegistration } from '../writes/register.ts'
import {
  originalListenerOf,
  PORT_SERVICE,
  portFactsOf,
  portRefOf,
  type OriginalListener,
} from './auxiliary-ports.ts'
import type { PendingPort } from './duplicate-tracker.ts'

export interface AuxiliaryPort extends OriginalListener {
  readonly env: string
  readonly zone: string
  readonly status: InstanceStatus
  /** True for a port at another site. */
  readonly isRemote: boolean
}

/** An agent repeats a refused registration about every 12 seconds, so it may miss two attempts. */
export const PORT_TTL_MS = 45_000

/** Writes or renews the pending records. Yields after each step. */
export function* writePendingPorts(core: PlaneCore): Generator<void> {
  const { pendingPorts } = core.duplicates
  let visits = 0
  for (const [key, pending] of pendingPorts) {
    pendingPorts.delete(key)
    // The node may be full, or the metadata at its limit. The port is then only unlisted.
    unlessCode('any', () => writePort(core, pending))
    visits += 1
    if (visits % STEP_ENTRIES === 0) yield
  }
}

function writePort(core: PlaneCore, { ref, facts: given }: PendingPort): void {
  const ttlMs = PORT_TTL_MS
  const facts = completeFacts({ ...portFactsOf({ ...ref, facts: given }), ttlMs }, ttlMs)
  const portRef = portRefOf(ref)
  const found = find(core, portRef)
  const entry = core.takeForLife(completeKey(core, portRef, found), found)
  const nowMs = core.time.nowMs()
  applyRegistration(core, { entry, facts, lifetime: undefined, newer: false, nowMs })
}

/** Yields the auxiliary ports of all sites and envs, and undefined for each that `among` omits. */
export function* auxiliaryPorts(
  core: PlaneCore,
  among: (key: ServiceKey) => boolean = () => true,
): Iterable<AuxiliaryPort | undefined> {
  for (const records of Array.from(core.table.names.byName.of(PORT_SERVICE))) {
    const { env, name } = records
    if (name !== PORT_SERVICE) continue
    for (const { zone, record, homeZone } of records.shown()) {
      const listener = originalListenerOf(record.content)
      const state = { status: effectiveStatus(record), isRemote: homeZone !== undefined }
      yield among({ env, service: listener.service })
        ? { ...listener, env, zone, ...state }
        : undefined
    }
  }
}
