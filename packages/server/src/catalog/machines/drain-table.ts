import { getOrAdd, removeFrom } from '@rollcall/runtime'
import { Type, type Static } from 'typebox'
import type { KeyValue } from '../engine.ts'
import { decodeRecord } from '../json-record.ts'
import { parseMachineDrainKey, type MachineDrainPlace } from './drain-keys.ts'
import type { Reducer } from '../view/reducer.ts'

/** Who has drained a machine, when and why. The overrides of its instances do the draining. */
const DrainRecord = Type.Object({
  name: Type.String(),
  /** The addresses that the machine had, for the time in which it has no agent. */
  addresses: Type.Array(Type.String()),
  sinceMs: Type.Number(),
  /** The caller, as an override names it. */
  signature: Type.Optional(Type.String()),
  /** The hold covers the services that one of these principals may write. Absent: all services. */
  principals: Type.Optional(Type.Array(Type.String())),
  reason: Type.Optional(Type.String()),
  holdUntilMs: Type.Optional(Type.Number()),
})
export type DrainRecord = Static<typeof DrainRecord>

export interface StoredDrain extends MachineDrainPlace, Readonly<DrainRecord> {
  readonly revision: number
}

type Index = Map<string, Map<string, StoredDrain>>

/** The drains of machines. Each principal has one for a machine, and one for each further hold. */
export class MachineDrainTable implements Reducer {
  readonly #byKey = new Map<string, StoredDrain>()
  readonly #byMachine: Index = new Map()
  readonly #byAddress: Index = new Map()
  /** The number of records with a hold, whose time may be over. */
  holdCount = 0

  put({
    key,
    value,
    modRevision: revision,
  }: Pick<KeyValue, 'key' | 'value' | 'modRevision'>): void {
    this.delete(key)
    const place = parseMachineDrainKey(key)
    const record = decodeRecord(DrainRecord, value)
    if (!place || !record) return
    const drain = { ...record, ...place, revision }
    this.#byKey.set(key, drain)
    getOrAdd(this.#byMachine, place.machine, () => new Map()).set(key, drain)
    for (const ip of drain.addresses) getOrAdd(this.#byAddress, ip, () => new Map()).set(key, drain)
    this.holdCount += Number(isHold(drain))
  }

  delete(key: string): void {
    const drain = this.#byKey.get(key)
    if (!drain) return
    this.#byKey.delete(key)
    removeFrom(this.#byMachine, drain.machine, key)
    for (const ip of drain.addresses) removeFrom(this.#byAddress, ip, key)
    this.holdCount -= Number(isHold(drain))
  }

  get(key: string): StoredDrain | undefined {
    return this.#byKey.get(key)
  }

  all(): Iterable<StoredDrain> {
    return this.#byKey.values()
  }

  of(machine: string): Iterable<StoredDrain> {
    return this.#byMachine.get(machine)?.values() ?? []
  }

  withAddress(ip: string): Iterable<StoredDrain> {
    return this.#byAddress.get(ip)?.values() ?? []
  }
}

function isHold({ holdUntilMs }: DrainRecord): boolean {
  return holdUntilMs !== undefined
}
