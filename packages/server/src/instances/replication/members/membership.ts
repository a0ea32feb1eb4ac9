/**
 * The members of the cluster. Every node registers itself as an instance of `infra.discovery`, and
 * finds its peers in that service.
 *
 * @module
 */

import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import { tombstoneOf } from '../../writes/tombstone.ts'
import type { Entry } from '../../table/entry.ts'
import type { PlaneCore } from '../../plane-core.ts'
import { isLive } from '../../record/record.ts'

/** How clients reach a node. */
export type Scheme = 'http' | 'https'

export interface KnownMember {
  readonly node: string
  /** `host:port` */
  readonly address: string
  readonly scheme: Scheme
  readonly entry: Entry
}

/** The members of the zone of this node, including this node and hidden nodes. */
export function* members(core: PlaneCore): Iterable<KnownMember> {
  for (const member of membersSeen(core)) if (isLive(member.entry.record)) yield member
}

/** Whether `members` has another node. It runs for each catalog response, hence the fast path. */
export function hasOtherMembers(core: PlaneCore): boolean {
  const { node } = core.options
  let records = 0
  for (const service of core.table.named(DISCOVERY_SERVICE)) records += service.records
  if (records === 1 && memberEntry(core, node)) return false
  for (const member of members(core)) if (member.node !== node) return true
  return false
}

/** Like `members`, but also includes nodes that have left. */
export function* membersSeen(core: PlaneCore): Iterable<KnownMember> {
  const { zone } = core.options
  for (const service of core.table.named(DISCOVERY_SERVICE)) {
    for (const entry of service.entries()) {
      if (entry.zone !== zone || !entry.record.life) continue
      if (entry !== memberEntry(core, entry.id)) continue
      const url = entry.record.content?.addresses[0] ?? ''
      yield { node: entry.id, address: addressOf(url), scheme: schemeOf(url), entry }
    }
  }
}

/**
 * Returns the entry of a current or former member. A node registers in its default env, so it has
 * a second entry after a restart with another one. The entry of the later process counts.
 */
export function memberEntry(core: PlaneCore, node: string): Entry | undefined {
  let latest: Entry | undefined
  for (const service of core.table.named(DISCOVERY_SERVICE)) {
    const entry = service.get(core.options.zone, node)
    if (entry && (!latest || incarnationIn(entry) > incarnationIn(latest))) latest = entry
  }
  return latest
}

function incarnationIn({ record }: Entry): number {
  return record.life?.home.inc ?? 0
}

/** `http://host:port` → `host:port` */
export function addressOf(url: string): string {
  return /^(?:[a-z]+:\/\/)?([^/]*)/.exec(url)?.[1] ?? ''
}

export function schemeOf(url: string): Scheme {
  return url.startsWith('https:') ? 'https' : 'http'
}

/** Ends the membership of a node that leaves or is removed. */
export function endMember(core: PlaneCore, entry: Entry): void {
  const { life } = entry.record
  if (!life) return
  const tomb = tombstoneOf(core, life, life.lifetime)
  core.write(entry, { life: tomb }, { event: 'cancelled', reason: 'cancelled' })
  core.scheduleTombstone(entry, core.time.lastMs)
}
