/**
 * Reads that repeat when their data has changed.
 *
 * @module
 */

import { useEffect, useRef, useState } from 'react'
import { everyMatch, matcher, type Texts } from '../model/filter.ts'
import { connections, status, trouble } from './roll.ts'
import { Store } from './store.ts'

const PAUSE_MS = 50
const REST_FACTOR = 3
const PAGE = 500
/** The entries of a list in the catalog that a page reads to filter or sort them. */
export const SCAN_MAX = 10_000

/** Has neither before the first answer. */
export interface Read<Value> {
  readonly value?: Value | undefined
  readonly error?: Error | undefined
}

export interface ListRead<Item> extends Read<readonly Item[]> {
  /** Reads more items; undefined if there are none. */
  readonly more?: (() => void) | undefined
  /** What a filter finds after the first `SCAN_MAX` entries; undefined if the list is shorter. */
  readonly beyondScan?: string | undefined
}

type Every<Item> = () => AsyncIterable<Item> | Iterable<Item>

export interface ListFilter<Item> {
  readonly typed: string
  readonly all: Every<Item>
  /** The node's own search, and the words for what it finds. */
  readonly indexed: readonly [every: Every<Item>, finds: string]
  readonly textsOf: (item: Item) => Texts
  readonly keyOf: (item: Item) => string | number
}

/** The wall time, once a second. */
export const now = new Store(Date.now())
setInterval(() => now.set(Date.now()), 1_000)

const hidden = new Store(document.hidden)
document.addEventListener('visibilitychange', () => hidden.set(document.hidden))

/** Returns a version for data that changes without events. */
export function useEvery(ms: number): number {
  return now.useOnly((nowMs) => Math.floor(nowMs / ms))
}

/** Reads again when one of `versions` changes, one read at a time. Keeps the last answer meanwhile. */
export function useRead<Value>(
  load: () => Promise<Value>,
  versions: readonly unknown[],
): Read<Value> {
  const [read, setRead] = useState<Read<Value>>({})
  const queue = useRef(Promise.resolve())
  const isHidden = hidden.use()
  // A page stays while its user signs in again, and each of its reads would be a refusal in the audit log.
  const needsToken = trouble.useOnly((problem) => problem?.kind === 'refused' && problem.needsToken)
  const isPaused = isHidden || needsToken
  useEffect(() => {
    let isWanted = !isPaused
    queue.current = queue.current.then(async () => {
      if (!isWanted) return
      const sinceMs = performance.now()
      setRead(
        await load().then(
          (value) => ({ value }),
          (error: Error) => ({ error }),
        ),
      )
      const pauseMs = Math.min(
        Math.max(PAUSE_MS, REST_FACTOR * (performance.now() - sinceMs)),
        2_000,
      )
      await new Promise((resolve) => setTimeout(resolve, pauseMs))
    })
    return () => {
      isWanted = false
    }
  }, [...versions, isPaused, connections.use(), status.useOnly((node) => node?.catalog)])
  return read
}

/** Reads the first items of a list of any length. */
export function useList<Item>(
  every: Every<Item>,
  versions: readonly unknown[],
  first: number = PAGE,
): ListRead<Item> {
  const [limit, setLimit] = useState(first)
  const { value, error } = useRead(async () => {
    const items: Item[] = []
    for await (const item of every()) {
      if (items.length === limit) return { items, hasMore: true }
      items.push(item)
    }
    return { items, hasMore: false }
  }, [...versions, limit])
  return {
    value: value?.items,
    error,
    more: value?.hasMore ? () => setLimit(4 * limit) : undefined,
  }
}

/** Like `useList`, for the items that a filter finds. */
export function useFiltered<Item>(
  { typed, all, indexed: [indexed, finds], textsOf, keyOf }: ListFilter<Item>,
  versions: readonly unknown[],
): ListRead<Item> {
  const [cutFor, setCutFor] = useState<string>()
  const list = useList(
    () =>
      typed === ''
        ? all()
        : everyMatch({
            indexed: indexed(),
            all: all(),
            matches: matcher(typed, textsOf),
            keyOf,
            limit: SCAN_MAX,
            onCut: () => setCutFor(typed),
          }),
    [typed, ...versions],
  )
  return { ...list, beyondScan: cutFor === typed ? finds : undefined }
}
