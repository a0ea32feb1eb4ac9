/**
 * Transactions with values as bytes, which are base64 in the HTTP API.
 *
 * @module
 */

import type {
  TxnCompare as SentCompare,
  TxnOperation as SentOperation,
  TxnResult as SentResult,
} from '@rollcall/protocol'
import type { WriteOptions } from '../catalog/catalog-calls.ts'
import { base64Of, fromBase64, type Value } from '../catalog/values.ts'
import type { Calls } from '../http/calls.ts'

/** A condition. The revisions of a missing key are 0. */
export type TxnCompare =
  | Exclude<SentCompare, { valueBase64: string }>
  | { readonly key: string; readonly value: Value }

/** One operation of a transaction. A branch must not write the same key twice. */
export type TxnOperation =
  | Exclude<SentOperation, { put: object }>
  | {
      readonly put: {
        readonly key: string
        readonly value: Value
        readonly lease?: number
        /**
         * The flags that Consul clients store with a key, in decimal. Default: the key keeps its
         * flags.
         */
        readonly flags?: string
      }
    }

/** An atomic transaction. */
export interface Txn {
  /** The conditions, up to 96. Default: none. */
  readonly compares?: readonly TxnCompare[]
  /** Runs if all compares succeed. */
  readonly then?: readonly TxnOperation[]
  /** Runs if a compare fails. */
  readonly otherwise?: readonly TxnOperation[]
}

export type TxnResult =
  | Exclude<SentResult, { get: unknown }>
  | { readonly get: { readonly value: Uint8Array; readonly modRevision: number } | null }

export interface TxnAnswer {
  /** Whether all compares succeeded, so that `then` ran. */
  readonly succeeded: boolean
  readonly revision: number
  /** One result for each operation that ran, in order. */
  readonly results: readonly TxnResult[]
}

export async function sendTxn(calls: Calls, txn: Txn, options: WriteOptions): Promise<TxnAnswer> {
  const { compares = [], then = [], otherwise = [] } = txn
  const body = {
    compares: compares.map(sentCompare),
    then: then.map(sentOperation),
    otherwise: otherwise.map(sentOperation),
  }
  const { results, ...rest } = (await calls.write('POST /txn', { body }, options)).body
  return { ...rest, results: results.map(resultOf) }
}

function sentCompare(compare: TxnCompare): SentCompare {
  if (!('value' in compare)) return compare
  return { key: compare.key, valueBase64: base64Of(compare.value) }
}

function sentOperation(operation: TxnOperation): SentOperation {
  if (!('put' in operation)) return operation
  const { value, ...put } = operation.put
  return { put: { ...put, valueBase64: base64Of(value) } }
}

function resultOf(result: SentResult): TxnResult {
  if (!('get' in result)) return result
  if (result.get === null) return { get: null }
  const { valueBase64, modRevision } = result.get
  return { get: { value: fromBase64(valueBase64), modRevision } }
}
