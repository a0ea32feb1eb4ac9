import type { Format } from './formats.ts'

/**
 * Builds the cache keys of one list, and reuses the last key. A map finds the same string again
 * without hashing or comparing its characters.
 */
export class ListKey {
  readonly #name: string
  #view = ''
  #format: Format | undefined
  #key = ''

  constructor(name: string) {
    this.#name = name
  }

  for(view: string, format: Format): string {
    if (view !== this.#view || format !== this.#format) {
      this.#view = view
      this.#format = format
      this.#key = `eureka ${format.name} ${view} ${this.#name}`
    }
    return this.#key
  }
}
