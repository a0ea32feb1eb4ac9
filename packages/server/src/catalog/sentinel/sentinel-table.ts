/**
 * The record of a machine that runs a Sentinel client, `x/<app>/<ip:port>`. It is not written for
 * each heartbeat: the instance plane knows which machines are healthy.
 *
 * @module
 */

import { getOrAdd, removeFrom } from '@rollcall/runtime'
import { Type } from 'typebox'
import type { KeyValue } from '../engine.ts'
import { decodeJson } from '../engine/json-value.ts'
import { SafeInteger } from '../json-record.ts'
import { parseSentinelKey } from '../key-schema.ts'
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

export const SentinelRecord = Type.Object({
  hostname: Type.String(),
  appType: SafeInteger,
  version: Type.String(),
  seenAtMs: Type.Optional(SafeInteger),
})

export interface StoredMachine extends SentinelRecord {
  /** The revision of its last change. */
  readonly revision: number
}

/** Machines by application and `IP:PORT`. */
export class SentinelTable implements Reducer {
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
