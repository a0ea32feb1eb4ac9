/**
 * Writes a plan, or fails if another client has changed the plan's keys.
 *
 * A transaction compares the revision of each key that it reads or writes, so the limit of 96
 * compares keeps transactions small. A larger plan is still written in one transaction if it can
 * compare the source and target prefixes instead. A prefix compare does not detect deletes, so the
 * keys are also listed before and after the transaction.
 *
 * A move writes each value in the same transaction that deletes its source, so an interruption
 * never loses a value.
 *
 * @module
 */

import type { TxnCompare, TxnOperation } from '@rollcall/client/browser'
import {
  bytesOf,
  countText,
  invalidArgument,
  LIMITS,
  present,
  RegistryError,
} from '@rollcall/protocol'
import { batchesOf } from '@rollcall/runtime'
import type { KeyPair } from './key-pairs.ts'
import type { KeyPlan } from './plan-keys.ts'
import { readKeys, type KeyClient, type KeyListing } from './read-keys.ts'

export interface KeysWritten {
  readonly transactions: number
  /** The revision of the last write. Undefined if nothing was written. */
  readonly revision: number | undefined
}

interface WriteOptions {
  /** Stops between two transactions. */
  readonly signal?: AbortSignal | undefined
  readonly onProgress?: (done: number) => void
}

type Batch = readonly KeyPair[]

/** The batch limits leave room for the flags and history that a commit also stores for its keys. */
const BATCH_MAX_KEYS = 500
const BATCH_MAX_BYTES = 768 * 1_024
/** The maximum number of keys for a prefix compare. A node reads all of them without yielding. */
const SCANNED_MAX = 2_000

/** Throws if the plan has problems, or if the caller may not make all its writes. Writes nothing. */
export async function checkKeys(client: KeyClient, plan: KeyPlan): Promise<void> {
  demandNoProblems(plan)
  for (const batch of divided(plan.writes, BATCH_MAX_KEYS)) {
    // These compares contradict each other, so nothing is written. The node still checks the rights
    // for the branch that does not run.
    const compares = [true, false].map((exists) => ({ key: batch[0].key, exists }))
    const then = operationsOf(batch, plan).map((one) =>
      'put' in one ? { put: { ...one.put, value: '' } } : one,
    )
    await client.txn({ compares, then }).catch(withOldNode)
  }
}

/**
 * Writes a plan. Throws `revision_conflict` after a concurrent change. If some keys are already
 * written when an error occurs, the error says where the work stopped, and a new plan covers the
 * remaining keys.
 */
export async function writeKeys(
  client: KeyClient,
  plan: KeyPlan,
  { signal, onProgress }: WriteOptions = {},
): Promise<KeysWritten> {
  const { writes, source, request } = plan
  const exactMax = request.isUnguarded ? BATCH_MAX_KEYS : LIMITS.txnComparesMax / (source ? 2 : 1)
  const batches = divided(writes, exactMax)
  if (batches.length > 1) await checkKeys(client, plan)
  else demandNoProblems(plan)
  let done = 0
  let transactions = 0
  let revision: number | undefined
  const verify = async (): Promise<TxnCompare[] | undefined> =>
    request.isUnguarded ? undefined : await demandUnchanged(client, plan, done)
  const commit = async (batch: Batch, compares: readonly TxnCompare[]): Promise<boolean> => {
    if (signal?.aborted) throw new RegistryError('shutting_down', 'The work was interrupted.')
    const then = operationsOf(batch, plan)
    const answer = await client.txn({ compares, then }).catch(withOldNode)
    if (!answer.succeeded) return false
    done += batch.length
    transactions += 1
    revision = answer.revision
    onProgress?.(done)
    const gone = then[answer.results.findIndex((one) => 'deleted' in one && one.deleted === 0)]
    if (source && gone && 'delete' in gone) throw conflict(gone.delete.key)
    return true
  }
  try {
    const guards = await verify()
    if (guards && batches.length > 1 && divided(writes, BATCH_MAX_KEYS).length === 1) {
      // A prefix compare also fails if an unrelated key has changed. In that case, fall back to the
      // batches below.
      if (!(await commit(writes, guards))) await verify()
    }
    for (const batch of done > 0 ? [] : batches) {
      if (await commit(batch, request.isUnguarded ? [] : batch.flatMap(comparesOf))) continue
      await verify()
      throw conflict(batch[0].key, 'or a key after it ')
    }
    if (batches.length > 1) await verify()
  } catch (error) {
    throw done > 0 && error instanceof RegistryError ? stopped(error, writes, done) : error
  }
  return { transactions, revision }
}

