/**
 * Rolls a key back to an earlier version, as a new write.
 *
 * @module
 */

import { flagsToRestore, RegistryError, type KvHistory, type KvPutAnswer } from '@rollcall/protocol'
import type { Deleted, ReadOptions, WriteOptions } from '../catalog/catalog-calls.ts'
import type { Txn, TxnAnswer } from './txn.ts'

type Compared = WriteOptions & { readonly ifRevision: number }

/** The calls that a rollback makes. */
export interface VersionedKeys {
  history(key: string, options: ReadOptions): Promise<KvHistory>
  version(
    key: string,
    revision: number,
    options: ReadOptions,
  ): Promise<{ readonly deleted: boolean; readonly value?: Uint8Array; readonly flags?: string }>
  put(key: string, value: Uint8Array, options: Compared): Promise<KvPutAnswer>
  delete(key: string, options: Compared): Promise<Deleted>
  txn(txn: Txn, options: WriteOptions): Promise<TxnAnswer>
}

interface TypedValue {
  readonly key: string
  readonly value: Uint8Array
  /** The flags that encode the type of a Nacos configuration. */
  readonly flags: string
}

export interface KvRollbackOptions {
  /** The revision of the version to restore. Default: the last value before the current state. */
  readonly to?: number
  /**
   * Requires this modRevision; 0 requires that the key does not exist. Default: the modRevision
   * that the rollback has just read.
   */
  readonly ifRevision?: number
  /** Aborts the call, which then throws the signal's reason. The write may have been applied. */
  readonly signal?: AbortSignal
}

export interface KvRolledBack {
  readonly key: string
  /** The revision of the version that was restored. */
  readonly to: number
  /** Whether that version is a delete. */
  readonly deleted: boolean
  /** The revision of the new write. */
  readonly revision: number
  /**
   * Present if `to` was not given and the history lacks the key's last change. The key may then
   * have had newer values than the one that was restored.
   */
  readonly mayHaveSkipped?: true
}

export async function rollBack(
  kv: VersionedKeys,
  key: string,
  { to: wanted, ifRevision: expected, ...abort }: KvRollbackOptions,
): Promise<KvRolledBack> {
  const fresh = { ...abort, consistency: 'linearizable' } as const
  const history = await kv.history(key, fresh)
  if (history.keeps === 0) throw missing(key, 'has no history, since no rule of retention keeps it')
  const to = wanted ?? lastValueOf(history)
  const write = { ...abort, ifRevision: expected ?? history.modRevision }
  const version = await kv.version(key, to, fresh)
  const { deleted, value } = version
  if (deleted) {
    const { revision } = await kv.delete(key, write)
    if (revision === undefined) throw missing(key, 'is deleted already')
    return { key, to, deleted, revision }
  }
  if (!value) throw missing(key, `had a value at revision ${to} that was not kept; choose another`)
  const flags = flagsToRestore(history, version)
  const revision =
    flags === undefined
      ? (await kv.put(key, value, write)).modRevision
      : await putWithType(kv, { key, value, flags }, write)
  const mayHaveSkipped = wanted === undefined && lacksLastChange(history)
  return { key, to, deleted, revision, ...(mayHaveSkipped && { mayHaveSkipped }) }
}

/** A history always lists the current value, but with a time only if its write was recorded. */
function lacksLastChange({ modRevision, versions: [newest] }: KvHistory): boolean {
  return modRevision === 0 ? newest?.deleted === false : newest?.at === undefined
}

/**
 * Puts a value with flags, which only a transaction can do. Returns the new revision, or throws
 * `revision_conflict` as a put does.
 */
async function putWithType(
  kv: VersionedKeys,
  put: TypedValue,
  { ifRevision: expected, ...options }: Compared,
): Promise<number> {
  const { key } = put
  const { succeeded, revision, results } = await kv.txn(
    { compares: [{ key, modRevision: expected }], then: [{ put }], otherwise: [{ get: { key } }] },
    options,
  )
  if (succeeded) return revision
  const [found] = results
  const actual = found && 'get' in found ? (found.get?.modRevision ?? 0) : 0
  const message = `"${key}" is at revision ${actual}, not at ${expected}; read it again.`
  throw new RegistryError('revision_conflict', message, { details: { key, expected, actual } })
}

function lastValueOf({ key, modRevision, versions }: KvHistory): number {
  const last = versions.slice(modRevision === 0 ? 0 : 1).find(({ deleted }) => !deleted)
  if (!last) throw missing(key, 'has no earlier value in its history')
  return last.revision
}

function missing(key: string, reason: string): RegistryError {
  return new RegistryError('key_not_found', `The key "${key}" ${reason}.`, { details: { key } })
}
