import { keyOfPrimary } from '../key-schema.ts'
import type { ResourceIndex, ResourceRow } from '../resources/resource-record.ts'
import { HOSTNAME, MACHINE } from '../resource-types/known-types.ts'
import { ShardedMap } from '../collections/sharded-map.ts'

/**
 * Normalises a hostname, so that all spellings that DNS treats as one name give the same string.
 */
export type FoldName = (name: string) => string

/** The longest name that a DNS query can contain. */
const NAME_MAX_LENGTH = 253
/** Matches one DNS label. Text beyond the maximum label length continues in the next label. */
const LABEL = /[^.]{1,63}/g

/** The rows of machines by hostname, in any spelling. Nearly every machine has a single row. */
export class HostIndex implements ResourceIndex {
  readonly fold: FoldName
  readonly #hosts = new ShardedMap<ResourceRow | readonly ResourceRow[]>()
  /** Rows by the folded suffixes of hostnames with several labels, such as `example-org`. */
  readonly #ends = new ShardedMap<Set<ResourceRow>>()

  constructor(fold: FoldName) {
    this.fold = fold
  }

  put(row: ResourceRow, before: ResourceRow | undefined): void {
    if (row.type !== MACHINE) return
    if (before) this.delete(before)
    const hostname = hostnameOf(row)
    this.#set(hostname, [...this.spelled(hostname), row])
    for (const end of this.#endsOf(hostname)) this.#ends.getOrAdd(end, new Set()).add(row)
  }

  delete(row: ResourceRow): void {
    if (row.type !== MACHINE) return
    const hostname = hostnameOf(row)
    const left = this.spelled(hostname).filter((other) => other !== row)
    this.#set(hostname, left)
    for (const end of this.#endsOf(hostname)) {
      const rows = this.#ends.get(end)
      rows?.delete(row)
      if (rows?.size === 0) this.#ends.take(end)
    }
  }

  /** Returns the rows with exactly this hostname. */
  rows(hostname: string): readonly ResourceRow[] {
    const key = keyOfPrimary(hostname)
    return this.spelled(hostname).filter((row) => row.key === key)
  }

  /** Returns the rows with this hostname in any spelling. */
  spelled(hostname: string): readonly ResourceRow[] {
    const found = this.#hosts.get(this.fold(hostname))
    if (found === undefined) return []
    return 'id' in found ? [found] : found
  }

  /** Returns the other hostnames that differ from this one only in letter case, sorted. */
  namesakes(hostname: string): readonly string[] {
    const names = this.spelled(hostname)
      .map(hostnameOf)
      .filter((name) => name !== hostname && name.toLowerCase() === hostname.toLowerCase())
    return names.length < 2 ? names : [...new Set(names)].sort()
  }

  /** Returns the rows whose hostname has further labels before `end`. */
  below(end: string): ReadonlySet<ResourceRow> {
    return this.#ends.get(this.fold(end)) ?? new Set()
  }

  #set(hostname: string, rows: readonly ResourceRow[]): void {
    const folded = this.fold(hostname)
    const [only] = rows
    if (only === undefined) this.#hosts.take(folded)
    // Most hostnames are their own folded form, so the key shares the string of the row.
    else this.#hosts.set(folded === hostname ? hostname : folded, rows.length === 1 ? only : rows)
  }

  #endsOf(hostname: string): readonly string[] {
    if (hostname.length > NAME_MAX_LENGTH) return []
    const labels = [...hostname.matchAll(LABEL)]
    return labels.slice(1).map(({ index }) => this.fold(hostname.slice(index)))
  }
}

export function hostnameOf({ properties }: Pick<ResourceRow, 'properties'>): string {
  return properties[HOSTNAME] ?? ''
}
