/**
 * Origins in files and messages. Thousands of stamps have only a few origins, so each line or
 * message lists its origins once, and its stamps refer to them by index.
 *
 * @module
 */

import { getOrAdd } from '@rollcall/runtime'
import type { PartReader } from './part-reader.ts'
import { CLIENT, type Origin } from './stamp.ts'

/** Collects the origins of one line or message. */
export interface OriginWriter {
  /** Returns the index of an origin; adds it to the list if it is missing. */
  origin(origin: Origin): number
}

/** Far more than a valid line or message contains. */
const LISTED_MAX = 20_000

/**
 * Interns the origins of one file or channel: equal origins share one object, so a million records
 * need only a few objects.
 */
export class OriginPool {
  readonly #byNode = new Map<string, Map<number, Origin>>()
  readonly #sizeMax: number
  #size = 0

  /** Keeps at most `sizeMax` origins, so that a peer cannot fill the memory. */
  constructor(sizeMax = Number.POSITIVE_INFINITY) {
    this.#sizeMax = sizeMax
  }

  /** Reads the list of origins of a line or message. */
  read(part: unknown, reader: PartReader): Origin[] {
    return reader.list(part, LISTED_MAX, (item) => {
      const fields = reader.fields(item, 2)
      const inc = reader.count(fields[1])
      if (fields[0] === '' && inc === 0) return CLIENT
      const known = this.#byNode.get(fields[0] as string)?.get(inc)
      if (known) return known
      const node = reader.name(fields[0])
      return reader.isValid ? this.#add(node, inc) : CLIENT
    })
  }

  /** Returns the greatest incarnation of a node that was read; 0 if there was none. */
  lastIncarnationOf(node: string): number {
    return Math.max(0, ...(this.#byNode.get(node)?.keys() ?? []))
  }

  #add(node: string, inc: number): Origin {
    if (this.#size >= this.#sizeMax) {
      this.#byNode.clear()
      this.#size = 0
    }
    const origin = { node, inc }
    getOrAdd(this.#byNode, node, () => new Map<number, Origin>()).set(inc, origin)
    this.#size += 1
    return origin
  }
}
