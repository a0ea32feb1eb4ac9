/**
 * The rule that the instance plane applies to each record before it stores it. A hold drains the
 * instances of its machine, and the drain of a machine ends for an instance that has left it.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util'
import { isReserved } from '@rollcall/protocol'
import type { StoredDrain } from '../../../catalog/index.ts'
import {
  isLive,
  reasonsOf,
  returned,
  wallMsOf,
  withDrain,
  type InstancePlane,
  type InstanceRecord,
  type MachineDecision,
  type MachineDrainFacts,
  type MachineReason,
  type MachineRule,
  type Reasons,
  type RecordChange,
} from '../../../instances/index.ts'
import type { SecondFamilyOf } from '../../locations/address-index.ts'
import { MachineDirectory, type DirectorySources } from '../identity/machine-directory.ts'
import { cluesOf, type Clues } from '../identity/runs-on.ts'
import { markOf, type Holds } from './holds.ts'
import { hashesOf } from './machine-hash.ts'
import { drainedMachineOf, hasFollowedAddress, hasLeft } from './moves.ts'

export interface DrainRuleOptions extends DirectorySources {
  readonly instances: InstancePlane
  readonly holds: Holds
  readonly secondFamilyOf?: SecondFamilyOf
}

/** The drain of an instance's machine, with its record if the catalog has one. */
export interface DescribedDrain extends MachineDrainFacts {
  readonly stored: StoredDrain | undefined
}

type RecordedChange = Omit<RecordChange, 'before'>

export class DrainRule implements MachineRule {
  readonly #options: DrainRuleOptions

  constructor(options: DrainRuleOptions) {
    this.#options = options
  }

  get hasHolds(): boolean {
    return this.#options.holds.records.holdCount > 0
  }

  decide(change: RecordChange): MachineDecision | undefined {
    const { holds } = this.#options
    const { env, service, record } = change
    const reasons = reasonsOf(record)
    const { drain } = reasons
    if ((!drain && !this.hasHolds) || isReserved(env) || isReserved(service)) return undefined
    const directory = new MachineDirectory(this.#options)
    const instance = { env, service, clues: this.#cluesOf(change) }
    const isUndone = drain?.hold !== undefined && holds.isUndone(drain)
    const hold = this.#mayHold(record, instance.clues)
      ? holds.holding(instance, directory)
      : undefined
    if (hold) {
      const hashes = hashesOf(directory.find(hold.name))
      const isSettled = drain
        ? hashes.has(drain.machine) && !isUndone
        : isExempt(change, reasons, { hold, hashes })
      if (isSettled) return undefined
      holds.noteApplied(hold)
      return { reasons: withDrain(reasons, markOf(hold)), principal: hold.signature }
    }
    if (isUndone) return { reasons: returned(reasons) }
    const hasMoved = drain && this.#hasMoved(change, drain, directory)
    return hasMoved ? { reasons: withDrain(reasons, undefined) } : undefined
  }

  describe(
    change: RecordedChange,
    directory = new MachineDirectory(this.#options),
  ): DescribedDrain | undefined {
    const { holds } = this.#options
    const { override } = change.record
    const { own, drain } = reasonsOf(change.record)
    if (!drain || !override) return undefined
    const clues = this.#cluesOf(change)
    const candidates = holds
      .near(clues, directory)
      .filter((one) => holds.covers(one, change) && hashesOf(one).has(drain.machine))
    const endOf = (one: StoredDrain): number => (holds.isInForce(one) ? (one.holdUntilMs ?? 0) : 0)
    const [stored] = candidates.toSorted((a, b) => endOf(b) - endOf(a))
    if (stored) return factsOf(stored, holds)
    return {
      stored,
      name: drainedMachineOf(clues, drain.machine, directory)?.name,
      principal: own.length === 0 ? override.principal : undefined,
      sinceMs: wallMsOf(override.over),
    }
  }

  /** Until a node has read the catalog, its holds may be outdated, so it trusts its peers. */
  #mayHold(record: InstanceRecord, { node }: Clues): boolean {
    const { catalog, instances } = this.#options
    return isLive(record) && (catalog.readNow() !== undefined || node === instances.place.node)
  }

  #hasMoved(change: RecordChange, drain: MachineReason, directory: MachineDirectory): boolean {
    const { record } = change
    if (!isLive(record)) return false
    const now = this.#cluesOf(change)
    const before = change.before.content
      ? this.#cluesOf({ ...change, record: change.before })
      : undefined
    const isRegistration = isNewLife(change) || !isDeepStrictEqual(now.hosts, before?.hosts)
    if (isRegistration) return hasLeft({ drained: drain.machine, before, now }, directory)
    const origin = this.#options.holds.originOf(drain, now)
    if (!origin) return false
    const isNewcomer = record.content.registeredAtMs > origin.sinceMs || drain.hold !== undefined
    return hasFollowedAddress({ origin, isNewcomer, now }, directory)
  }

  #cluesOf(change: RecordedChange): Clues {
    return cluesOf(change, this.#options.secondFamilyOf)
  }
}

export function factsOf(stored: StoredDrain, holds: Holds): DescribedDrain {
  const { name, signature: principal, sinceMs, reason } = stored
  const holdUntilMs = holds.isInForce(stored) ? stored.holdUntilMs : undefined
  return { stored, name, principal, sinceMs, reason, holdUntilMs }
}

/** Whether an operator has returned this process to service since the hold began. */
function isExempt(
  { before, record }: RecordChange,
  { returnedFrom }: Reasons,
  { hold, hashes }: { readonly hold: StoredDrain; readonly hashes: ReadonlySet<string> },
): boolean {
  if (returnedFrom === undefined || !hashes.has(returnedFrom) || !record.override) return false
  if (hasRestarted(before, record)) return false
  const startMs = Math.max(hold.sinceMs, record.content?.registeredAtMs ?? 0)
  return wallMsOf(record.override.over) >= startMs
}

/** Some clients restart without a new life, and show it only by their status or a new port. */
function hasRestarted({ content: before }: InstanceRecord, { content }: InstanceRecord): boolean {
  if (!before || !content) return false
  const isStarting = content.status === 'starting' && before.status !== 'starting'
  return isStarting || !isDeepStrictEqual(content.addresses, before.addresses)
}

function isNewLife({ before, record }: Pick<RecordChange, 'before' | 'record'>): boolean {
  return !isLive(before) || lifetimeOf(before) !== lifetimeOf(record)
}

function lifetimeOf({ life }: InstanceRecord): number | undefined {
  return life?.lifetime.at
}
