/**
 * The names of machines, and of the namespaces that contain them.
 *
 * @module
 */

import { isLoopback } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import {
  HOSTNAME,
  MACHINE,
  type Catalog,
  type Operations,
  type Resource,
} from '../../operations/index.ts'
import { joinLabels } from './names.ts'
import { createRecordCache } from './record-cache.ts'
import { addressRecords, NO_RECORDS, parseHost, type Host, type RecordSet } from './records.ts'
import { rescanned } from './rescanned.ts'
import { Spellings, unlessRefused } from './spellings.ts'

/** More addresses fit into no message. */
const MACHINES_MAX = 4_096
const ABSENT: ReadonlySet<string | undefined> = new Set(['dead', 'offline'])

export class MachineNames implements Disposable {
  readonly #ttl: number
  readonly #cache = createRecordCache()
  readonly #unusual: () => Spellings<string>
  readonly #unsubscribe: () => void
  /** Counts the changes of the tree. The revision of the catalog also changes with each key. */
  #revision = 0

  /** `all` has every right, and serves only to find spellings. */
  constructor(all: Catalog, { ttl, clock }: { readonly ttl: number; readonly clock: Clock }) {
    this.#ttl = ttl
    let last: { readonly revision: number; readonly names: Spellings<string> } | undefined
    this.#unusual = rescanned(clock, () => {
      const revision = this.#revision
      if (last?.revision !== revision) last = { revision, names: unusualNames(all) }
      return last.names
    })
    const changed = (): void => {
      this.#revision += 1
    }
    const ends = [
      all.subscribe((part) => {
        if (part === 'namespaces') changed()
      }),
      all.namespaces.onRestart(changed),
    ]
    this.#unsubscribe = () => {
      for (const end of ends) end()
    }
  }

  [Symbol.dispose](): void {
    this.#unsubscribe()
  }

  /** Returns undefined if the machine does not exist for the caller. */
  machine(head: readonly string[], operations: Operations): RecordSet | undefined {
    if (head.length === 0) return NO_RECORDS
    const { machines } = operations.catalog
    const exists = (hostname: string): boolean => machines.find(hostname).length > 0
    const asked = joinLabels(head)
    const hostname = exists(asked) ? asked : this.#unusual().find(asked).find(exists)
    if (hostname !== undefined) return this.#recordsOf(machines.find(hostname), operations)
    return this.#unusual().hasBelow(asked, exists) ? NO_RECORDS : undefined
  }

  /** `head` goes from the leaf up, without the root. */
  namespace(head: readonly string[], operations: Operations): RecordSet | undefined {
    if (head.some((label) => label.includes('/'))) return undefined
    const ns = head.toReversed().join('/')
    const { catalog, caller } = operations
    const id = `${caller.rights.digest} ${isLoopback(caller.address ?? '')} ${ns}`
    const cached = this.#cache.get(id)
    if (cached?.revision === this.#revision) return cached.records
    const list = (): readonly Resource[] | undefined =>
      catalog.namespaces.find(ns) &&
      catalog.resources.list({ type: MACHINE, ns, limit: MACHINES_MAX }).resources
    const rows = unlessRefused(list)
    if (!rows) return ns === '' ? NO_RECORDS : undefined
    const present = rows.filter(({ properties }) => !ABSENT.has(properties['status']))
    const records = this.#recordsOf(present.length > 0 ? present : rows, operations)
    this.#cache.set(id, { revision: this.#revision, records })
    return records
  }

  #recordsOf(rows: readonly Resource[], { caller }: Operations): RecordSet {
    const isOffered = ({ text }: Host): boolean =>
      !isLoopback(text) || isLoopback(caller.address ?? '')
    return addressRecords(
      rows.flatMap((row) => mainHosts(hostsOf(row).filter(isOffered))),
      this.#ttl,
    )
  }
}

function hostsOf({ properties }: Resource): Host[] {
  return (properties['ip'] ?? '').split(',').flatMap((text) => parseHost(text.trim()) ?? [])
}

/**
 * The first address of each family, and all in 10.0.0.0/8, which lodastack answers. The others often
 * belong to bridges for containers.
 */
function mainHosts(hosts: readonly Host[]): Host[] {
  return hosts.filter(
    (host) => host.text.startsWith('10.') || host === hosts.find(({ type }) => type === host.type),
  )
}

/** The hostnames that differ from their folded form, or need several labels. */
function unusualNames({ resources }: Catalog): Spellings<string> {
  const names = new Spellings<string>()
  const rows = resources.list({ type: MACHINE, ns: '', limit: Infinity }).resources
  for (const hostname of new Set(rows.map(({ properties }) => properties[HOSTNAME] ?? ''))) {
    if (!/^[a-z\d-]{0,63}$/.test(hostname)) names.add(hostname, hostname)
  }
  return names
}
