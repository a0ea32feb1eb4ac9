import { invariant } from '@rollcall/runtime'
import { POOL_ID } from '../namespaces/namespace-record.ts'
import type { NamespaceNode, NamespaceTable } from '../namespaces/namespace-table.ts'
import { PatternCache } from '../patterns/patterns.ts'

/**
 * Finds the namespaces of a new machine: every leaf whose pattern matches the hostname, or else the
 * pool.
 */
export class Placement {
  readonly #patterns = new PatternCache()

  of(hostname: string, namespaces: NamespaceTable): readonly NamespaceNode[] {
    const found = this.matching(hostname, namespaces)
    if (found.length > 0) return found
    const pool = namespaces.get(POOL_ID)
    invariant(pool !== undefined, 'every catalog has a pool')
    return [pool]
  }

  /** Returns the leaves whose pattern matches the hostname. */
  matching(hostname: string, namespaces: NamespaceTable): readonly NamespaceNode[] {
    return Array.from(namespaces.matching()).filter(({ match }) => this.finds(match, hostname))
  }

  finds(match: string | undefined, hostname: string): boolean {
    return match !== undefined && this.#patterns.get(match, 'match').find(hostname)
  }
}
