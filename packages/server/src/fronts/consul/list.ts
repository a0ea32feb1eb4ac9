/**
 * One list, for all callers with the same rights. An update costs only the instances that have
 * changed, and the parts in which their rows are.
 *
 * @module
 */

import { isLoopbackAddress, RegistryError } from '@rollcall/protocol'
import { compareText, type Clock, type Steps } from '@rollcall/runtime'
import type { ShownInstance } from '../../operations/index.ts'
import { sorted } from '../shared/sorted.ts'
import { editionOf, type Edition } from './edition.ts'
import type { ListForm } from './list-forms.ts'
import { ListMembers, type Change, type LiveRecord, type Search } from './list-members.ts'
import { Listed, nodeNameOf, type Row } from './listed.ts'
import { edited, type KeptRow, type Part } from './row-parts.ts'
import { Summaries } from './summaries.ts'

/** About 200 MB as plain text. The list of the names of services has no limit. */
const INSTANCES_MAX = 200_000

/** The limit for the patterns of a filter holds for this many instances together. */
const INSTANCES_PER_FILTER_LIMIT = 10_000
/** Measured. */
const LIST_BYTES = 3_072
const PART_BYTES = 1_024
const LOCAL_BYTES = 150
/** Making the rows of an instance counts as this many steps. */
const INSTANCE_STEPS = 8
/**
 * Edits are packed when there are this many: at the end of a node, or also within one. With a higher
 * minimum, their text outlives the young generation of the heap.
 */
const EDITS_MIN = 256
const EDITS_MAX = 16_384

/** An instance whose address depends on the caller. */
export interface Local {
  readonly instance: ShownInstance
  readonly record: LiveRecord
}

export interface Update extends Omit<Search, 'since'> {
  /** The revision of the plane when the update begins. */
  readonly revision: number
  /** The addresses of a local instance in this list. Default: all. */
  readonly offered: ((local: Local) => readonly string[]) | undefined
}

export class List {
  /** It has all changes of the plane up to this revision; -1 before the first update. */
  revision = -1
  local: readonly Local[] = []
  readonly #form: ListForm
  readonly #clock: Clock
  readonly #members = new ListMembers()
  readonly #locals = new Map<ShownInstance, Local>()
  readonly #summaries: Summaries | undefined
  #parts: readonly Part[] = []
  #edits: KeptRow[] = []
  #edition: Edition | undefined
  #hasOtherLocals = false
  #filtered = 0

  constructor(form: ListForm, clock: Clock) {
    this.#form = form
    this.#clock = clock
    this.#summaries = form.isSummary ? new Summaries() : undefined
    this.#edit(form.rowsOfAgent(), 1)
  }

  /** The result of the last complete update. */
  get edition(): Edition {
    return this.#edition as Edition
  }

  get bytes(): number {
    const parts = this.#parts.reduce((sum, { bytes }) => sum + PART_BYTES + bytes.length, 0)
    const members = this.#members.bytes * (this.#summaries ? 2 : 1)
    return LIST_BYTES + parts + members + LOCAL_BYTES * this.#locals.size
  }

  get services(): Iterable<string> {
    return this.#members.services
  }

  /** One update at a time. Throws `limit_exceeded`, after which the list is unusable. */
  *update(update: Update): Steps {
    const { services, sources, offered } = update
    const parts = this.#parts
    this.#filtered = 0
    const showsAll = this.revision < 0 && !this.#summaries && !this.#form.isSelective
    const found = yield* this.#members.changesIn({
      services,
      sources,
      since: this.revision,
      admit: (count) => {
        if (showsAll && count > INSTANCES_MAX) throw tooLong()
        return update.admit(count)
      },
    })
    const changes = this.#summaries ? found : yield* this.#withinLimit(found)
    if (this.#summaries) yield* this.#sumUp(this.#summaries, changes, offered)
    else yield* this.#editByNode(changes, offered)
    yield* this.#pack()
    if (!this.#edition || this.#parts !== parts) {
      const wallMs = this.#clock.wallMs()
      const content = { form: this.#form, parts: this.#parts }
      this.#edition = yield* editionOf(content, wallMs, this.#edition)
    }
    if (this.#hasOtherLocals) this.local = [...this.#locals.values()]
    this.#hasOtherLocals = false
    this.revision = update.revision
  }

  /** Refuses a list that would be too long, before it has taken memory. */
  *#withinLimit(changes: readonly Change[]): Steps<readonly Change[]> {
    if (changes.length <= INSTANCES_MAX) return changes
    const relevant: Change[] = []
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

  /** Rows are ordered by node. Made in that order, they are packed once, and few exist as text. */
  *#editByNode(changes: readonly Change[], offered: Update['offered']): Steps {
    const placed: (Change & { readonly node: string })[] = []
    for (const { instance, record } of changes) {
      const known = record ?? this.#members.recordOf(instance)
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

  *#sumUp(summaries: Summaries, changes: readonly Change[], offered: Update['offered']): Steps {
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
  #replace({ instance, record }: Change, offered: Update['offered']): [Row[], Row[]] {
    const known = this.#members.recordOf(instance)
    const before = known ? this.#rowsOf(instance, known) : []
    const local = record && isLocal(record) ? { instance, record } : undefined
    if (this.#locals.delete(instance) || local) this.#hasOtherLocals = true
    if (local) this.#locals.set(instance, local)
    const shown = local && offered ? withAddresses(local.record, offered(local)) : record
    const after = shown ? this.#rowsOf(instance, shown) : []
    if (after.length > 0) this.#members.set(instance, shown)
    // It stays a member, so that the list notices its end.
    else if (local) this.#members.set(instance, undefined)
    else this.#members.delete(instance)
    return [before, after]
  }

  #rowsOf(instance: ShownInstance, record: LiveRecord): Row[] {
    if (this.#filtered % INSTANCES_PER_FILTER_LIMIT === 0) this.#form.begin()
    this.#filtered += 1
    return this.#form.rowsOf(Listed.of(instance, record))
  }

  #edit(rows: readonly Row[], count: number): void {
    for (const row of rows) this.#edits.push(this.#form.kept(row, count))
  }

  *#pack(): Steps {
    const edits = this.#edits
    this.#edits = []
    this.#parts = yield* edited(this.#parts, edits)
  }
}

/** Returns undefined if no address is left. */
function withAddresses(record: LiveRecord, addresses: readonly string[]): LiveRecord | undefined {
  if (addresses === record.content.addresses) return record
  return addresses.length > 0 ? { ...record, content: { ...record.content, addresses } } : undefined
}

/** Consul returns the address of its own registrations to everybody. */
export function isLocal({ content: { addresses, foreign } }: LiveRecord): boolean {
  return !foreign.startsWith('consul ') && addresses.some(isLoopbackAddress)
}

function byNode(a: Change & { readonly node: string }, b: typeof a): number {
  return compareText(a.node, b.node) || compareText(a.instance.id, b.instance.id)
}

function tooLong(): RegistryError {
  const details = { what: 'instances in a list of Consul', limit: INSTANCES_MAX }
  const message = `The limit for ${details.what} is ${INSTANCES_MAX}, and this list has more. Ask for one service or one state, or add a filter.`
  return new RegistryError('limit_exceeded', message, { details })
}
