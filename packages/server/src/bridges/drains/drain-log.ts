/**
 * Stores who has drained a machine and why, and begins and ends holds.
 *
 * @module
 */

import { present, RegistryError, signerOf } from '@rollcall/protocol'
import { unlessBug } from '@rollcall/protocol/errors'
import { within, type Clock } from '@rollcall/runtime'
import type { DrainRecord, StoredDrain } from '../../catalog/index.ts'
import type { InstancePlane } from '../../instances/index.ts'
import type { AccessList, Rights } from '../../security/index.ts'
import { MachineDirectory, type DirectorySources } from '../locations/machine-directory.ts'
import { lacksHolds } from '../releases.ts'
import type { Holds } from './holds.ts'

export interface DrainLogOptions extends DirectorySources {
  readonly instances: InstancePlane
  readonly holds: Holds
  readonly access?: { readonly current: AccessList } | undefined
  /** Whether the nodes of this site have separate catalogs. */
  readonly nodes?: { readonly areSeparate: boolean } | undefined
  readonly clock: Clock
}

export interface DrainAuthor {
  /** The signature of the caller. */
  readonly principal?: string | undefined
  /** Present if the caller's rights are limited. */
  readonly limited?: { readonly principals: readonly string[]; readonly rights: Rights }
}

export interface DrainNote extends DrainAuthor {
  readonly holdMs?: number | undefined
  readonly reason?: string | undefined
}

/** How long a drain and its undo wait for a record without a hold, which they can do without. */
export const RECORD_WAIT_MS = 1_000
/** More addresses would only make the record large. */
const ADDRESSES_MAX = 64

export class DrainLog {
  readonly #options: DrainLogOptions

  constructor(options: DrainLogOptions) {
    this.#options = options
  }

  /**
   * Records a drain. A repetition keeps the start, and also the hold and the reason unless it gives
   * new ones. Returns what the hold cannot cover, if anything. Rejects with `precondition_failed`
   * for a hold beside nodes that would ignore it, or as a write to the catalog does.
   */
  async begin(name: string, note: DrainNote = {}): Promise<string | undefined> {
    const { catalog, instances, nodes, clock } = this.#options
    const { holdMs, reason, principal: signature, limited } = note
    if (holdMs !== undefined && lacksHolds(instances)) {
      const message = 'A node runs a release before 0.8.0, which ignores holds; upgrade all nodes.'
      throw new RegistryError('precondition_failed', message)
    }
    checkCurrent(catalog)
    const machine = new MachineDirectory(this.#options).find(name)
    const nowMs = Math.floor(clock.wallMs())
    const owner = signature === undefined ? '' : signerOf(signature).principal
    await catalog.drainedMachines.update({ machine: machine.key, owner }, (stored): DrainRecord => {
      const before = stored?.undoneAtMs === undefined ? stored : undefined
      return {
        name: machine.name,
        addresses: machine.addresses.slice(0, ADDRESSES_MAX),
        sinceMs: before?.sinceMs ?? nowMs,
        ...present({
          signature,
          principals: limited && [...limited.principals],
          reason: reason ?? before?.reason,
          holdUntilMs: holdMs === undefined ? before?.holdUntilMs : nowMs + holdMs,
        }),
      }
    })
    if (holdMs === undefined || nodes?.areSeparate !== true) return undefined
    return `The nodes do not share a catalog, so only the node "${instances.place.node}" has the hold. Another node lists a new instance until it has reached that node. Send the undo to that node too.`
  }

  /** Ends the drains of a machine that the caller may end. Returns whether there was one. */
  async end(name: string, author: DrainAuthor = {}): Promise<boolean> {
    const { catalog, holds, clock } = this.#options
    const drains = holds
      .ofMachine(new MachineDirectory(this.#options).find(name))
      .filter((one) => one.undoneAtMs === undefined && this.#mayEnd(one, author))
    if (drains.some(({ holdUntilMs }) => holdUntilMs !== undefined)) checkCurrent(catalog)
    const undoneAtMs = Math.floor(clock.wallMs())
    for (const drain of drains) {
      const update = catalog.drainedMachines.update(drain, (now) =>
        now?.holdUntilMs === undefined ? undefined : { ...now, undoneAtMs },
      )
      if (drain.holdUntilMs !== undefined) await update
      else await within(update.catch(unlessBug), { clock, ms: RECORD_WAIT_MS })
    }
    return drains.length > 0
  }

  /** A caller may end its own drain, and the drain of a principal whose services it may all write. */
  #mayEnd({ principals }: StoredDrain, { limited }: DrainAuthor): boolean {
    if (!limited) return true
    const mayWrite = (prefix: string, env?: string): boolean =>
      limited.rights.allows({ area: 'services', may: 'write', name: prefix, env, below: 'all' })
    const isCovered = (name: string): boolean =>
      limited.principals.includes(name) ||
      (this.#options.access?.current.principals.get(name)?.rights.rules ?? []).every(
        ({ area, may, prefix, env }) =>
          area !== 'services' || may !== 'write' || mayWrite(prefix, env),
      )
    return principals?.every(isCovered) ?? mayWrite('')
  }
}

/** Refuses at once, since a write would wait for a majority before it fails. */
function checkCurrent(catalog: DirectorySources['catalog']): void {
  const point = catalog.readNow()
  if (point && point.staleMs === undefined) return
  const message = "The node's catalog is unavailable; try again, or use another node."
  throw new RegistryError('unavailable', message)
}
