/**
 * Operations of a commit as requests to etcd, and their answers as results.
 *
 * @module
 */

import { invariant } from '@rollcall/runtime'
import type { Operation, OperationResult } from '../../../catalog/engine.ts'
import { toEntry, type ContentLocation } from '../generation.ts'
import { etcdLease } from '../keyspace.ts'
import type { RequestOp, ResponseOp } from '../client/messages.ts'

export interface OperationRequests {
  readonly requests: readonly RequestOp[]
  /** Reads the responses to `requests`, in the same order. */
  readonly decode: (responses: readonly ResponseOp[]) => readonly OperationResult[]
}

export function operationRequests(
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
