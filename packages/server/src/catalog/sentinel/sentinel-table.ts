/**
 * The record of a machine that runs a Sentinel client, `x/<app>/<ip:port>`. It is not written for
 * each heartbeat: the instance plane knows which machines are healthy.
 *
 * @module
 */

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

function decodeSentinelRecord(value: Uint8Array): SentinelRecord {
  return decodeJson(value) as SentinelRecord
}

/** Whether bytes have the format of such a record. Check this before reading foreign data. */
export function isSentinelRecord(value: Uint8Array): boolean {
  try {
    const record = decodeSentinelRecord(value) as Partial<SentinelRecord> | null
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
    const machine = { ...decodeSentinelRecord(value), revision: modRevision }
    const machines = this.#apps.get(place.app)
    if (machines) machines.set(place.id, machine)
    else this.#apps.set(place.app, new Map([[place.id, machine]]))
  }

  delete(stored: string): void {
    const place = parseSentinelKey(stored)
    const machines = place && this.#apps.get(place.app)
    if (!machines) return
    machines.delete(place.id)
    if (machines.size === 0) this.#apps.delete(place.app)
  }

  get apps(): ReadonlyMap<string, ReadonlyMap<string, StoredMachine>> {
    return this.#apps
  }
}
