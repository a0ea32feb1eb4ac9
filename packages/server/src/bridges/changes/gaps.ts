/**
 * Describes the periods for which the list of changes may be incomplete. Pure.
 *
 * @module
 */

import type { ChangeSource } from '@rollcall/protocol'
import { appendTo } from '@rollcall/runtime'
import type { Interruption } from './journal-file.ts'

export interface Coverage {
  readonly node: string
  readonly sinceMs: number
  readonly untilMs: number
  readonly sources: readonly ChangeSource[]
  readonly interruptions: readonly Interruption[]
}

const WORDS: Readonly<Record<ChangeSource['source'], string>> = {
  instances: 'services, machines',
  keys: 'keys, Sentinel rules',
  leases: 'keys with a lease',
  resources: 'resources',
}

export function gapsOf({ node, sinceMs, untilMs, sources, interruptions }: Coverage): string[] {
  const late = new Map<number, string[]>()
  for (const { source, completeSince } of sources)
    if (completeSince > sinceMs) appendTo(late, completeSince, WORDS[source])
  const gaps = Array.from(late, ([atMs, words]) => {
    const what = words.join(', ').replace(/, ([^,]+)$/, ' and $1')
    return `For ${what}, the list is complete only since ${timeText(atMs + 999)}.`
  })
  const within = interruptions.filter(({ fromMs, toMs }) => toMs >= sinceMs && fromMs <= untilMs)
  for (const cause of ['stopped', 'restored', 'compacted', 'absent'] as const) {
    const all = within.filter((one) => one.cause === cause)
    const [first, last] = [all[0], all.at(-1)]
    if (!first || !last) continue
    const times = all.length > 1 ? ` ${all.length} times` : ''
    const period = `between ${timeText(first.fromMs)} and ${timeText(last.toMs + 999)}`
    const texts = {
      stopped: `Node "${node}" restarted${times} ${period}, and recorded nothing while it was stopped.`,
      restored: `The catalog was restored from a backup at ${timeText(last.toMs)}. The list lacks what the restore has changed.`,
      compacted: `Node "${node}" fell behind the catalog${times} ${period}, so changes of keys, rules and drains may be missing.`,
      absent: `Node "${node}" was stalled or cut off${times} ${period}. It may lack changes of that time, or list them with a later time; ask another node.`,
    }
    gaps.push(texts[cause])
  }
  return gaps
}

/** Omits the milliseconds. Add 999 to the end of a gap, so that the text covers all of it. */
function timeText(atMs: number): string {
  return new Date(atMs).toISOString().replace(/\.\d+Z$/, 'Z')
}
