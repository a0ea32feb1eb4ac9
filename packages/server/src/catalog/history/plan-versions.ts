/**
 * Adds version records to a commit, as far as the commit has room. Each record states a fact that
 * stays true whatever other nodes write, so no record needs a compare. The exception: if a put sets
 * no type, the recorded type comes from the view. If the view was stale, the next change corrects
 * the record.
 *
 * @module
 */

import { batchesOf } from '@rollcall/runtime'
import { checkCommit, operationBytes } from '../engine/check-commit.ts'
import { COMMIT_LIMITS, type Commit, type Operation } from '../engine.ts'
import { versionKey } from '../key-schema.ts'
import { HISTORY_LIMITS } from '../limits.ts'
import type { HeldKey } from '../view/kv-table.ts'
import { unpackValue } from '../view/packed-value.ts'
import { encodeHistoryRecord, type VersionAuthor } from './history-record.ts'
import type { HistoryTable } from './history-table.ts'
import { changesOf, describes, type Present } from './versions.ts'

/** The present values of the subjects of one family, by their stored keys. */
export interface Subjects {
  get(stored: string): HeldKey | undefined
  /** Returns the subjects sorted by key, starting at `stored`. */
  from(stored: string): Iterable<HeldKey>
  /**
   * Returns a function that gives a subject's type flags as they will be after these operations.
   * Absent if the family has no types.
   */
  typesAfter?(branch: readonly Operation[]): (stored: string) => string | undefined
}

export interface HistoryState {
  readonly table: HistoryTable
  readonly subjects: Subjects
}

/** A change of a subject that has a history. */
export interface Edit {
  readonly branch: 'then' | 'otherwise'
  readonly subject: string
  /** The new value. Undefined for a delete. */
  readonly value: Uint8Array | undefined
  /** False for the put or delete of a value with a lease. */
  readonly isVersion: boolean
}

export interface VersionedWrite extends VersionAuthor {
  /** The newest revision that this node knows. */
  readonly after: number
  readonly atMs: number
  /** Unique for this commit. */
  readonly id: string
}

export interface VersionPlan {
  /**
   * Commits that copy current values for which the main commit has no room. They are written first.
   */
  readonly before: readonly Commit[]
  /** The main commit. The operations that were added to it come last. */
  readonly commit: Commit
}

/** Returns the changes of a commit that concern the history; one for each subject and branch. */
export function editsOf(commit: Commit, known: HistoryState): Edit[] {
  const { table, subjects } = known
  const edits = new Map<string, Edit>()
  for (const branch of ['then', 'otherwise'] as const) {
    const add = (subject: string, value: Uint8Array | undefined, isVersion: boolean): void => {
      edits.set(branch + subject, { branch, subject, value, isVersion })
    }
    for (const operation of commit[branch] ?? []) {
      if (operation.kind === 'delete_prefix') {
        for (const { key } of lastingBelow(operation.prefix, known)) add(key, undefined, true)
      } else if (operation.kind !== 'get' && table.keptOf(operation.key) > 0) {
        const { key } = operation
        const held = subjects.get(key)
        if (operation.kind === 'put') add(key, operation.value, operation.lease === undefined)
        else if (held ? held.lease === 0 : mustExist(commit, key)) add(key, undefined, true)
      }
    }
  }
  return [...edits.values()]
}

/**
 * Plans the commits that write a change and its versions. Throws if no engine would accept the
 * commit.
 */
