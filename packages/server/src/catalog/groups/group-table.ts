import { removeFrom } from '@rollcall/runtime'
import type { KeyValue } from '../engine.ts'
import { decodeJson } from '../engine/json-value.ts'
import { compareKeys } from '../engine/key-order.ts'
import {
  GROUP_PART,
  GROUP_PUBLICATION,
  GROUP_SPEC,
  parseGroupKey,
  type GroupKey,
} from '../key-schema.ts'
import { OrderedMap } from '../collections/ordered-map.ts'
import type { Reducer } from '../view/reducer.ts'
import {
  ackOf,
  decodeAssignment,
  fixedCount,
  type Ack,
  type Assignment,
  type Checkpoint,
  type GroupSpec,
  type PublicationRecord,
  type WorkerRecord,
  type WorkerReport,
} from './group-records.ts'
import type { Member } from './plan.ts'

/** A record with the revision of its last change. */
export type At<Stored> = Stored & { readonly revision: number }

export interface WorkerEntry extends At<Member> {
  readonly lease: number
}

/** All records of a group in the view. */
export class GroupEntry {
  readonly name: string
  spec: GroupSpec | undefined
  specRevision = 0
  published: At<PublicationRecord> | undefined
  readonly members = new Map<string, WorkerEntry>()
  readonly assignments = new Map<string, At<Assignment>>()
  readonly acks = new Map<string, At<Ack>>()
  readonly checkpoints = new Map<string, At<Checkpoint>>()
  /**
   * Counts changes to the records that a plan depends on. Overwriting an existing checkpoint does
   * not count.
   */
  changes = 0
  /** Counts changes to the settings and the members. */
  inputs = 0

  constructor(name: string) {
    this.name = name
  }

  put({ part, id }: GroupKey, entry: KeyValue): void {
    const { value, modRevision: revision, createRevision: inc, lease } = entry
    if (part !== GROUP_PART.checkpoint || !this.checkpoints.has(id)) this.changes += 1
    switch (part) {
      case GROUP_SPEC:
        this.spec = decodeJson(value) as GroupSpec
        this.specRevision = revision
        this.inputs += 1
        break
      case GROUP_PUBLICATION:
        this.published = { ...(decodeJson(value) as PublicationRecord), revision }
        break
      case GROUP_PART.member:
        this.members.set(id, { ...(decodeJson(value) as WorkerRecord), inc, lease, revision })
        this.inputs += 1
        break
      case GROUP_PART.assignment:
        this.assignments.set(id, { ...decodeAssignment(value, revision), revision })
        break
      case GROUP_PART.ack:
        this.acks.set(id, { ...(decodeJson(value) as Ack), revision })
        break
      case GROUP_PART.checkpoint:
        this.checkpoints.set(id, { ...(decodeJson(value) as Checkpoint), revision })
        break
    }
  }

  delete({ part, id }: GroupKey): void {
    this.changes += 1
    if (part === GROUP_SPEC) this.spec = undefined
    else if (part === GROUP_PUBLICATION) this.published = undefined
    else if (part === GROUP_PART.assignment) this.assignments.delete(id)
    else if (part === GROUP_PART.ack) this.acks.delete(id)
    else if (part === GROUP_PART.checkpoint) this.checkpoints.delete(id)
    else if (this.members.delete(id)) this.inputs += 1
  }

  /** The shards that count against the limit for all groups. */
  get size(): number {
    return this.spec ? (fixedCount(this.spec.source) ?? this.published?.admitted ?? 0) : 0
  }

  get isEmpty(): boolean {
    const { spec, published, members, assignments, acks, checkpoints } = this
    const records = members.size + assignments.size + acks.size + checkpoints.size
    return spec === undefined && published === undefined && records === 0
  }
}

/** Worker groups by name. */
export class GroupTable implements Reducer {
  readonly #groups = new OrderedMap<string, GroupEntry>(undefined, compareKeys)
  /** The keys of the members under each lease. */
  readonly #byLease = new Map<number, Set<string>>()
  #shards = 0

  /** The sum of the sizes of all groups. */
  get shards(): number {
    return this.#shards
  }

  get size(): number {
    return this.#groups.size
  }

  put(entry: KeyValue): void {
    const key = parseGroupKey(entry.key)
    const group = this.#groups.get(key.group) ?? new GroupEntry(key.group)
    if (group.isEmpty) this.#groups.set(key.group, group)
    this.#shards -= group.size
    this.#unlist(entry.key, key, group)
    if (key.part === GROUP_PART.member) {
      this.#byLease.set(entry.lease, (this.#byLease.get(entry.lease) ?? new Set()).add(entry.key))
    }
    group.put(key, entry)
    this.#shards += group.size
  }

  delete(stored: string): void {
    const key = parseGroupKey(stored)
    const group = this.#groups.get(key.group)
    if (!group) return
    this.#shards -= group.size
    this.#unlist(stored, key, group)
    group.delete(key)
    this.#shards += group.size
    if (group.isEmpty) this.#groups.delete(key.group)
  }

  /** Returns a group. A group without settings has been deleted, and is returned as undefined. */
  get(name: string): GroupEntry | undefined {
    const group = this.#groups.get(name)
    return group?.spec && group
  }

  /**
   * Like `get`, but also returns a group without settings. While a view loads, a group's other
   * records may arrive before its settings.
   */
  recordsOf(name: string): GroupEntry | undefined {
    return this.#groups.get(name)
  }

  /** Returns the groups sorted by name, starting at `name`. */
  *from(name: string): Generator<readonly [string, GroupEntry], void, undefined> {
    for (const [found, group] of this.#groups.entries(name)) if (group.spec) yield [found, group]
  }

  /** Returns the members whose membership is attached to the lease. */
  under(lease: number): GroupKey[] {
    return Array.from(this.#byLease.get(lease) ?? [], parseGroupKey)
  }

  #unlist(stored: string, { part, id }: GroupKey, { members }: GroupEntry): void {
    const lease = part === GROUP_PART.member ? members.get(id)?.lease : undefined
    if (lease !== undefined) removeFrom(this.#byLease, lease, stored)
  }
}

/** Returns the last report of a member that is present. */
export function reportOf({ members, acks }: GroupEntry, member: string): WorkerReport | undefined {
  return ackOf(acks, member, members.get(member)?.inc ?? 0)?.report
}

/** Returns how many shards of a group fail. */
export function failingOf(group: GroupEntry): number {
  let failing = 0
  for (const member of group.acks.keys()) failing += reportOf(group, member)?.failing ?? 0
  return failing
}
