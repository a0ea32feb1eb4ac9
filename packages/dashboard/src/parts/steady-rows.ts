/**
 * Keeps the rows of a table from moving under the pointer, so that a click hits the intended row.
 *
 * @module
 */

import { useEffect, useMemo, useRef, useState, type PointerEvent } from 'react'
import { inOrderOf } from '../model/order.ts'
import { route, type Route } from './route.ts'

/**
 * The order is released after the pointer has rested this long, so that a newly failing row does
 * not stay out of sight.
 */
const HOLD_MS = 10_000

export interface SteadyRows<Row> {
  readonly all: readonly Row[]
  readonly hold: (event: PointerEvent) => void
  readonly release: () => void
}

/** The row under the pointer, and its place on the screen. */
interface Anchor {
  readonly row: Element
  readonly top: number
  readonly scrollY: number
}

/**
 * Freezes the order of rows while the pointer is over them. Changing a filter releases the order.
 */
export function useSteadyRows<Row>(
  latest: readonly Row[],
  keyOf?: (row: Row) => string | number,
): SteadyRows<Row> {
  const [held, setHeld] = useState<{ readonly rows: readonly Row[]; readonly at: Route }>()
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined)
  const anchor = useRef<Anchor>(undefined)
  const at = route.use()
  const earlier = held?.at === at ? held.rows : undefined
  const isHeld = earlier !== undefined
  // A row above the pointer may grow, for example to show a reason, or disappear. Scroll to
  // compensate.
  useEffect(() => {
    const observer = new ResizeObserver(() => {
      const { current } = anchor
      if (!current?.row.isConnected || current.scrollY !== scrollY) return
      scrollBy(0, current.row.getBoundingClientRect().top - current.top)
      anchor.current = anchorAt(current.row)
    })
    if (isHeld) observer.observe(document.body)
    return () => observer.disconnect()
  }, [isHeld])
  const all = useMemo(
    () => (earlier && keyOf ? inOrderOf(earlier, latest, keyOf) : latest),
    [earlier, latest],
  )
  const release = (): void => {
    anchor.current = undefined
    setHeld(undefined)
  }
  const hold = ({ target }: PointerEvent): void => {
    if (!isHeld) setHeld({ rows: latest, at })
    anchor.current = anchorAt((target as Element).closest('tr'))
    clearTimeout(timer.current)
    timer.current = setTimeout(release, HOLD_MS)
  }
  return { all, hold, release }
}

function anchorAt(row: Element | null): Anchor | undefined {
  return row ? { row, top: row.getBoundingClientRect().top, scrollY } : undefined
}
