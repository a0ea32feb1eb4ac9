/**
 * The record of a machine that runs a Sentinel client, `x/<app>/<ip:port>`. It is not written for
 * each heartbeat: the instance plane knows which machines are healthy.
 *
 * @module
 */

import { getOrAdd, removeFrom, tryOr } from '@rollcall/runtime'
import type { KeyValue } from '../engine.ts'
import { decodeJson, encodeJson } from '../engine/json-value.ts'
import { FAMILY, parseSentinelKey } from '../key-schema.ts'
import type { Reducer } from '../view/reducer.ts'

export interface SentinelRecord {
  readonly hostname: string
  /** 0: an application; 1: a gateway. */
  readonly appType: number
  /** The version of the client. */
  readonly version: string
  /** Epoch milliseconds of the last heartbeat. Only set for an unhealthy machine. */
  readonly seenAtMs?: number | undefined
}

export function encodeSentinelRecord({
  hostname,
  appType,
  version,
  seenAtMs,
}: SentinelRecord): Uint8Array {
  return encodeJson({ hostname, appType, version, seenAtMs })
}

/** Whether bytes have the format of such a record. Check this before reading foreign data. */
export function isSentinelRecord(value: Uint8Array): boolean {
  return tryOr(false, () => {
    const record = decodeJson(value) as Partial<SentinelRecord> | null
    const { hostname, appType, version, seenAtMs } = record ?? {}
    return (
      typeof hostname === 'string' &&
      typeof version === 'string' &&
      Number.isSafeInteger(appType) &&
      (seenAtMs === undefined || Number.isSafeInteger(seenAtMs))
    )
  })
}

export interface StoredMachine extends SentinelRecord {
  /** The revision of its last change. */
  readonly revision: number
}

/** Machines by application and `IP:PORT`. */
export class SentinelTable implements Reducer {
  readonly family = FAMILY.sentinel
  readonly #apps = new Map<string, Map<string, StoredMachine>>()

  put({ key, value, modRevision }: KeyValue): void {
    const place = parseSentinelKey(key)
    if (!place) return
    const machine = { ...(decodeJson(value) as SentinelRecord), revision: modRevision }
    getOrAdd(this.#apps, place.app, () => new Map()).set(place.id, machine)
  }

  delete(stored: string): void {
    const place = parseSentinelKey(stored)
    if (place) removeFrom(this.#apps, place.app, place.id)
  }

  get apps(): ReadonlyMap<string, ReadonlyMap<string, StoredMachine>> {
    return this.#apps
  }
}
