/**
 * The record of a machine that runs a Sentinel client, `x/<app>/<ip:port>`. It is not written for
 * each heartbeat: the instance plane knows which machines are healthy.
 *
 * @module
 */

import { decodeJson, encodeJson } from '../engine/json-value.ts'

export interface SentinelRecord {
  readonly hostname: string
  /** 0: an application; 1: a gateway. */
  readonly appType: number
  /** The version of the client. */
  readonly version: string
  /** Epoch milliseconds of the last heartbeat. Only set for an unhealthy machine. */
  readonly seenAtMs?: number | undefined
}

export function encodeRecord({ hostname, appType, version, seenAtMs }: SentinelRecord): Uint8Array {
  return encodeJson({ hostname, appType, version, seenAtMs })
}

export function decodeRecord(value: Uint8Array): SentinelRecord {
  return decodeJson(value) as SentinelRecord
}

/** Whether bytes have the format of such a record. Check this before reading foreign data. */
export function isSentinelRecord(value: Uint8Array): boolean {
  try {
    const record = decodeRecord(value) as Partial<SentinelRecord> | null
    const { hostname, appType, version, seenAtMs } = record ?? {}
    return (
      typeof hostname === 'string' &&
      typeof version === 'string' &&
      Number.isSafeInteger(appType) &&
      (seenAtMs === undefined || Number.isSafeInteger(seenAtMs))
    )
  } catch {
    return false
  }
}
