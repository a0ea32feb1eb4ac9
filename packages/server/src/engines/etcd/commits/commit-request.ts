/**
 * Encodes a commit as part of an etcd transaction, and decodes its response.
 *
 * ```
 * compares of the commit ─┬─ then ─────── leases exist ─┬─ operations of then
 *                         │                             └─ find the missing lease
 *                         └─ otherwise ── leases exist ─┬─ operations of otherwise
 *                                                       └─ find the missing lease
 * ```
 *
 * A short commit without conditions needs no transaction of its own.
 *
 * If one put names a missing lease, etcd rejects the whole transaction, with the commits of all
 * other callers. So each branch that uses leases first compares their records.
 *
 * @module
 */

import { limitExceeded } from '@rollcall/protocol/errors'
import { invariant } from '@rollcall/runtime'
import type { Commit, CommitResult, Operation, OperationResult } from '../../../catalog/engine.ts'
import { leaseNotFound } from '../../../catalog/engine/lease-terms.ts'
import { COMMIT_LIMITS } from '../../../catalog/engine/limits.ts'
import {
  RESULT,
  TARGET,
  type CompareRequest,
  type RequestOp,
  type ResponseOp,
  type TxnRequest,
  type TxnResponse,
} from '../client/messages.ts'
import { toEntry, type ContentLocation } from '../generation.ts'
import { etcdLease } from '../keyspace.ts'
import { comparesOf } from './compare-request.ts'
import { nest, unnest } from './nest.ts'
import { WIDTH_LIMIT, type BatchPart } from './cut-batch.ts'

/** The maximum width (see `WIDTH_LIMIT`) of a commit that is alone in a batch with the lane. */
const WIDTH_MAX = WIDTH_LIMIT - 2
/**
 * The width that must be left for a branch: enough for the maximum number of operations in the
 * narrowest tree.
 */
const BRANCH_WIDTH_MIN = 24
/** A commit without conditions needs no transaction of its own up to this number of operations. */
const PLAIN = 4

/** A commit, encoded for etcd. */
export interface CommitRequest extends BatchPart {
  /** Decodes the responses to `requests`. Throws `lease_not_found`. */
  readonly decode: (responses: readonly ResponseOp[], revision: number) => CommitResult
}

/** Throws `limit_exceeded` if the commit exceeds the limits of etcd. */
export function commitRequest(place: ContentLocation, commit: Commit): CommitRequest {
  if (isPlain(commit)) return plainRequest(place, commit.then)
  const compare = comparesOf(place, commit.compares)
  if (compare.length > WIDTH_MAX - BRANCH_WIDTH_MIN) {
    throw limitExceeded('compares in one commit', COMMIT_LIMITS.compares, compare.length)
  }
  const free = WIDTH_MAX - compare.length
  const then = branchRequest(place, commit.then, free)
  const otherwise = branchRequest(place, commit.otherwise ?? [], free)
  const txn: TxnRequest = {
    compare,
    success: then.operations,
    failure: otherwise.operations,
  }
  return {
    requests: [{ request_txn: txn }],
    width:
      Math.max(compare.length, then.top, otherwise.top) + Math.max(then.below, otherwise.below),
    decode: ([answer], revision) => {
      const response = answer?.response_txn
      invariant(response !== undefined, 'etcd answers a transaction with a transaction')
      const { succeeded } = response
      const results = (succeeded ? then : otherwise).decode(response.responses)
      return { revision, succeeded, results }
    },
  }
}

function isPlain({ compares, then }: Commit): boolean {
  return compares.length === 0 && then.length <= PLAIN && leasesOf(then).length === 0
}

function plainRequest(place: ContentLocation, operations: readonly Operation[]): CommitRequest {
  const { requests, decode } = operationRequests(place, operations)
  return {
    requests,
    width: 0,
    decode: (responses, revision) => ({ revision, succeeded: true, results: decode(responses) }),
  }
}

interface BranchRequest {
  readonly operations: readonly RequestOp[]
  /** Width of the first level, and of all levels below it. */
  readonly top: number
  readonly below: number
  readonly decode: (responses: readonly ResponseOp[]) => readonly OperationResult[]
}

