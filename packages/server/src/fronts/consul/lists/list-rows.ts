/**
 * The rows of one list, shared by all callers with the same rights. An update processes only the
 * instances that have changed, and the parts that contain their rows.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import { compareText, type Steps } from '@rollcall/runtime'
import type { ShownInstance } from '../../../operations/index.ts'
import { sorted } from '../../shared/answers/sorted.ts'
import type { ListForm } from './list-forms.ts'
import {
  isLocal,
  ListMembers,
  type Admit,
  type MemberChange,
  type LiveRecord,
  type ListSource,
} from './list-members.ts'
import { InstanceRows, nodeNameOf, type AddedWeights, type ListRow } from './instance-rows.ts'
import { edited, type KeptRow, type Part } from './row-parts.ts'
import { Summaries } from './summaries.ts'

/**
 * The most instances in one list, which is about 200 MB as plain text. The list of service names
 * has no limit.
 */
const INSTANCES_MAX = 200_000

/** The work limit for a filter's patterns applies to each batch of this many instances. */
const INSTANCES_PER_FILTER_LIMIT = 10_000
/** The measured memory use of a `Local`. */
export const LOCAL_BYTES = 150
/** Making the rows of an instance counts as this many steps. */
const INSTANCE_STEPS = 8
/**
 * Pending edits are applied to the parts at the end of a Consul node once there are `EDITS_MIN`, or
 * within a node once there are `EDITS_MAX`. With a higher minimum, their text would outlive the
 * young generation of the heap.
 */
const EDITS_MIN = 256
const EDITS_MAX = 16_384

/** An instance whose address depends on the caller. */
export interface Local {
  readonly instance: ShownInstance
  readonly record: LiveRecord
}

/** Returns the addresses that a list shows for an instance with loopback addresses. */
export type OfferedAddresses = (local: Local) => readonly string[]

export class ListRows {
  readonly form: ListForm
  parts: readonly Part[] = []
  local: readonly Local[] = []
  #members = new ListMembers()
  readonly #locals = new Map<ShownInstance, Local>()
  readonly #summaries: Summaries | undefined
  #weights: AddedWeights = 'none'
  #edits: KeptRow[] = []
  #hasOtherLocals = false
  #filtered = 0

  constructor(form: ListForm) {
    this.form = form
    this.#summaries = form.isSummary ? new Summaries() : undefined
    this.#edit(form.rowsOfAgent(), 1)
  }

  get heldBytes(): number {
    const members = this.#members.heldBytes * (this.#summaries ? 2 : 1)
    const others = members + LOCAL_BYTES * this.#locals.size
    return this.parts.reduce((sum, { heldBytes }) => sum + heldBytes, others)
  }

