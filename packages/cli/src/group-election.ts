/**
 * Names the elections of the commands that scale a worker group.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { LIMITS } from '@rollcall/protocol'

/**
 * Returns the name of the election. It starts with the group's name, so that one access rule for a
 * prefix covers both.
 */
export function electionOf(group: string, command: 'scale' | 'fetch'): string {
  const name = `${group}:${command}`
  if (name.length <= LIMITS.nameMaxLength) return name
  const end = `:${createHash('sha256').update(group).digest('hex').slice(0, 8)}:${command}`
  return group.slice(0, LIMITS.nameMaxLength - end.length) + end
}
