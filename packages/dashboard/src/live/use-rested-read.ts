import { useRef, useState } from 'react'
import { useRead, type Read } from './use-read.ts'

const REST_FACTOR = 20
const REST_MIN_MS = 1_000
const REST_MAX_MS = 30_000

/**
 * Like `useRead`, for a costly read: the page then rests much longer than the read took. If `load`
 * returns undefined, it has skipped the read, and no rest follows.
 */
export function useRestedRead<Value>(
  load: () => Promise<Value | undefined>,
  latest: readonly unknown[],
): Read<Value | undefined> {
  const versions = useRef(latest)
  const [isResting, setResting] = useState(false)
  if (!isResting) versions.current = latest
  return useRead(async () => {
    const sinceMs = performance.now()
    let isSkipped = false
    setResting(true)
    try {
      const value = await load()
      isSkipped = value === undefined
      return value
    } finally {
      const restMs = Math.max(REST_MIN_MS, REST_FACTOR * (performance.now() - sinceMs))
      setTimeout(() => setResting(false), isSkipped ? 0 : Math.min(restMs, REST_MAX_MS))
    }
  }, versions.current)
}
