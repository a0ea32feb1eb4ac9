/**
 * The measured calls of etcd, the content that they need, and checks of their results.
 *
 * @module
 */

import type { Etcd } from '../tools/etcd.ts'
import { grpcCall } from '../tools/grpc-call.ts'
import {
  grpcFrame,
  leaseGrant,
  leaseKeepAlive,
  linearizableRange,
  METHODS,
  put,
  revisionOf,
  serializableRange,
  type Message,
} from '../tools/grpc-frame.ts'
import type { H2loadResult } from '../tools/h2load.ts'

/** One request of a load driver. */
export interface PeerCall {
  readonly what: string
  readonly method: string
  /** Several messages only for a method that accepts a stream. */
  readonly messages: readonly Message[]
  readonly prepare?: (etcd: Pick<Etcd, 'url'>) => Promise<void>
}

/** Longer than any run. */
const KEPT_TTL_SECONDS = 3_600
/** Revisions grow during a run, and with them the size of their numbers in an answer. */
const BYTES_TOLERATED = 16
const UNDER_WAY = 64
const KEY = 'bench/key'

/** Renews `count` leases with each request. */
export function keepAliveCall(count: number): PeerCall {
  const ids = Array.from({ length: count }, (_, at) => at + 1)
  const prepare = async ({ url }: Pick<Etcd, 'url'>) => {
    for (const id of ids) await grpcCall(url, METHODS.leaseGrant, leaseGrant(KEPT_TTL_SECONDS, id))
  }
  const what = count === 1 ? 'keep-alive' : `keep-alives, ${count} to a request`
  return { what, method: METHODS.leaseKeepAlive, messages: ids.map(leaseKeepAlive), prepare }
}

/** A linearizable read of one key with a value of this size. */
export function rangeCall(bytes: number): PeerCall {
  const prepare = async ({ url }: Pick<Etcd, 'url'>) => {
    await grpcCall(url, METHODS.put, put(KEY, 'x'.repeat(bytes)))
  }
  const what = `linearizable range of ${bytes} bytes`
  return { what, method: METHODS.range, messages: [linearizableRange(KEY)], prepare }
}

export function bodyOf({ messages }: PeerCall): Buffer {
  return Buffer.concat(messages.map(grpcFrame))
}

/**
 * Fails unless the answers had the same data size as a correct one. gRPC reports errors behind HTTP
 * status 200, and a failed call has no data. Calls that are still running at the end have
 * transferred data, but do not count as requests.
 */
export function sawData(
  how: string,
  dataBytes: number,
  { dataBytesEach, requests }: H2loadResult,
): void {
  const most = (dataBytes + BYTES_TOLERATED) * (1 + UNDER_WAY / requests)
  if (dataBytesEach >= dataBytes - BYTES_TOLERATED && dataBytesEach <= most) return
  const got = `${dataBytesEach} bytes instead of ${dataBytes}`
  throw new Error(`An average answer of etcd to ${how} was ${got}.`)
}

/** Fails unless etcd has executed at least this many writes. */
export async function sawWrites({ url }: Etcd, count: number): Promise<void> {
  const { message } = await grpcCall(url, METHODS.range, serializableRange(KEY))
  const revision = revisionOf(message)
  if (revision < count) throw new Error(`etcd confirmed ${count} puts and is at ${revision}.`)
}
