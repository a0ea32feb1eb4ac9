import { createHash } from 'node:crypto'
import { hostKey } from '../../../instances/index.ts'
import type { Machine } from '../identity/machine-directory.ts'

const HASH_LENGTH = 16

/** Returns the hash that marks the overrides of a drain. A hostname may be too long for a stamp. */
export function machineHash(name: string): string {
  return createHash('sha256').update(hostKey(name)).digest('hex').slice(0, HASH_LENGTH)
}

/** Returns the hashes of all names under which a machine may have been drained. */
export function hashesOf(
  machine: Pick<Machine, 'name' | 'addresses'> & Partial<Pick<Machine, 'formerKeys'>>,
): Set<string> {
  const { name, formerKeys = [], addresses } = machine
  return new Set([name, ...formerKeys, ...addresses].map(machineHash))
}
