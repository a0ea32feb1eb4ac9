/**
 * Measures work without a stopwatch. It counts the steps that any walk over the registry consists
 * of, and lets fake clocks advance with them, so that `Slices` pauses as it does in a real node.
 *
 * A step is an item that a map, a set, a sorted map or a method of an array visits, a look at an
 * instance, or a hundred bytes that are encoded, hashed or compressed.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'
import zlib from 'node:zlib'
import { pause, systemClock } from '@rollcall/runtime'
import type { FakeClock } from '@rollcall/runtime/testing'
import { OrderedMap } from '../../catalog/collections/ordered-map.ts'
import { Entry } from '../../instances/table/entry.ts'

const STEPS_PER_MS = 200
const BYTES_PER_STEP = 100
const COPIED_BYTES_PER_STEP = 10_000
/** An array is faster to walk than a map. */
const ARRAY_ITEMS_PER_STEP = 4

type Method = (this: unknown, ...args: unknown[]) => unknown
type Cost = (self: unknown, first: unknown, result: unknown) => number

/** Replaces methods of the language while it exists, so no other test may run beside it. */
export class WorkMeter implements Disposable {
  readonly #clocks: readonly FakeClock[]
  readonly #undo: (() => void)[] = []
  #steps = 0

  /** The clocks then continue work in the next real turn of the event loop. */
  constructor(clocks: readonly FakeClock[]) {
    this.#clocks = clocks
    for (const clock of clocks) this.#drive(clock)
    this.#countItems()
    this.#countBytes()
    syncBuiltinESMExports()
  }

  /**
   * Returns the most steps between two turns of the event loop. `isDone` gets the number of turns
   * since the last step.
   */
  async longestTurn(isDone: (idleTurns: number) => boolean): Promise<number> {
    let [longest, idleTurns] = [0, 0]
    do {
      const before = this.#steps
      for (const clock of this.#clocks) clock.advanceNow(0)
      await pause(systemClock, 0)
      longest = Math.max(longest, this.#steps - before)
      idleTurns = this.#steps === before ? idleTurns + 1 : 0
    } while (!isDone(idleTurns))
    return Math.round(longest)
  }

  [Symbol.dispose](): void {
    for (const undo of this.#undo.toReversed()) undo()
    syncBuiltinESMExports()
  }

  #drive(clock: FakeClock): void {
    const [after, monotonicMs] = [clock.after.bind(clock), clock.monotonicMs.bind(clock)]
    let passed = 0
    clock.after = (ms, act, kind) => (ms > 0 ? after(ms, act, kind) : systemClock.after(0, act))
    clock.monotonicMs = () => {
      clock.stall((this.#steps - passed) / STEPS_PER_MS)
      passed = this.#steps
      return monotonicMs()
    }
    this.#undo.push(() => Object.assign(clock, { after, monotonicMs }))
  }

  #countItems(): void {
    const one: Cost = () => 1
    this.#count(Entry.prototype, 'isShown', one)
    for (const items of [new Map(), new Set()]) {
      this.#count(Object.getPrototypeOf(items.values()) as object, 'next', one)
    }
    for (const name of ['sort', 'toSorted']) this.#count(Array.prototype, name, lengthOf)
    for (const name of ['map', 'flatMap', 'filter', 'forEach', 'reduce', 'join'])
      this.#count(Array.prototype, name, (items) => lengthOf(items) / ARRAY_ITEMS_PER_STEP)
    for (const name of ['entries', 'entriesReversed', 'keys', 'values']) {
      this.#count(Object.getPrototypeOf(OrderedMap.prototype) as object, name, (_map, _, items) => {
        const iterator = items as Iterator<unknown>
        const next = iterator.next.bind(iterator)
        iterator.next = () => {
          this.#steps += 1
          return next()
        }
        return 0
      })
    }
  }

  #countBytes(): void {
    const ofInput: Cost = (_self, bytes) => lengthOf(bytes) / BYTES_PER_STEP
    this.#count(JSON, 'stringify', (_self, _value, text) => lengthOf(text) / BYTES_PER_STEP)
    this.#count(Buffer, 'from', (_self, text) =>
      typeof text === 'string' ? text.length / BYTES_PER_STEP : 0,
    )
    this.#count(Buffer, 'concat', (_self, _parts, all) => lengthOf(all) / COPIED_BYTES_PER_STEP)
    this.#count(Object.getPrototypeOf(createHash('sha256')) as object, 'update', ofInput)
    for (const name of ['gzipSync', 'deflateRawSync', 'crc32']) this.#count(zlib, name, ofInput)
  }

  #count(owner: object, name: string, costOf: Cost): void {
    const methods = owner as Record<string, Method>
    const method = methods[name] as Method
    const add = (steps: number): void => {
      this.#steps += steps
    }
    methods[name] = function (...args) {
      const result = method.apply(this, args)
      add(costOf(this, args[0], result))
      return result
    }
    this.#undo.push(() => (methods[name] = method))
  }
}

function lengthOf(value: unknown): number {
  return (value as { readonly length?: number } | undefined)?.length ?? 0
}
