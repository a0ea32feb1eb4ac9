import { normalIp, withoutPrefixLength } from '@rollcall/runtime/normal-ip'
import { MACHINE } from '../resource-types/known-types.ts'
import type { ResourceIndex, ResourceRow } from '../resources/resource-record.ts'
import { ShardedMap } from '../collections/sharded-map.ts'

/** The maximum number of addresses indexed per row, which limits the memory for a long list. */
const IPS_MAX = 16

/** The rows of machines by the addresses in their `ip`. Most addresses have a single row. */
export class IpIndex implements ResourceIndex {
  readonly #rows = new ShardedMap<ResourceRow | Set<ResourceRow>>()

  put(row: ResourceRow, before: ResourceRow | undefined): void {
    if (before) this.delete(before)
    for (const ip of ipsOf(row)) {
      const found = this.#rows.getOrAdd(ip, row)
      if (found instanceof Set) found.add(row)
      else if (found !== row) this.#rows.set(ip, new Set([found, row]))
    }
  }

  delete(row: ResourceRow): void {
    for (const ip of ipsOf(row)) {
      const found = this.#rows.get(ip)
      const isLast = found instanceof Set ? found.delete(row) && found.size === 0 : found === row
      if (isLast) this.#rows.take(ip)
    }
  }

  rows(ip: string): ReadonlySet<ResourceRow> {
    const found = this.#rows.get(normalIp(ip) ?? '') ?? new Set()
    return found instanceof Set ? found : new Set([found])
  }
}

function ipsOf({ type, properties }: ResourceRow): string[] {
  if (type !== MACHINE) return []
  return (properties['ip'] ?? '')
    .split(',', IPS_MAX)
    .flatMap((text) => normalIp(withoutPrefixLength(text.trim())) ?? [])
}
