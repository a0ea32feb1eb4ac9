/**
 * What a node keeps for each application while requests ask for it.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'

const VIEWED_APPS_MAX = 1_000
/** Shorter than a machine stays healthy, so a node that was cut off has forgotten a lost machine. */
export const FORGET_AFTER_MS = 30_000

export class ViewedApps<View extends { readonly size: number }> {
  readonly #clock: Pick<Clock, 'after'>
  readonly #views = new Map<string, { readonly view: View; readonly cancel: () => void }>()

  constructor(clock: Pick<Clock, 'after'>) {
    this.#clock = clock
  }

  /** The sum of the sizes of all views. */
  get size(): number {
    let size = 0
    for (const { view } of this.#views.values()) size += view.size
    return size
  }

  get(app: string): View | undefined {
    return this.#views.get(app)?.view
  }

  /** Keeps a view for another `FORGET_AFTER_MS`. A full node forgets the view that was asked for longest ago. */
  keep(app: string, view: View): void {
    this.#forget(app)
    const [oldest = ''] = this.#views.keys()
    if (this.#views.size >= VIEWED_APPS_MAX) this.#forget(oldest)
    const cancel = this.#clock.after(FORGET_AFTER_MS, () => this.#views.delete(app), 'background')
    this.#views.set(app, { view, cancel })
  }

  #forget(app: string): void {
    this.#views.get(app)?.cancel()
    this.#views.delete(app)
  }
}