function demandNoProblems({ problems }: KeyPlan): void {
  if (problems.length === 0) return
  const first = `Found ${countText(problems.length, 'problem')}, so nothing was written.`
  throw invalidArgument([first, ...problems].join('\n'), { problems })
}

/**
 * Splits pairs into batches. A key's name counts four times, because it also occurs in a compare
 * and in the records of the key's flags and history.
 */
function divided(pairs: Batch, itemsMax: number): [KeyPair, ...KeyPair[]][] {
  const sizeOf = ({ key, source, wanted }: KeyPair): number =>
    4 * bytesOf(key + (source?.key ?? '')).length + (wanted?.value.length ?? 0)
  return batchesOf(pairs, { itemsMax, maxBytes: BATCH_MAX_BYTES }, sizeOf)
}

function operationsOf(batch: Batch, { request }: KeyPlan): TxnOperation[] {
  return batch.flatMap(({ key, wanted, stored, source }): TxnOperation[] => {
    if (!wanted) return [{ delete: { key } }]
    // Omit the flags unless they are needed, because nodes of release 0.2.0 refuse them.
    const flags = wanted.flags === '0' && !stored?.flags ? undefined : wanted.flags
    const put = { put: { key, value: wanted.value, ...present({ flags }) } }
    return source && request.kind === 'move' ? [put, { delete: { key: source.key } }] : [put]
  })
}

function comparesOf({ key, stored, source }: KeyPair): TxnCompare[] {
  const target = { key, modRevision: stored?.modRevision ?? 0 }
  return source ? [target, { key: source.key, modRevision: source.modRevision }] : [target]
}

/**
 * Throws if the keys differ from what the plan expects after `done` writes. Returns compares that
 * hold until the next put in the source or target, or undefined if a node cannot evaluate them.
 */
async function demandUnchanged(
  client: KeyClient,
  { source, target, pairs, writes, request, readsAll }: KeyPlan,
  done: number,
): Promise<TxnCompare[] | undefined> {
  const written = new Set(writes.slice(0, done))
  const open = pairs.filter((pair) => !written.has(pair))
  const guards: TxnCompare[] = []
  let scanned = 0
  for (const place of source ? [source, target] : [target]) {
    const listing = await readKeys(client, place, { keysOnly: true })
    const isSource = place === source
    const expected = isSource
      ? (request.kind === 'move' ? open : pairs).flatMap((pair) => pair.source ?? [])
      : open.flatMap((pair) => pair.stored ?? [])
    // A key that has already been written may change again without a conflict.
    const free = isSource ? [] : [...written].flatMap(({ wanted }) => wanted?.key ?? [])
    const changed = firstChanged(listing, expected, free)
    if (changed !== undefined) throw conflict(changed)
    guards.push({ prefix: place.name, unchangedSince: listing.revision })
    scanned += listing.scanned
  }
  return readsAll && scanned <= SCANNED_MAX ? guards : undefined
}

function firstChanged(
  { keys }: KeyListing,
  expected: readonly { readonly key: string; readonly modRevision: number }[],
  free: readonly string[],
): string | undefined {
  const known = new Set([...free, ...expected.map(({ key }) => key)])
  const changed = expected.find(
    ({ key, modRevision }) => keys.get(key)?.modRevision !== modRevision,
  )
  return changed?.key ?? [...keys.keys()].find((key) => !known.has(key))
}

function conflict(key: string, others = ''): RegistryError {
  const message = `Another client has changed ${JSON.stringify(key)} ${others}meanwhile. Review that change before you try again.`
  return new RegistryError('revision_conflict', message, { details: { key } })
}

function stopped(error: RegistryError, writes: Batch, done: number): RegistryError {
  const next = writes[done]?.key
  const where = next === undefined ? '' : `, and it stopped at ${JSON.stringify(next)}`
  const message = `${error.message}\n${done} of ${writes.length} keys are done${where}. Repeat the operation to finish the rest.`
  const details = { ...error.details, done, total: writes.length, ...present({ stoppedAt: next }) }
  return new RegistryError(error.code, message, { details, cause: error })
}

function withOldNode(error: unknown): never {
  if (!(error instanceof RegistryError && error.message.includes('unknown field "flags"')))
    throw error
  throw invalidArgument(
    'This node runs a release that cannot store flags. Upgrade it, or use a newer node.',
  )
}
