/**
 * What has changed since the last events. It names services instead of copying them, so a slow viewer
 * receives only their latest state.
 *
 * @module
 */

import type { CatalogEvent, CatalogPart, KeyChange } from '@rollcall/protocol'
import type { ServiceKey } from '../../../operations/index.ts'

const KEYS_MAX = 100

export class News {
  /** By their text, oldest first. */
  readonly services = new Map<string, ServiceKey>()
  readonly parts = new Set<CatalogPart>()
  #keys: KeyChange[] = []
  #omitted = 0

  /** Calls `change` only if there is room for it. */
  addKey(change: () => KeyChange): void {
    if (this.#keys.length < KEYS_MAX) this.#keys.push(change())
    else this.#omitted += 1
  }

  add(other: News): void {
    for (const [text, key] of other.services) this.services.set(text, key)
    for (const part of other.parts) this.parts.add(part)
    for (const change of other.#keys) this.addKey(() => change)
    this.#omitted += other.#omitted
  }

  takeCatalog(): CatalogEvent | undefined {
    if (this.parts.size === 0) return undefined
    const event = { parts: [...this.parts], keys: this.#keys, omitted: this.#omitted }
    this.parts.clear()
    this.#keys = []
    this.#omitted = 0
    return event
  }
}
