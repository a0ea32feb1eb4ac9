/**
 * The copy of the instances of one other zone.
 *
 * @module
 */

import { HORIZON_MS, VISITS_PER_TICK } from '../constants.ts'
import type { PlaneCore } from '../plane-core.ts'
import { serviceKeyText, type InstanceKey, type ServiceKey } from '../record/instance-key.ts'
import { retire } from '../retention/retire.ts'
import { showRemotes } from './remote.ts'
import { instanceKeyOf, RemoteEntry, type HomeZone } from '../table/entry.ts'
import type { StreamSource, Item } from './stream.ts'
import type { Copy, KeyedCopy, PageMessage, ServiceName } from './messages.ts'
import { zoneBucketOf, count, noSums } from './sums.ts'

export interface ReplicaOptions {
  readonly zone: string
  readonly core: PlaneCore
  readonly onChange: (item: Item) => void
}

export class Replica implements StreamSource {
  homeZone: HomeZone
  readonly sums = noSums()
  /** The number of remote instances that readers see. */
  shownCount = 0
  heardAtMs = -Infinity
  gap: StreamSource['gap'] = 'starting'
  readonly #options: ReplicaOptions
  readonly #remotes = new Set<RemoteEntry>()
  /** Remote instances that are kept for `explain`, with the plane time of their end. Oldest first. */
  readonly #unlisted = new Map<RemoteEntry, number>()
  /** The services that are not selected, with the last stream that contained them. */
  readonly #names = new Map<string, ServiceKey & { readonly stream: number }>()
  /** Walks over all remote instances, which continue at each tick. */
  readonly #walks: Iterator<void>[] = []

  constructor(options: ReplicaOptions) {
    this.#options = options
    this.homeZone = { zone: options.zone, state: 'reachable', unreachableSinceMs: 0 }
  }

  /** True while a walk may still change the sums. */
  get isBusy(): boolean {
    return this.#walks.length > 0
  }

  entries(): Iterable<RemoteEntry> {
    return this.#remotes
  }

  /** Whether the replica has neither instances nor tombstones. */
  get isEmpty(): boolean {
    return this.#remotes.size === 0
  }

  services(): Iterable<ServiceKey> {
    return this.#names.values()
  }

  has(service: ServiceKey): boolean {
    return this.#names.has(serviceKeyText(service))
  }

  apply(page: Pick<PageMessage, 'stream' | 'copies' | 'names' | 'sweep'>): void {
    const { stream, copies, names, sweep } = page
    for (const copy of copies) this.#put(copy, stream)
    for (const name of names) this.#name(name, stream)
    if (!sweep) return
    const buckets = new Set(sweep)
    this.gap = undefined
    this.#sweep(
      stream,
      (remote) => buckets.size > 0 && buckets.has(zoneBucketOf(instanceKeyOf(remote))),
    )
  }

  /** Sets the state of the zone, and shows or hides all remote instances accordingly. */
  enter(homeZone: HomeZone): void {
    this.homeZone = homeZone
    if (homeZone.state === 'removed') this.#sweep(Infinity, () => true)
    this.#walk((remote) => showRemotes(this.#options.core, remote))
  }

  /** Continues the walks, and drops the remote instances that have been unlisted for two hours. */
  tick(): void {
    const { time } = this.#options.core
    let visits = 0
    for (; this.isBusy && visits < VISITS_PER_TICK; visits += 1) {
      if (this.#walks[0]?.next().done) this.#walks.shift()
    }
    for (const [remote, atMs] of this.#unlisted) {
      if (time.lastMs - atMs < HORIZON_MS || (visits += 1) > VISITS_PER_TICK) return
      this.drop(remote)
    }
  }

  /** Forgets a remote instance that is not listed. */
  drop(remote: RemoteEntry): void {
    const { core } = this.#options
    this.#unlisted.delete(remote)
    this.#remotes.delete(remote)
    core.remoteTombstones.delete(remote)
    retire(core, remote)
    remote.service.dropRemote(remote)
    core.table.dropIfEmpty(remote.service)
  }

  #put({ key, record, isListed, heldSinceMs }: KeyedCopy, stream: number): void {
    const remotes = this.#options.core.table.service(key)?.remotes?.get(key.id)
    const known = remotes?.find(({ replica, zone }) => replica === this && zone === key.zone)
    const remote = known ?? this.#add(key)
    if (!remote) return
    remote.stream = stream
    const whole = isListed ? record : { ...remote.copy.record, life: record.life }
    this.#set(remote, { record: whole, isListed, heldSinceMs })
  }

  #add(key: InstanceKey): RemoteEntry | undefined {
    const { core } = this.#options
    if (this.#remotes.size - this.#unlisted.size >= core.options.limits.instancesMax) {
      core.options.metrics.peerRecordsRefused.limit.inc()
      return undefined
    }
    const service = core.table.takeService(key, core.feed.revision)
    const remote = new RemoteEntry({ ...key, service }, this)
    service.addRemote(remote)
    this.#remotes.add(remote)
    return remote
  }

  #set(remote: RemoteEntry, copy: Copy): void {
    const { core, onChange } = this.#options
    const key = instanceKeyOf(remote)
    count(this.sums, [key, remote.copy], -1)
    count(this.sums, [key, copy], 1)
    if (copy.isListed) this.#unlisted.delete(remote)
    else if (!this.#unlisted.has(remote)) this.#unlisted.set(remote, core.time.lastMs)
    remote.copy = copy
    showRemotes(core, remote)
    onChange(remote)
    if (copy.isListed) core.remoteTombstones.delete(remote)
    else core.remoteTombstones.add(remote)
  }

  #name({ env, service, isListed }: ServiceName, stream: number): void {
    const name = { env, service, stream }
    if (isListed) this.#names.set(serviceKeyText(name), name)
    else this.#names.delete(serviceKeyText(name))
    this.#options.onChange(name)
  }

  /**
   * Removes the service names, and the remote instances that `covers` selects, if they were last
   * seen before this stream.
   */
  #sweep(stream: number, covers: (remote: RemoteEntry) => boolean): void {
    for (const name of this.#names.values()) {
      if (name.stream < stream) this.#name({ ...name, isListed: false }, stream)
    }
    this.#walk((remote) => {
      const isGone = remote.copy.isListed && remote.stream < stream && covers(remote)
      if (isGone) this.#set(remote, { ...remote.copy, isListed: false })
    })
  }

  #walk(visit: (remote: RemoteEntry) => void): void {
    this.#walks.push(visiting(this.#remotes, visit))
    this.tick()
  }
}

function* visiting(
  remotes: Iterable<RemoteEntry>,
  visit: (remote: RemoteEntry) => void,
): Iterator<void> {
  for (const remote of remotes) yield visit(remote)
}
