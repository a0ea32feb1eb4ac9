/**
 * Hooks that read from the node, and read again when the data has changed.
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
/** The maximum number of entries of a catalog list that a page reads to filter or sort them. */
export const SCAN_MAX = 10_000

/** The result of a read. Both fields are undefined until the first response. */
export interface Read<Value> {
  readonly value?: Value | undefined
  readonly error?: Error | undefined
}

export interface ListRead<Item> extends Read<readonly Item[]> {
  /** Loads more items. Undefined if the list is complete. */
  readonly more?: (() => void) | undefined
  /**
   * Describes what the filter still finds beyond the first `SCAN_MAX` entries. Undefined if the
   * scan covered the whole list.
   */
  readonly beyondScan?: string | undefined
}

type Every<Item> = () => AsyncIterable<Item> | Iterable<Item>

export interface ListFilter<Item> {
  readonly typed: string
  readonly all: Every<Item>
  /** The search that the node runs, and a description for users of what that search finds. */
  readonly indexed: readonly [every: Every<Item>, finds: string]
  readonly textsOf: (item: Item) => Texts
  readonly keyOf: (item: Item) => string | number
}

/** The wall-clock time, updated once a second. */
export const now = new Store(Date.now())
setInterval(() => now.set(Date.now()), 1_000)

const hidden = new Store(document.hidden)
document.addEventListener('visibilitychange', () => hidden.set(document.hidden))

/**
 * Returns a number that changes every `ms`. Use it as a version to poll data that has no events.
 */
export function useEvery(ms: number): number {
  return now.useOnly((nowMs) => Math.floor(nowMs / ms))
}

/**
 * Calls `load`, and calls it again whenever an element of `versions` changes. Only one read runs at
 * a time, and the hook returns the previous result until the read finishes.
 */
export function useRead<Value>(
  load: () => Promise<Value>,
  versions: readonly unknown[],
): Read<Value> {
  const [read, setRead] = useState<Read<Value>>({})
  const queue = useRef(Promise.resolve())
  const isHidden = hidden.use()
  // A page stays mounted while its user signs in again. Pause its reads, because each read would
  // add a refusal to the audit log.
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
  const [asked, setLimit] = useState(0)
  const limit = Math.max(first, asked)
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