export function planVersions(
  commit: Commit,
  edits: readonly Edit[],
  { id, after, atMs, principal, bearer, ...known }: HistoryState & VersionedWrite,
): VersionPlan {
  const { then, otherwise = [] } = commit
  const room = new Room(checkCommit(commit), then.length + otherwise.length)
  const added = { then: [...then], otherwise: [...otherwise] }
  const signed = { after, atMs, ...(principal && { principal }), ...(bearer && { bearer }) }
  const types = {
    then: known.subjects.typesAfter?.(then),
    otherwise: known.subjects.typesAfter?.(otherwise),
  }
  // If room is short, record the time and principal before any value, since the next change can
  // still copy the value.
  const heads = edits.flatMap(({ branch, subject, value, isVersion }) => {
    const flags = types[branch]?.(subject)
    const head = value ? { ...signed, bytes: value.length, ...(flags && { flags }) } : signed
    const put = {
      kind: 'put',
      key: versionKey(subject, id),
      value: encodeHistoryRecord(head),
    } as const
    return isVersion && room.takes(operationBytes(put), 1) ? [{ branch, put, head, value }] : []
  })
  for (const { branch, put, head, value } of heads) {
    const isWhole = value && room.takes(value.length, 0)
    added[branch].push(isWhole ? { ...put, value: encodeHistoryRecord(head, value) } : put)
  }
  const before = new Map<string, Operation>()
  let copiedBytes = 0
  for (const { branch, subject } of edits) {
    const copy = copiedBytes < HISTORY_LIMITS.bytes ? copyOf(subject, known) : undefined
    if (!copy) continue
    const bytes = operationBytes(copy)
    copiedBytes += bytes
    if (room.takes(bytes, 1)) added[branch].push(copy)
    else before.set(subject, copy)
  }
  return { before: inCommits(before.values()), commit: { ...commit, ...added } }
}

/** Returns a subject's current value and type flags, or undefined if the subject does not exist. */
export function presentOf(subject: string, subjects: Subjects): Present | undefined {
  const held = subjects.get(subject)
  const flags = held && subjects.typesAfter?.([])(subject)
  return held && flags !== undefined ? { ...held, flags } : held
}

/** Divides operations among as few commits as the limits allow. */
function inCommits(operations: Iterable<Operation>): Commit[] {
  const limits = { itemsMax: COMMIT_LIMITS.operations, maxBytes: COMMIT_LIMITS.bytes }
  return batchesOf([...operations], limits, operationBytes).map((then) => ({ compares: [], then }))
}

/** Returns the put that saves the present value and type of a subject, unless the history has both. */
function copyOf(subject: string, { table, subjects }: HistoryState): Operation | undefined {
  const held = presentOf(subject, subjects)
  if (held?.lease !== 0) return undefined
  const { flags } = held
  const [newest] = changesOf(table.of(subject))
  const record = newest && describes(newest, held) ? newest : undefined
  if (record?.value !== undefined && record.flags === flags) return undefined
  const { revision = held.modRevision, atMs, principal, bearer } = record ?? {}
  const signed = {
    ...(atMs !== undefined && { atMs }),
    ...(principal && { principal }),
    ...(bearer && { bearer }),
  }
  return {
    kind: 'put',
    // Nodes that copy the same value write the same record.
    key: record?.key ?? versionKey(subject, String(revision)),
    value: encodeHistoryRecord(
      { revision, ...signed, bytes: held.value.length, ...(flags && { flags }) },
      unpackValue(held.value),
    ),
  }
}

/** Returns the subjects with a history and without a lease that a delete by prefix removes. */
function lastingBelow(prefix: string, { table, subjects }: HistoryState): HeldKey[] {
  if (!table.mayKeepBelow(prefix)) return []
  const below: HeldKey[] = []
  for (const held of subjects.from(prefix)) {
    if (!held.key.startsWith(prefix)) break
    // The engine rejects such a delete.
    if (below.push(held) > COMMIT_LIMITS.prefixKeys) return []
  }
  return below.filter(({ key, lease }) => lease === 0 && table.keptOf(key) > 0)
}

/**
 * Whether the commit requires the key to exist. Such a commit deletes the key even if the view does
 * not have it yet.
 */
function mustExist({ compares }: Commit, key: string): boolean {
  return compares.some((one) => one.kind === 'exists' && one.exists && one.key === key)
}

/** The bytes and operations that a commit can still take. */
class Room {
  #bytes: number
  #operations: number

  constructor(usedBytes: number, usedOperations: number) {
    this.#bytes = COMMIT_LIMITS.bytes - usedBytes
    this.#operations = COMMIT_LIMITS.operations - usedOperations
  }

  takes(bytes: number, operations: number): boolean {
    if (bytes > this.#bytes || operations > this.#operations) return false
    this.#bytes -= bytes
    this.#operations -= operations
    return true
  }
}
