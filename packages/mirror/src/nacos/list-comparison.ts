/**
 * Finds the copies about which the servers of a Nacos cluster disagree. Pure: the lists and the time
 * are arguments.
 *
 * @module
 */

import { FINGERPRINT_KEY, type SideEntry } from '../side.ts'

/** Nacos replicates a write after 1 s, and repairs a lost message every 5 s. */
export const REPLICATION_MAX_MS = 15_000

/** The copies that one server lists. */
export interface ServerList {
  readonly url: string
  /** When the server was asked. */
  readonly atMs: number
  readonly copies: readonly SideEntry[]
  /** The services that the server has failed to list. */
  readonly unreadable: ReadonlySet<string>
}

export class ListComparison {
  /** When each difference was first seen, by the server and the copy that it lacks. */
  #sinceMs = new Map<string, number>()

  /** Describes the differences that replication should have ended; undefined without any. */
  compare(lists: readonly ServerList[], nowMs: number): string | undefined {
    const servers = lists.map((list) => ({ ...list, offered: offeredIn(list) }))
    const all = new Map(servers.flatMap(({ offered }) => [...offered]))
    const before = this.#sinceMs
    this.#sinceMs = new Map()
    // A list is not evidence for the time after it was read.
    const readAtMs = Math.min(...lists.map(({ atMs }) => atMs))
    const sentences: string[] = []
    for (const { url, offered, unreadable } of servers) {
      const lacking: SideEntry[] = []
      for (const [key, copy] of all) {
        if (offered.has(key) || unreadable.has(copy.service)) continue
        const difference = `${url} ${key}`
        const sinceMs = before.get(difference) ?? nowMs
        this.#sinceMs.set(difference, sinceMs)
        if (readAtMs - sinceMs >= REPLICATION_MAX_MS) lacking.push(copy)
      }
      const [first] = lacking
      if (!first) continue
      const example = `${first.id} of ${JSON.stringify(first.service)}`
      sentences.push(`${url} lacks ${lacking.length} of them, such as ${example}.`)
    }
    return sentences.length > 0 ? sentences.join(' ') : undefined
  }
}

/** Returns the copies that clients get, by their content. Only some lists have the disabled ones. */
function offeredIn({ copies }: ServerList): Map<string, SideEntry> {
  const keyOf = ({ service, id, status, metadata }: SideEntry): string =>
    `${service} ${id} ${status} ${metadata[FINGERPRINT_KEY]}`
  const enabled = copies.filter(({ status }) => status !== 'disabled')
  return new Map(enabled.map((copy) => [keyOf(copy), copy]))
}
