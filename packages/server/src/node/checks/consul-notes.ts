/**
 * Names the Consul services whose failure nothing would notice. Their owners may accept that, so
 * these are notes and not risks.
 *
 * @module
 */

import type { ConsulModel } from '../../consul/index.ts'

export interface ConsulNoteParts {
  readonly consul: Pick<ConsulModel, 'unwatched'>
}

const NAMED_MAX = 5

export async function consulNotes({ consul }: ConsulNoteParts): Promise<string[]> {
  const { no_agent: withoutAgent, lost_address: lost } = await consul.unwatched()
  const notes: string[] = []
  if (withoutAgent.size > 0) {
    notes.push(
      `Consul services without a check, whose node follows no Rollcall agent, stay passing after their machine has failed: ${listOf(withoutAgent)}. Give each registration a check, or run "rollcall agent" on its machine.`,
    )
  }
  if (lost.size > 0) {
    notes.push(
      `Consul services without a check are registered at an address that the agent of their machine no longer reports: ${listOf(lost)}. The address may still work, as on another machine with the same hostname. Only if an instance does not answer, remove it with "rollcall cancel".`,
    )
  }
  return notes
}

/** Sorts by name, so that all nodes have the same note, and `doctor` prints it once. */
function listOf(counts: ReadonlyMap<string, number>): string {
  const names = [...counts.keys()].sort()
  const named = names.slice(0, NAMED_MAX).map((name) => {
    const count = counts.get(name) ?? 0
    return `"${name}" (${count} ${count === 1 ? 'instance' : 'instances'})`
  })
  const more = names.length - named.length
  return named.join(', ') + (more > 0 ? ` and ${more} more` : '')
}
