/**
 * A quick test for the list of one Consul node, which scans all instances. Deriving the node of each
 * instance would parse its registration or its address. A `WeakMap` of the results would avoid that,
 * but the garbage collector cannot split its work on such a map into steps.
 *
 * @module
 */

import { originalName } from '@rollcall/protocol'
import type { ShownInstance } from '../../../operations/index.ts'

type Texts = Pick<ShownInstance['record']['content'], 'foreign' | 'addresses' | 'hostname'>

/**
 * Returns a test that is true for every instance on the node with this lowercase name, and for few
 * others. It searches all texts from which `registrationOf` may take the name.
 */
export function mentionsNode(node: string): (storedId: string, content: Texts) => boolean {
  const asJson = JSON.stringify(node)
  const hasName = (text: string): boolean => text.toLowerCase().includes(node)
  return (storedId, { foreign, addresses, hostname }) =>
    addresses.some(hasName) ||
    foreign.toLowerCase().includes(asJson) ||
    hasName(hostname) ||
    hasName(originalName(storedId))
}
