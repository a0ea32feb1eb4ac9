import { Listeners } from '@rollcall/runtime'
import type { InstancePlane } from '../../instances/index.ts'
import { SENTINEL_ENV } from './machine.ts'

export type AppPlane = Pick<InstancePlane, 'list' | 'subscribe'>

/** Calls listeners when a machine of any application appears, changes or disappears. */
export class AppChanges {
  readonly #plane: AppPlane
  readonly #listeners = new Listeners()
  /** By application. Empty while there are no listeners. */
  readonly #subscriptions = new Map<string, () => void>()

  constructor(plane: AppPlane) {
    this.#plane = plane
  }

  /** Returns a function that removes the listener. */
  subscribe(listener: () => void): () => void {
    // Wrapped, since the same function may be added several times.
    const remove = this.#listeners.add(() => listener())
    this.#followApps()
    return () => {
      remove()
      if (this.#listeners.isEmpty) this.#stop()
    }
  }

  /** Finds new applications. Call it about every second. */
  look(): void {
    if (!this.#listeners.isEmpty && this.#followApps()) this.#listeners.notify()
  }

  /** Returns whether there are other applications than before. */
  #followApps(): boolean {
    const apps = new Set<string>()
    for (const { service } of this.#plane.list({ env: SENTINEL_ENV })) apps.add(service)
    let hasChanged = false
    for (const [app, stop] of this.#subscriptions) {
      if (apps.has(app)) continue
      stop()
      this.#subscriptions.delete(app)
      hasChanged = true
    }
    for (const app of apps) {
      if (this.#subscriptions.has(app)) continue
      const key = { env: SENTINEL_ENV, service: app }
      const stop = this.#plane.subscribe(key, () => {
        this.#listeners.notify()
      })
      this.#subscriptions.set(app, stop)
      hasChanged = true
    }
    return hasChanged
  }

  #stop(): void {
    for (const stop of this.#subscriptions.values()) stop()
    this.#subscriptions.clear()
  }
}
