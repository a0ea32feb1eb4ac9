/**
 * Stores who has drained a machine and why, and begins and ends holds.
 *
 * @module
 */

import { present, RegistryError, signerOf } from '@rollcall/protocol'
import { unlessBug } from '@rollcall/protocol/errors'
import { within, type Clock } from '@rollcall/runtime'
import {
  machineDrainKey,
  slotOf,
  type DrainRecord,
  type MachineDrainPlace,
  type StoredDrain,
} from '../../../catalog/index.ts'
import type { InstancePlane } from '../../../instances/index.ts'
import type { AccessList, Rights } from '../../../security/index.ts'
import {
  MachineDirectory,
  type DirectorySources,
  type Machine,
} from '../identity/machine-directory.ts'
import { lacksHolds } from '../../releases.ts'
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

export interface UndoNote extends DrainAuthor {
  /** Also ends the holds of other principals, as far as the caller's rights cover theirs. */
  readonly allHolds?: boolean | undefined
  /** Ends only the holds with this reason. Empty: those without a reason. */
  readonly reason?: string | undefined
}

export interface EndedDrains {
  readonly count: number
  /** Present if the machine has gained or lost its domain while it was drained. */
  readonly renamed?: Machine
  /** The ended drains that had a hold in force. */
  readonly holds: readonly StoredDrain[]
  /** Those that other principals had set. */
  readonly ofOthers: readonly StoredDrain[]
}

/**
 * How long to wait for the catalog when storing a drain with neither a hold nor a reason, or when
 * removing a drain with no hold in force. The request succeeds even if that write fails.
 */
export const RECORD_WAIT_MS = 1_000
/** More addresses would only make the record large. */
const ADDRESSES_MAX = 64

export class DrainLog {
  readonly #options: DrainLogOptions

  constructor(options: DrainLogOptions) {
    this.#options = options
  }

  /**
   * Records a drain. A principal has one hold for each reason, and no request changes a hold with
   * another reason. Returns a warning if the reason was not stored, or if only this node has the
   * hold. If some nodes would ignore the hold, records the drain without it and rejects with
   * `precondition_failed`. Also rejects if the write to the catalog fails.
   */
  async begin(name: string, note: DrainNote = {}): Promise<string | undefined> {
    const { catalog, instances, holds, nodes } = this.#options
    const holdMs = note.holdMs !== undefined && lacksHolds(instances) ? undefined : note.holdMs
    checkCurrent(catalog)
    const machine = new MachineDirectory(this.#options).find(name)
    const first = { machine: machine.key, owner: ownerOf(note) }
    const further = { ...first, slot: slotOf(note.reason) }
    const hasFurther = holds.records.get(machineDrainKey(further)) !== undefined
    const underFormerName = machine.formerKeys
      .flatMap((key) => [...holds.records.of(key)])
      .find(({ owner, reason }) => owner === first.owner && reason === note.reason)
    const write = (place: MachineDrainPlace): Promise<boolean> =>
      this.#write(place, machine, { ...note, holdMs })
    const isStored =
      (await write(underFormerName ?? (hasFurther ? further : first))) ||
      (holdMs !== undefined && (await write(further)))
    if (holdMs !== note.holdMs) {
      const message = 'A node runs a release before 0.8.0, which ignores holds; upgrade all nodes.'
      throw new RegistryError('precondition_failed', message)
    }
    if (!isStored && note.reason !== undefined)
      return 'The reason was not stored, since you have a hold with another reason. To store both, add a hold.'
    if (holdMs === undefined || nodes?.areSeparate !== true) return undefined
    return `The nodes do not share a catalog, so only the node "${instances.place.node}" has the hold. Another node lists a new instance until it has reached that node. Send the undo to that node too.`
  }

  /**
   * Ends the drains of a machine that the caller may end. A hold in force belongs to its principal,
   * so that the reboot script of one operator does not end the hold of another.
   */
  async end(name: string, note: UndoNote = {}): Promise<EndedDrains> {
    const { catalog, holds, clock } = this.#options
    const isOwn = ({ owner }: StoredDrain): boolean => owner === ownerOf(note)
    const isMeant = (hold: StoredDrain): boolean =>
      (isOwn(hold) || note.allHolds === true) &&
      (note.reason === undefined || note.reason === (hold.reason ?? ''))
    const machine = new MachineDirectory(this.#options).find(name)
    const drains = holds
      .ofMachine(machine)
      .filter((one) => !holds.isInForce(one) || isMeant(one))
      .filter((one) => this.#mayEnd(one, note))
    const ended = drains.filter((one) => holds.isInForce(one))
    if (ended.length > 0) checkCurrent(catalog)
    for (const drain of drains) {
      const removal = catalog.drainedMachines.update(drain, () => undefined)
      if (holds.isInForce(drain)) await removal
      else await within(removal.catch(unlessBug), { clock, ms: RECORD_WAIT_MS })
    }
    return {
      count: drains.length,
      ...(machine.formerKeys.length > 0 && { renamed: machine }),
      holds: ended,
      ofOthers: drains.filter((one) => !isOwn(one)),
    }
  }

  /**
   * Writes the record of a drain. Returns false, and changes nothing, if `place` has a hold with
   * another reason. A repeated drain keeps its start time, and keeps its hold and reason unless
   * `note` has new ones.
   */
  async #write(place: MachineDrainPlace, machine: Machine, note: DrainNote): Promise<boolean> {
    const { catalog, holds, clock } = this.#options
    const { holdMs, reason, principal: signature, limited } = note
    const nowMs = Math.floor(clock.wallMs())
    let isFree = true
    await catalog.drainedMachines.update(place, (before): DrainRecord => {
      isFree = !before || !holds.isInForce(before) || before.reason === reason
      if (before && !isFree) return before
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
    return isFree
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

function ownerOf({ principal }: DrainAuthor): string {
  return principal === undefined ? '' : signerOf(principal).principal
}

/** Refuses at once, since a write would wait for a majority before it fails. */
function checkCurrent(catalog: DirectorySources['catalog']): void {
  const point = catalog.readNow()
  if (point && point.staleMs === undefined) return
  const message = "The node's catalog is unavailable; try again, or use another node."
  throw new RegistryError('unavailable', message)
}
