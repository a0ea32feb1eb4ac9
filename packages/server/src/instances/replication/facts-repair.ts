/**
 * Repairs content after an upgrade from the first release. Nodes of that release drop facts that
 * were added later, and digests do not detect this, since they compare stamps and not content. So
 * when the last of these nodes was upgraded or has left, this node sends all instances with such
 * facts to its peers.
 *
 * @module
 */

import { hasLaterFacts } from '../record/record-codec.ts'
import type { InboxOptions } from './inbox.ts'
import type { PeerIdentity } from './peer-transport.ts'
import { FIRST_PEER_VERSION } from './wire/peer-version.ts'

type Parts = Pick<InboxOptions, 'core' | 'routes' | 'batches'>

export class FactsRepair {
  readonly #parts: Parts
  /** Nodes of the first release. */
  readonly #older = new Set<string>()

  constructor(parts: Parts) {
    this.#parts = parts
  }

  connected({ node, version }: Pick<PeerIdentity, 'node' | 'version'>): void {
    if (version === FIRST_PEER_VERSION) this.#older.add(node)
    else this.left(node)
  }

  /** Called when a node has left or was upgraded. */
  left(node: string): void {
    if (this.#older.delete(node) && this.#older.size === 0) this.#queueAll()
  }

  #queueAll(): void {
    const { core, routes, batches } = this.#parts
    for (const entry of core.table.entries()) {
      const { content } = entry.record
      if (!content || !hasLaterFacts(content)) continue
      for (const link of routes.links.values()) batches.queueFor(link, entry)
    }
  }
}
