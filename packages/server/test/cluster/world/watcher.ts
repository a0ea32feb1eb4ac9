/**
 * A watcher of one service. It keeps its own view across interruptions and nodes, and reports changes
 * without a difference.
 *
 * @module
 */

import { COALESCE_MS } from '../../../src/instances/constants.ts'
import type { Entry } from '../../../src/instances/table/entry.ts'
import {
  effectiveStatus,
  type InstancePlane,
  type ServiceChanges,
  type ShownInstance,
} from '../../../src/instances/index.ts'

/** The properties of an instance that clients can see. */
function look({ record, heldSinceMs, homeZone }: ShownInstance): string {
  const { content } = record
  const { version, weight, clientValues, registeredAtMs, upSinceMs, contentVersion } = content
  const times = `${homeZone?.unreachableSinceMs} ${heldSinceMs} ${registeredAtMs} ${upSinceMs} ${contentVersion.at}`
  return `${version} ${weight} ${clientValues} ${effectiveStatus(record)} ${times}`
}

function viewOf(instances: Iterable<ShownInstance>): Map<string, string> {
  return new Map([...instances].map((each) => [`${each.zone} ${each.id}`, look(each)]))
}

/** The recorder does not follow the instances of other zones, so their own history decides. */
function hasFlickeredElsewhere({ homeZone, history }: Entry): boolean {
  const [before, last] = history.slice(-2)
  return Boolean(homeZone && before && last && last.atMs - before.atMs <= COALESCE_MS)
}

export interface WatcherReactions {
  readonly fail: (what: string) => void
  /** True when the instance has briefly changed or disappeared on the watched node. */
  readonly hasFlickered: (id: string) => boolean
}

export class ClusterWatcher {
  readonly #key: { readonly env: string; readonly service: string }
  readonly #reactions: WatcherReactions
  #plane: InstancePlane | undefined
  #view = new Map<string, string>()
  #revision = 0
  #token: string | undefined
  #unsubscribe: (() => void) | undefined
  restarts = 0
  resumptions = 0

  constructor(service: string, reactions: WatcherReactions) {
    this.#key = { env: 'default', service }
    this.#reactions = reactions
  }

  /** Subscribes, then reads a snapshot or resumes with its token. */
  connect(plane: InstancePlane): void {
    this.disconnect()
    this.#plane = plane
    this.#unsubscribe = plane.subscribe(this.#key, (changes) => {
      this.#apply(changes, true)
    })
    const resumed = this.#token === undefined ? undefined : plane.resume(this.#key, this.#token)
    if (resumed?.kind === 'changes') {
      this.resumptions += 1
      this.#apply(resumed.changes, false)
    } else this.#startOver(plane)
    this.check()
  }

  disconnect(): void {
    this.#unsubscribe?.()
    this.#unsubscribe = undefined
    this.#plane = undefined
  }

  /** Compares the view with the node. */
  check(): void {
    const plane = this.#plane
    if (!plane) return
    plane.flush(this.#key)
    const truth = viewOf(plane.snapshot(this.#key).instances)
    const isSame =
      truth.size === this.#view.size &&
      [...truth].every(([place, seen]) => this.#view.get(place) === seen)
    if (isSame) return
    const both = JSON.stringify({ view: [...this.#view], truth: [...truth] })
    this.#reactions.fail(`differs from its node: ${both}`)
    this.#startOver(plane)
  }

  #startOver(plane: InstancePlane): void {
    const { instances, token, revision } = plane.snapshot(this.#key)
    this.restarts += 1
    this.#view = viewOf(instances)
    this.#token = token
    this.#revision = revision
  }

  #apply({ changed, revision }: ServiceChanges, isLive: boolean): void {
    if (changed.size > 0 && revision <= this.#revision) {
      this.#reactions.fail(`receives ${revision} after ${this.#revision}`)
    }
    let isNewChange = changed.size === 0
    for (const [entry, reason] of changed) {
      const place = `${entry.zone} ${entry.id}`
      const seen = entry.isShown() ? look(entry) : undefined
      if (seen === undefined && reason === undefined)
        this.#reactions.fail(`${place} was removed without a reason`)
      isNewChange ||= seen !== this.#view.get(place) || hasFlickeredElsewhere(entry)
      if (seen === undefined) this.#view.delete(place)
      else this.#view.set(place, seen)
    }
    const names = [...changed.keys()].map(({ id }) => id)
    // Changes within a short time are delivered as one, so an instance may have changed back.
    if (isLive && !isNewChange && !names.some((id) => this.#reactions.hasFlickered(id))) {
      this.#reactions.fail(`received a change without a difference, of ${names.join(', ')}`)
    }
    this.#revision = Math.max(this.#revision, revision)
    this.#token = this.#plane?.token(this.#revision)
  }
}
