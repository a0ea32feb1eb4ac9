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
const FREEZE_MS = 10_000

export interface SteadyRows<Row> {
  readonly all: readonly Row[]
  readonly freeze: (event: PointerEvent) => void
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
  const [frozen, setFrozen] = useState<{ readonly rows: readonly Row[]; readonly at: Route }>()
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined)
  const anchor = useRef<Anchor>(undefined)
  const at = route.use()
  const earlier = frozen?.at === at ? frozen.rows : undefined
  const isFrozen = earlier !== undefined
  // A row above the pointer may grow, for example to show a reason, or disappear. Scroll to
  // compensate.
  useEffect(() => {
    const observer = new ResizeObserver(() => {
      const { current } = anchor
      if (!current?.row.isConnected || current.scrollY !== scrollY) return
      scrollBy(0, current.row.getBoundingClientRect().top - current.top)
      anchor.current = anchorAt(current.row)
    })
    if (isFrozen) observer.observe(document.body)
    return () => observer.disconnect()
  }, [isFrozen])
  const all = useMemo(
    () => (earlier && keyOf ? inOrderOf(earlier, latest, keyOf) : latest),
    [earlier, latest],
  )
  const release = (): void => {
    anchor.current = undefined
    setFrozen(undefined)
  }
  const freeze = ({ target }: PointerEvent): void => {
    if (!isFrozen) setFrozen({ rows: latest, at })
    anchor.current = anchorAt((target as Element).closest('tr'))
    clearTimeout(timer.current)
    timer.current = setTimeout(release, FREEZE_MS)
  }
  return { all, freeze, release }
}

function anchorAt(row: Element | null): Anchor | undefined {
  return row ? { row, top: row.getBoundingClientRect().top, scrollY } : undefined
}