function branchRequest(
  place: ContentLocation,
  operations: readonly Operation[],
  free: number,
): BranchRequest {
  const { requests, decode: decodeAll } = operationRequests(place, operations)
  const leases = leasesOf(operations)
  // With too many leases there is no room for their compares, so rely on etcd's own check.
  const isGuarded = leases.length > 0 && leases.length + 1 + BRANCH_WIDTH_MIN <= free
  const nested = nest(requests, isGuarded ? free - 1 - leases.length : free)
  invariant(nested !== undefined, 'the operations of a commit fit into a transaction')
  const decode = (responses: readonly ResponseOp[]) => decodeAll(unnest(responses, nested.depth))
  const top = nested.operations.length
  if (!isGuarded) {
    return { operations: nested.operations, top, below: nested.width - top, decode }
  }
  const guard: TxnRequest = {
    compare: leases.map((id) => isThere(place, id)),
    success: nested.operations,
    failure: leases.map((id) => ({
      request_range: { key: recordOf(place, id), count_only: true },
    })),
  }
  return {
    operations: [{ request_txn: guard }],
    top: 1,
    below: Math.max(leases.length, top) + nested.width - top,
    decode: ([response]) => {
      const answer = response?.response_txn
      invariant(answer !== undefined, 'etcd answers a transaction with a transaction')
      if (!answer.succeeded) throw leaseNotFound(missingOf(leases, answer))
      return decode(answer.responses)
    },
  }
}

/** The leases that the operations attach keys to. */
export function leasesOf(operations: readonly Operation[]): readonly number[] {
  const leases = new Set<number>()
  for (const operation of operations) {
    if (operation.kind === 'put' && operation.lease !== undefined) leases.add(operation.lease)
  }
  return [...leases]
}

function missingOf(leases: readonly number[], { responses }: TxnResponse): number {
  const at = responses.findIndex(({ response_range: range }) => range?.count === '0')
  const lease = leases[at]
  invariant(lease !== undefined, 'the compares fail only if a lease is missing')
  return lease
}

function recordOf({ keyspace, generation }: ContentLocation, id: number): Buffer {
  return keyspace.lease(generation.number, id)
}

function isThere(place: ContentLocation, id: number): CompareRequest {
  const key = recordOf(place, id)
  return { key, result: RESULT.greater, target: TARGET.create, create_revision: 0 }
}

/** Operations of a commit as requests to etcd, and their answers as results. */
interface OperationRequests {
  readonly requests: readonly RequestOp[]
  /** Reads the responses to `requests`, in the same order. */
  readonly decode: (responses: readonly ResponseOp[]) => readonly OperationResult[]
}

function operationRequests(
  place: ContentLocation,
  operations: readonly Operation[],
): OperationRequests {
  const known = knownValues(operations)
  return {
    requests: operations.map((operation, at) => toRequest(place, operation, known[at])),
    decode: (responses) =>
      operations.map((operation, at) => {
        const response = responses[at]
        invariant(response !== undefined, 'etcd answers each operation in its place')
        return toResult(place, { operation, response, known: known[at] })
      }),
  }
}

/** For each get after a put of the same key: the value of that put, which etcd need not return. */
function knownValues(operations: readonly Operation[]): readonly (Uint8Array | undefined)[] {
  const puts = new Map<string, Uint8Array>()
  return operations.map((operation) => {
    if (operation.kind === 'put') puts.set(operation.key, operation.value)
    return operation.kind === 'get' ? puts.get(operation.key) : undefined
  })
}

function toRequest(
  { keyspace, generation: { number } }: ContentLocation,
  operation: Operation,
  known: Uint8Array | undefined,
): RequestOp {
  if (operation.kind === 'delete_prefix') {
    return { request_delete_range: keyspace.below(number, operation.prefix) }
  }
  const key = keyspace.entry(number, operation.key)
  if (operation.kind === 'get') return { request_range: known ? { key, keys_only: true } : { key } }
  if (operation.kind === 'delete') return { request_delete_range: { key } }
  const { value, lease } = operation
  if (lease === undefined) return { request_put: { key, value } }
  return { request_put: { key, value, lease: etcdLease(number, lease) } }
}

function toResult(
  { generation }: ContentLocation,
  {
    operation,
    response,
    known,
  }: {
    readonly operation: Operation
    readonly response: ResponseOp
    readonly known: Uint8Array | undefined
  },
): OperationResult {
  if (response.response_put) return { kind: 'put' }
  const { response_delete_range: deleted, response_range: range } = response
  if (deleted) return { kind: 'deleted', count: Number(deleted.deleted) }
  invariant(range !== undefined && operation.kind === 'get', 'etcd answers each operation in kind')
  const [stored] = range.kvs
  if (!stored) return { kind: 'got', entry: undefined }
  const entry = toEntry(generation, operation.key, stored)
  return { kind: 'got', entry: known ? { ...entry, value: known } : entry }
}
