/**
 * A watcher that keeps its own view from a snapshot and later changes, like a client.
 *
 * @module
 */

import type { InstancePlane, ServiceChanges, ShownInstance } from '../src/instances/index.ts'
import { must } from './one-node-model.ts'

const WEB = { env: 'default', service: 'web' }

/** The properties of an instance that clients can see. */
type Look = readonly unknown[]

function look({ zone, record, heldSinceMs, revision }: ShownInstance): Look {
  const { version, weight, status } = record.content
  return [zone, version, weight, record.override?.value ?? status, heldSinceMs, revision]
}

function viewOf(instances: Iterable<ShownInstance>): Map<string, Look> {
  return new Map([...instances].map((each) => [each.id, look(each)]))
}

export class Watcher {
  readonly #plane: InstancePlane
  readonly #name: string
  #view = new Map<string, Look>()
  #revision = 0
  #token: string | undefined
  #unsubscribe: (() => void) | undefined
  restarts = 0
  resumptions = 0

  constructor(plane: InstancePlane, name: string) {
    this.#plane = plane
    this.#name = name
  }

  get isConnected(): boolean {
    return this.#unsubscribe !== undefined
  }

  /** Subscribes, then reads a snapshot or resumes with its token. */
  connect(): void {
    this.#unsubscribe = this.#plane.subscribe(WEB, (changes) => {
      this.#apply(changes)
    })
    const resumed = this.#token === undefined ? undefined : this.#plane.resume(WEB, this.#token)
    if (resumed?.kind === 'changes') {
      this.resumptions += 1
      this.#apply(resumed.changes)
    } else this.#startOver()
    this.checkView()
  }

  disconnect(): void {
    this.#unsubscribe?.()
    this.#unsubscribe = undefined
  }

  /** Compares the view with the plane when no changes are pending. */
  checkView(): void {
    if (!this.isConnected) return
    const instances = [...this.#plane.snapshot(WEB).instances]
    const isSame =
      instances.length === this.#view.size &&
      instances.every((each) => {
        const seen = this.#view.get(each.id)
        return look(each).every((value, at) => value === seen?.[at])
      })
    if (isSame) return
    const both = JSON.stringify({ view: [...this.#view], truth: [...viewOf(instances)] })
    throw new Error(`I5: watcher ${this.#name} differs from the node: ${both}`)
  }

  #startOver(): void {
    const { instances, token, revision } = this.#plane.snapshot(WEB)
    this.restarts += 1
    this.#view = viewOf(instances)
    this.#token = token
    this.#revision = revision
  }

  #apply({ changed, revision }: ServiceChanges): void {
    if (changed.size > 0) {
      must(
        revision > this.#revision,
        `I5: watcher ${this.#name} receives ${revision} after ${this.#revision}`,
      )
    }
    const received = new Set<string>()
    for (const [entry, reason] of changed) {
      const place = `${entry.zone} ${entry.id}`
      must(!received.has(place), `I5: watcher ${this.#name} receives ${place} twice`)
      received.add(place)
      if (entry.isShown()) this.#view.set(entry.id, look(entry))
      else {
        must(reason !== undefined, `${place} was removed without a reason`)
        this.#view.delete(entry.id)
      }
    }
    this.#revision = Math.max(this.#revision, revision)
    this.#token = this.#plane.token(this.#revision)
  }
}
