/**
 * Tracks which machines have instances at this site, in any env.
 *
 * @module
 */

import type {
  InstancePlane,
  ServiceChanges,
  ServiceKey,
  ShownInstance,
} from '../../../instances/index.ts'
import { MACHINE_SERVICE } from '@rollcall/protocol'
import { getOrAdd, removeFrom, Serial } from '@rollcall/runtime'

export type SeenPlane = Pick<InstancePlane, 'elsewhere' | 'subscribe' | 'snapshot'>

export interface SightingsOptions {
  readonly plane: SeenPlane
  /** Called for each machine that appears. */
  readonly onAppeared: (shown: ShownInstance) => void
  /** Called for each machine that appears, or whose instance changes. */
  readonly onChanged?: (hostname: string) => void
}

/** The last known instance of a machine in one env and zone. */
export interface Sighting {
  readonly shown: ShownInstance
  /** Whether it has expired, but protection retains it. */
  readonly isHeld: boolean
}

/** No env has this name, so `elsewhere` returns all envs. */
export const MACHINES_OF_NO_ENV: ServiceKey = { env: '', service: MACHINE_SERVICE }
/** The number of instances in a slice. Reading a slice takes a few milliseconds. */
const SLICE = 5_000

export class Sightings {
  readonly #options: SightingsOptions
  /** The sightings by hostname. A machine is rarely in more than one env or zone. */
  readonly #seen = new Map<string, readonly Sighting[]>()
  /** The hostnames that have uppercase letters, by their lowercase form. */
  readonly #spellings = new Map<string, Set<string>>()
  readonly #subscriptions = new Map<string, () => void>()
  readonly #following = new Serial()

  constructor(options: SightingsOptions) {
    this.#options = options
  }

  /**
   * Subscribes to the envs that have machines. Call it about every second. The instances of a new
   * env are read in slices, with `yieldTurn` between them. A call waits for earlier calls, so that
   * no caller continues while an env is only partly read.
   */
  follow(yieldTurn: () => Promise<unknown>): Promise<void> {
    return this.#following.run(() => this.#follow(yieldTurn))
  }

  async #follow(yieldTurn: () => Promise<unknown>): Promise<void> {
    const { plane } = this.#options
    for (const { env } of plane.elsewhere(MACHINES_OF_NO_ENV)) {
      if (this.#subscriptions.has(env)) continue
      const key = { env, service: MACHINE_SERVICE }
      const stop = plane.subscribe(key, (changes) => {
        this.#change(changes)
      })
      this.#subscriptions.set(env, stop)
      let count = 0
      // The subscription reports concurrent changes, and the snapshot reads each instance only when
      // the loop reaches it.
      for (const shown of plane.snapshot(key).own) {
        this.#put(shown)
        count += 1
        if (count % SLICE === 0) await yieldTurn()
      }
    }
  }

  /** Ends all subscriptions. */
  stop(): void {
    for (const stop of this.#subscriptions.values()) stop()
    this.#subscriptions.clear()
  }

  /** Whether the plane currently retains expired machines. */
  get isProtected(): boolean {
    for (const env of this.#subscriptions.keys()) {
      const { protected: state } = this.#options.plane.snapshot({ env, service: MACHINE_SERVICE })
      if (state !== null) return true
    }
    return false
  }

  /** Every machine that has an instance. */
  get hostnames(): Iterable<string> {
    return this.#seen.keys()
  }

  /**
   * Returns the instance of a machine, or undefined if it is absent. Prefers one that still sends
   * heartbeats.
   */
  of(hostname: string): Sighting | undefined {
    const places = this.#seen.get(hostname)
    return places?.find(({ isHeld }) => !isHeld) ?? places?.[0]
  }

  /** Returns the instances of a machine in all envs and zones. */
  allOf(hostname: string): readonly Sighting[] {
    return this.#seen.get(hostname) ?? []
  }

  /** Returns the machines that have an instance, and have this hostname in any letter case. */
  spellingsOf(hostname: string): readonly string[] {
    const lower = hostname.toLowerCase()
    return [...(this.#seen.has(lower) ? [lower] : []), ...(this.#spellings.get(lower) ?? [])]
  }

  #change({ changed }: ServiceChanges): void {
    for (const [entry, reason] of changed) {
      if (reason === undefined && !entry.homeZone && entry.isShown()) this.#put(entry)
      else this.#take(entry)
    }
  }

  #put(shown: ShownInstance): void {
    const { id, heldSinceMs } = shown
    const known = this.#seen.get(id)
    const others = (known ?? []).filter((other) => !isSamePlace(other.shown, shown))
    // Copy `isHeld` now. An instance stops being held as soon as it is removed, which may be before
    // its removal is reported.
    this.#seen.set(id, [...others, { shown, isHeld: heldSinceMs > 0 }])
    const lower = id.toLowerCase()
    if (lower !== id) getOrAdd(this.#spellings, lower, () => new Set<string>()).add(id)
    if (!known) this.#options.onAppeared(shown)
    this.#options.onChanged?.(id)
  }

  #take(gone: SightingPlace): void {
    const known = this.#seen.get(gone.id) ?? []
    const left = known.filter(({ shown }) => !isSamePlace(shown, gone))
    if (left.length > 0) this.#seen.set(gone.id, left)
    else {
      this.#seen.delete(gone.id)
      removeFrom(this.#spellings, gone.id.toLowerCase(), gone.id)
    }
  }
}

type SightingPlace = Pick<ShownInstance, 'service' | 'zone' | 'id'>

/** An instance that was removed and registered again is a new object in the same place. */
function isSamePlace(left: SightingPlace, right: SightingPlace): boolean {
  return left.zone === right.zone && left.service.env === right.service.env
}
