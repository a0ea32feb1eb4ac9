/**
 * Keeps the endpoint index up to date, and collects the entries that may have become duplicates.
 * The index stays empty until the first agent registers, so a registry without agents pays nothing.
 *
 * @module
 */

import type { AgentIndex } from '../machines/agent-index.ts'
import type { PlaneOptions } from '../plane-options.ts'
import type { Facts } from '../record/facts.ts'
import type { InstanceRef } from '../record/instance-key.ts'
import type { Content } from '../record/record.ts'
import type { Entry } from '../table/entry.ts'
import type { Table } from '../table/table.ts'
import { EndpointIndex } from './endpoint-index.ts'

/** The number of entries that the first registration of an agent indexes, in a few milliseconds. */
const FIRST_SLICE = 2_000

/** An agent's instance that a node has refused or cancelled as an auxiliary port. */
export interface PendingPort {
  readonly ref: InstanceRef
  readonly facts: Facts
}

export class DuplicateTracker {
  readonly index: EndpointIndex
  /** The entries that have changed since `displaceDuplicates` last examined them. */
  readonly unexamined = new Set<Entry>()
  /** The records that the next sweep writes, by env, service and id. */
  readonly pendingPorts = new Map<string, PendingPort>()
  readonly #table: Table
  /** The entries from before the first agent that the index still lacks. Undefined until `activate`. */
  #unindexed: Iterator<Entry> | undefined

  constructor(table: Table, options: PlaneOptions, agents: AgentIndex) {
    this.#table = table
    this.index = new EndpointIndex(options, agents)
  }

  /** Starts to build the index, unless that has happened. The sweeps complete a large index. */
  activate(): void {
    if (this.#unindexed) return
    this.#unindexed = this.#table.entries()[Symbol.iterator]()
    this.indexMore(FIRST_SLICE)
  }

  /** Adds up to `count` of the entries from before the first agent. Returns whether more may be left. */
  indexMore(count: number): boolean {
    for (let done = 0; done < count; done += 1) {
      const next = this.#unindexed?.next()
      if (next?.done !== false) return false
      this.changed(next.value, null)
    }
    return true
  }

  /** Call it when an entry has appeared or disappeared, or its content or override has changed. */
  changed(entry: Entry, before: Content | null): void {
    const { content } = entry.record
    if (content?.tags.includes('agent') === true) this.activate()
    if (!this.#unindexed) return
    if (content !== before) {
      if (before) this.index.delete(entry, before)
      if (content) this.index.add(entry, content)
    }
    this.unexamined.add(entry)
  }

  /** Call it before an entry leaves the table, or a tombstone loses its content. */
  forget(entry: Entry): void {
    const { content } = entry.record
    if (this.#unindexed && content) this.index.delete(entry, content)
    this.unexamined.delete(entry)
  }
}