  /**
   * Brings the rows up to date. Only one update may run at a time. Throws `limit_exceeded`, after
   * which the list is unusable.
   */
  *update(source: ListSource, admit: Admit, offered: OfferedAddresses | undefined): Steps {
    this.#filtered = 0
    const { isNew } = this.#members
    const showsAll = isNew && !this.#summaries && !this.form.isSelective
    const changes = yield* this.#members.changesIn(source, (count) => {
      if (showsAll && count > INSTANCES_MAX) throw tooLong()
      return admit(count)
    })
    const weights = this.#members.weightsFor(source.selection)
    if (!isNew && weights !== this.#weights) {
      // The rows of unchanged instances gain or lose the key `weight`.
      this.#clear()
      yield* this.update(source, admit, offered)
      return
    }
    this.#weights = weights
    if (this.#summaries) yield* this.#sumUp(this.#summaries, changes, offered)
    else yield* this.#editByNode(yield* this.#withinLimit(changes), offered)
    yield* this.#pack()
    if (this.#hasOtherLocals) this.local = [...this.#locals.values()]
    this.#hasOtherLocals = false
  }

  #clear(): void {
    this.#members = new ListMembers()
    this.#locals.clear()
    this.parts = []
    this.local = []
  }

  /** Rejects a list that would be too long, before its rows use any memory. */
  *#withinLimit(changes: readonly MemberChange[]): Steps<readonly MemberChange[]> {
    if (changes.length <= INSTANCES_MAX) return changes
    const relevant: MemberChange[] = []
    let added = 0
    for (const change of changes) {
      const { instance, record } = change
      if (this.#members.has(instance)) relevant.push(change)
      else if (record && (isLocal(record) || this.#rowsOf(instance, record).length > 0)) {
        relevant.push(change)
        if ((added += 1) > INSTANCES_MAX) throw tooLong()
      }
      yield INSTANCE_STEPS
    }
    return relevant
  }

  /**
   * Applies changes in the order of their Consul nodes, which is also the order of the rows. Each
   * row is then packed only once, and few rows exist as plain text at a time.
   */
  *#editByNode(changes: readonly MemberChange[], offered: OfferedAddresses | undefined): Steps {
    const placed: (MemberChange & { readonly node: string })[] = []
    for (const { instance, record } of changes) {
      const known = changes.length > EDITS_MIN && (record ?? this.#members.recordOf(instance))
      placed.push({ instance, record, node: known ? nodeNameOf(instance, known) : '' })
      yield 1
    }
    let last = ''
    for (const change of yield* sorted(placed, byNode)) {
      if (this.#edits.length >= (change.node === last ? EDITS_MAX : EDITS_MIN)) yield* this.#pack()
      last = change.node
      const [before, after] = this.#replace(change, offered)
      this.#edit(before, -1)
      this.#edit(after, 1)
      yield INSTANCE_STEPS
    }
    if (this.#members.count > INSTANCES_MAX) throw tooLong()
  }

  *#sumUp(
    summaries: Summaries,
    changes: readonly MemberChange[],
    offered: OfferedAddresses | undefined,
  ): Steps {
    for (const change of changes) {
      const { name } = change.instance.service
      const [[before], [after]] = this.#replace(change, offered)
      if (before?.of) summaries.count(name, before.of, -1)
      if (after?.of) summaries.count(name, after.of, 1)
      yield INSTANCE_STEPS
    }
    for (const [before, after] of summaries.takeChanges()) {
      this.#edit(before, -1)
      this.#edit(after, 1)
      if (this.#edits.length >= EDITS_MAX) yield* this.#pack()
      yield INSTANCE_STEPS
    }
  }

  /** Returns the earlier and the new rows of the instance. */
  #replace(
    { instance, record }: MemberChange,
    offered: OfferedAddresses | undefined,
  ): [ListRow[], ListRow[]] {
    const known = this.#members.recordOf(instance)
    const before = known ? this.#rowsOf(instance, known) : []
    const local = record && isLocal(record) ? { instance, record } : undefined
    if (this.#locals.delete(instance) || local) this.#hasOtherLocals = true
    if (local) this.#locals.set(instance, local)
    const shown = local && offered ? withAddresses(local.record, offered(local)) : record
    const after = shown ? this.#rowsOf(instance, shown) : []
    if (after.length > 0) this.#members.set(instance, shown)
    // The instance stays a member, so that the list notices its removal.
    else if (local) this.#members.set(instance, undefined)
    else this.#members.delete(instance)
    return [before, after]
  }

  #rowsOf(instance: ShownInstance, record: LiveRecord): ListRow[] {
    if (this.#filtered % INSTANCES_PER_FILTER_LIMIT === 0) this.form.begin()
    this.#filtered += 1
    const datacenter = this.form.datacenterOf(instance.homeZone?.zone)
    return this.form.rowsOf(InstanceRows.of(instance, record, datacenter), this.#weights)
  }

  #edit(rows: readonly ListRow[], count: number): void {
    for (const row of rows) this.#edits.push(this.form.kept(row, count))
  }

  *#pack(): Steps {
    const edits = this.#edits
    this.#edits = []
    this.parts = yield* edited(this.parts, edits)
  }
}

/** Returns undefined if no address is left. */
function withAddresses(record: LiveRecord, addresses: readonly string[]): LiveRecord | undefined {
  if (addresses === record.content.addresses) return record
  return addresses.length > 0 ? { ...record, content: { ...record.content, addresses } } : undefined
}

function byNode(a: MemberChange & { readonly node: string }, b: typeof a): number {
  return compareText(a.node, b.node) || compareText(a.instance.id, b.instance.id)
}

function tooLong(): RegistryError {
  const details = { what: 'instances in a list of Consul', limit: INSTANCES_MAX }
  const message = `The limit for ${details.what} is ${INSTANCES_MAX}, and this list has more. Ask for one service or one state, or add a filter.`
  return new RegistryError('limit_exceeded', message, { details })
}
