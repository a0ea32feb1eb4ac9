/**
 * The plane's operations for the keeper of persistent instances, which acts on behalf of their
 * client.
 *
 * @module
 */

import { instanceKeyOf, type ShownInstance } from '../table/entry.ts'
import { writeOnMachine } from '../machines/apply-rule.ts'
import type { PlaneCore } from '../plane-core.ts'
import { completeFacts, isSameFacts, type Facts, type FactsRequest } from '../record/facts.ts'
import type { InstanceKey } from '../record/instance-key.ts'
import { reasonsOf, storedReasons, type StoredOverride } from '../record/reasons-codec.ts'
import { contentOf, EMPTY_RECORD, isLive, type InstanceRecord } from '../record/record.ts'
import { protocolOf } from '../record/registrant.ts'
import { isProcessStart } from '../record/stamp.ts'
import { checkRoom } from '../table/table.ts'
import { overrideFor, writeOverride } from './overrides.ts'
import { applyRegistration, checkName, checkNewName } from './register.ts'
import { renewAsHome } from './renew.ts'

export interface PersistentWrite {
  readonly facts: Facts
  /** Begins a new lifetime, on which no earlier cancel has an effect. */
  readonly isNew: boolean
  /** Keeps `isPatched` true for the record, until the catalog has stored the operator's edits. */
  readonly isPatched: boolean
}

/**
 * Returns the revision of the definition that a cancel has ended. A cancel with a process start ends
 * only the life of that process, and never a definition.
 */
export function cancelledRevision({ life, content }: InstanceRecord): number | undefined {
  const isCancelled = life?.cancelled === true && !isProcessStart(life.lifetime)
  return isCancelled ? content?.persistence?.revision : undefined
}

export class PersistentRecords {
  readonly #core: PlaneCore

  constructor(core: PlaneCore) {
    this.#core = core
  }

  /** Removes the definition of an instance, for a cancel. Returns undefined if it is not persistent. */
  undefine(key: InstanceKey, ifRevision?: number): Promise<void> | undefined {
    const { definitions } = this.#core.options
    const record = this.recordOf(key)
    const isPersistent = isLive(record) && record.content.persistence !== null
    return isPersistent || definitions?.get(key) ? definitions?.remove(key, ifRevision) : undefined
  }

  /** The time of the plane, which excludes stalls. */
  nowMs(): number {
    return this.#core.time.nowMs()
  }

  wallMs(): number {
    return this.#core.options.clock.wallMs()
  }

  /**
   * Returns when a client last renewed an instance with checks, and whether this node is its home
   * and so receives all its renewals.
   */
  renewalsOf(key: InstanceKey): { readonly renewedAtMs: number; readonly isHome: boolean } {
    const core = this.#core
    const entry = core.table.find(key)
    const renewedAtMs = (entry && core.lastReports.get(entry)?.atMs) ?? -Infinity
    return { renewedAtMs, isHome: entry !== undefined && core.isHome(entry) }
  }

  /**
   * Calls `listener` during each change of a record that is or was persistent. The listener must
   * not write to the plane, because the change is still in progress.
   */
  follow(listener: (key: InstanceKey) => void): void {
    this.#core.persistentChanges.add((entry) => listener(instanceKeyOf(entry)))
  }

  /** Completes the facts of a definition. Throws `limit_exceeded`, `invalid_argument`, `forbidden`. */
  complete(key: InstanceKey, facts: FactsRequest): Facts {
    // Only a front of another protocol sets `foreign`. It may define instances of a reserved service.
    if (facts.foreign === undefined) checkNewName(key)
    else checkName(key, protocolOf({ registrant: facts.registrant ?? '', foreign: '' }))
    return completeFacts(facts, this.#core.options.limits.defaultTtlMs)
  }

  recordOf(key: InstanceKey): InstanceRecord {
    return this.#core.table.find(key)?.record ?? EMPTY_RECORD
  }

  /** Throws `limit_exceeded` if the plane has no room for the instance. */
  checkRoom(key: InstanceKey): void {
    checkRoom(this.#core, this.#core.table.find(key))
  }

  /**
   * Makes the instance visible with these facts. An instance that is already visible keeps its
   * home. Throws `limit_exceeded`.
   */
  write(key: InstanceKey, { facts, isNew, isPatched }: PersistentWrite): ShownInstance {
    const core = this.#core
    const nowMs = core.time.nowMs()
    const entry = core.takeForLife(key, core.table.find(key))
    const { record } = entry
    if (!isLive(record) || isNew) {
      const lifetime = isLive(record) ? core.stamps.next(record.life.lifetime) : undefined
      applyRegistration(core, { entry, facts, lifetime, newer: isLive(record), nowMs })
    } else if (!isSameFacts(record.content, facts)) {
      const { content } = record
      const contentVersion = core.stamps.next(content.contentVersion)
      const clientVersion = isPatched ? content.clientVersion : contentVersion
      const becomesUp = facts.status === 'up' && content.status !== 'up'
      const upSinceMs = becomesUp ? core.options.clock.wallMs() : content.upSinceMs
      const version = { ...content, contentVersion, clientVersion, upSinceMs }
      const parts = { life: null, content: contentOf(facts, version) }
      writeOnMachine(core, entry, { parts, note: { event: 'content_set' } })
    }
    if (entry.hidden) this.renew(key)
    return entry as ShownInstance
  }

  /** Gives a live instance the override that only the catalog has. A hold's drain stays in force. */
  restoreOverride(key: InstanceKey, stored: StoredOverride): void {
    const core = this.#core
    const entry = core.table.find(key)
    if (!entry || !isLive(entry.record)) return
    const { own, drain } = storedReasons(stored, entry.record.content.metadata)
    const reasons = { own, drain: reasonsOf(entry.record).drain ?? drain }
    writeOverride(core, entry, { override: overrideFor(core, entry.record, reasons) })
  }

  /** Renews a live instance, and makes this node its home. */
  renew(key: InstanceKey): void {
    const core = this.#core
    const entry = core.table.find(key)
    if (!entry || !isLive(entry.record)) return
    renewAsHome(core, entry, core.time.nowMs())
  }
}
